package document

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/model/spelling"
)

// owner is an object that has a field.
type owner struct {
	// path has no indexes. listed is set if the object is an entry of the list there.
	path   string
	listed bool
}

// ownersOf returns the objects with a key in a value of type t at a path. above holds the types that enclose it.
func ownersOf(t reflect.Type, path, key string, above []reflect.Type) (owners []owner) {
	listed := false
	for ; t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice; t = t.Elem() {
		listed = listed || t.Kind() == reflect.Slice && path != ""
	}
	if t.Kind() != reflect.Struct || slices.Contains(above, t) {
		return nil
	}
	fields := fieldsOf(t)
	if _, _, found := fieldFor(fields, key); found {
		owners = append(owners, owner{path, listed})
	}
	for _, f := range fields {
		owners = append(owners, ownersOf(f.typ, below(path, f.keys[0]), key, append(slices.Clip(above), t))...)
	}
	return owners
}

var indexes = regexp.MustCompile(`\[\d+]`)

// misplaced says where a key belongs that the object at a path does not have. It names the nearest objects that have
// it, and returns "" if there is none.
func (d *Document) misplaced(path, key string) string {
	here := strings.TrimPrefix(indexes.ReplaceAllString(path, ""), ".")
	steps := func(o owner) int {
		from, to := strings.Split("."+here, "."), strings.Split("."+o.path, ".")
		from, to = slices.Compact(from), slices.Compact(to) // the top level is one empty name
		for len(from) > 0 && len(to) > 0 && from[0] == to[0] {
			from, to = from[1:], to[1:]
		}
		return len(from) + len(to)
	}
	owners := ownersOf(d.into, "", key, nil)
	if len(owners) == 0 {
		return ""
	}
	nearest := steps(slices.MinFunc(owners, func(a, b owner) int { return cmp.Compare(steps(a), steps(b)) }))
	var places []string
	remedy := "move it there"
	for _, o := range owners {
		name, inside := strings.CutPrefix("."+o.path, strings.TrimSuffix("."+here, ".")+".")
		if !inside {
			name = o.path
		}
		switch {
		case steps(o) > nearest:
		case o.path == "":
			places, remedy = append(places, "at the top level"), "unindent it, or move it there"
		case o.listed && inside:
			places, remedy = append(places, "in an entry of "+name), `indent it, and start each entry with "- "`
		case o.listed:
			places = append(places, "in the entry of "+name)
		case inside:
			places, remedy = append(places, "under "+name), "indent it, or move it there"
		default:
			places = append(places, "under "+name)
		}
	}
	return "it belongs " + strings.Join(places, " or ") + "; " + remedy
}

// misplacedSynonym is like misplaced for a key that is another word for a field.
func (d *Document) misplacedSynonym(path, key string) string {
	for _, name := range spelling.Meanings(key) {
		if place := d.misplaced(path, name); place != "" {
			return "the field is named " + strconv.Quote(name) + ", and " + place
		}
	}
	return ""
}
