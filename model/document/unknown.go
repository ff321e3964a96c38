package document

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"muster/model/spelling"
)

// mistake is an unknown key, with its path and a hint.
type mistake struct{ path, key, hint string }

// corrected returns the members of the object at a path, with a mistake for each unknown key. If it is clear which
// field such a key means, the member gets that field's key, so that the mistakes in its value are reported too.
func (d *Document) corrected(object *value, fields []field, path string) []member {
	members := slices.Clone(object.members)
	mistakes := 0
	for i, m := range members {
		_, _, isOwn := fieldFor(fields, m.key)
		if _, _, isFlat := d.flatField(fields, m.key); isOwn || isFlat || m.key == schemaKey {
			continue
		}
		key := shortened(m.key, 100)
		members[i].mistake = &mistake{path: below(path, m.key), key: key}
		if mistakes++; len(d.wrong)+mistakes > maxErrors {
			continue // the error is only counted
		}
		hint, meant := d.hint(object, fields, path, m)
		members[i].mistake.hint = hint
		isSet := slices.ContainsFunc(members, func(other member) bool { return strings.EqualFold(other.key, meant) })
		if meant != "" && !isSet {
			members[i].key = meant
		}
	}
	return members
}

// hint returns the hint for a member whose key is none of the fields of the object at a path, and the key that it
// clearly means, if any.
func (d *Document) hint(object *value, fields []field, path string, m member) (hint, meant string) {
	var keys []string
	for _, f := range fields {
		if f.tag.Get("internal") == "" { // the manual does not have the others
			keys = append(keys, f.keys[0])
		}
	}
	key := shortened(m.key, 100)
	switch advice := spelling.Advice(key, keys); {
	case advice != "":
		return advice, ""
	case strings.HasPrefix(key, "\u00a0"):
		return "it is indented with no-break spaces (U+00A0); use ordinary ones", ""
	case strings.Contains(key, ":"):
		return "put a space after the colon", ""
	}
	if d.Hint != nil {
		if hint, meant := d.Hint(path, key, object.node()); hint != "" {
			return hint, meant
		}
	}
	hint = spelling.Hint(key, keys)
	closest, synonyms := spelling.Closest(key, keys), spelling.Among(key, keys)
	meantHere := closest != "" || len(synonyms) > 0
	abbreviated := slices.ContainsFunc(keys, func(valid string) bool { return strings.Contains(valid, key) })
	switch place := d.misplaced(path, key); {
	case place != "" && meantHere:
		hint += " Otherwise " + place
	case place != "":
		hint = place
	case !meantHere && !abbreviated:
		hint = cmp.Or(d.misplacedSynonym(path, key), hint)
	}
	if len(synonyms) == 1 {
		closest = synonyms[0]
	}
	if f, _, found := fieldFor(fields, closest); found && f.holds(m.value) {
		meant = closest
	}
	return hint, meant
}

// holds reports whether a value is an object or a list of objects, and the field takes one.
func (f field) holds(v *value) bool {
	t := f.typ
	if t.Kind() == reflect.Slice && len(v.elements) > 0 {
		t, v = t.Elem(), v.elements[0]
	}
	return t.Kind() == reflect.Struct && v.kind == kindObject
}
