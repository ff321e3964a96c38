package difference

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// Field is a place at which two decoded JSON values differ. Path joins the names of members with dots.
type Field struct {
	Path          string
	Base, Changed any
}

// Absent stands for a member that only the other side has. Package json encodes it as null.
var Absent any = (*struct{})(nil)

// Rules say how to compare JSON. Whole names a member that is compared as one value, as arrays are. Derived names one
// that follows from its siblings, and so comes after them.
type Rules struct{ Whole, Derived string }

// Fields returns the differing fields of two values at a path, in the order of their names.
func (r Rules) Fields(path string, base, changed any) (found []Field) {
	a, isObject := base.(map[string]any)
	b, both := changed.(map[string]any)
	whole := r.Whole != "" && strings.HasSuffix(path, r.Whole)
	if !isObject || !both || whole {
		if Encode(base) == Encode(changed) {
			return nil
		}
		return []Field{{path, base, changed}}
	}
	var last []Field
	for _, name := range Keys(a, b) {
		field := strings.TrimPrefix(path+"."+name, ".")
		was, inBase := a[name]
		is, inChanged := b[name]
		switch {
		case !inBase:
			found = append(found, Field{field, Absent, is})
		case !inChanged:
			found = append(found, Field{field, was, Absent})
		case name != "" && name == r.Derived:
			last = r.Fields(field, was, is)
		default:
			found = append(found, r.Fields(field, was, is)...)
		}
	}
	return append(found, last...)
}

// Keys returns the sorted keys of two maps.
func Keys[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// Encode returns a decoded value as JSON, without escapes for HTML. For Absent, it returns "(absent)".
func Encode(value any) string {
	if value == Absent {
		return "(absent)"
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // it was decoded from JSON
	return strings.TrimSuffix(text.String(), "\n")
}
