package scenarios

import (
	"reflect"
	"strings"
	"time"

	"muster/model/document"
	"muster/scenarios"
)

//go:generate sh -c "go run .. scenarios --schema > new.tmp && mv new.tmp ../../../docs/scenario.schema.json"
//go:generate sh -c "go run .. scenarios --fields > new.tmp && mv new.tmp ../../../docs/reference/fields.md"

// nanoseconds is the suffix of the key under which a duration is a number.
const nanoseconds = "_ns"

// field is a field of a scenario file.
type field struct {
	// path has no indexes and no _ns: "plan.fault.delay".
	path, key string
	// former holds the older keys that files may use instead.
	former []string
	typ    reflect.Type
	// prefix begins the names that the field takes besides numbers: n for n1.
	prefix string
	// isKeyed is set for a list of pairs that a file may write as an object.
	isKeyed bool
	note
}

// fieldsOf returns the fields of a struct at a path.
func fieldsOf(t reflect.Type, path string) (fields []field) {
	for _, f := range reflect.VisibleFields(t) {
		keys := document.Keys(f)
		if keys == nil {
			continue
		}
		below, typ := strings.TrimPrefix(path+"."+keys[0], "."), f.Type
		if typ.Kind() == reflect.Pointer {
			typ = typ.Elem()
		}
		if f.Tag.Get("internal") == "" { // the others belong to the cases that muster draws for a store
			isKeyed := f.Tag.Get("keyed") != ""
			fields = append(fields, field{below, keys[0], keys[1:], typ, f.Tag.Get("prefix"), isKeyed, notes[below]})
		}
	}
	return fields
}

// meaning returns the field's description, with its default.
func (f field) meaning() string {
	if f.usual == "" {
		return f.says
	}
	return f.says + " *Default: " + f.usual + ".*"
}

func (f field) isDuration() bool { return f.typ == reflect.TypeFor[time.Duration]() }

// spellings returns all keys that set the field.
func (f field) spellings() (keys []string) {
	for _, key := range append([]string{f.key}, f.former...) {
		keys = append(keys, key)
		if f.isDuration() {
			keys = append(keys, key+nanoseconds)
		}
	}
	return keys
}

// element returns the field's type without its lists.
func (f field) element() reflect.Type {
	t := f.typ
	for t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return t
}

// limit returns the limit of the field, or of an element of type t.
func (f field) limit(t reflect.Type) scenarios.Limit {
	limit := scenarios.LimitOf(f.path, t)
	if f.maximum > 0 {
		limit.Most = f.maximum
	}
	return limit
}
