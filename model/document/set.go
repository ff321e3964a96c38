package document

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Set changes the document as if its author had written a value, in YAML, at a path such as "plan[1].at". into is the
// type that the document will be decoded into. Set adds missing objects, but no elements of lists. Below a map of
// scalars, the rest of the path is one key, which may contain dots.
//
// The document then differs from its text, so its errors no longer name lines and columns.
func (d *Document) Set(into reflect.Type, path, yaml string) error {
	written, err := parseYAML(yaml)
	if errors.Is(err, ErrEmpty) {
		return errors.New("the value is empty")
	} else if err != nil {
		return fmt.Errorf("the value is not valid YAML: %w", err)
	}
	at := d.root
	for rest := path; rest != ""; rest = strings.TrimPrefix(rest, ".") {
		if into.Kind() == reflect.Pointer {
			into = into.Elem()
		}
		if at, into, rest = d.descend(at, into, rest); at == nil {
			return fmt.Errorf("%s is not written in the file; add it there first", strings.TrimSuffix(path, rest))
		}
	}
	*at, d.edited = *written, true
	return nil
}

// descend follows the first step of a path from a value of type t. It returns the value there, which is nil if there is
// none, its type, and the rest of the path.
func (d *Document) descend(v *value, t reflect.Type, path string) (_ *value, _ reflect.Type, rest string) {
	end := strings.IndexAny(path+".", ".[")
	switch key := path[:end]; t.Kind() {
	case reflect.Slice:
		number, rest, _ := strings.Cut(strings.TrimPrefix(path, "["), "]")
		if i, err := strconv.Atoi(number); err == nil && 0 <= i && i < len(v.elements) {
			return v.elements[i], t.Elem(), rest
		}
		return nil, nil, rest
	case reflect.Map:
		if t.Elem().Kind() != reflect.Struct {
			key = path
		}
		return v.member(key, func(written string) bool { return written == key }), t.Elem(), path[len(key):]
	case reflect.Struct:
		fields := d.fieldsOf(t)
		v.members, _ = d.regrouped(v.members, fields)
		if f, _, found := fieldFor(fields, key); found {
			found := v.member(f.keys[0], func(written string) bool {
				_, _, same := fieldFor([]field{f}, written)
				return same
			})
			if f.nested {
				*found = *found.flattened()
			}
			*found = *f.listed(new(*found))
			return found, f.typ, path[end:]
		}
	}
	return nil, nil, path[end:]
}

// member returns the value of an object's member, which it adds if no written key matches. Either way, the member then
// has the given key, since the value of a former key may have another form.
func (v *value) member(key string, matches func(written string) bool) *value {
	found := &value{}
	v.members = slices.DeleteFunc(v.members, func(m member) bool {
		if matches(m.key) {
			found = m.value
		}
		return matches(m.key)
	})
	v.kind, v.members = kindObject, append(v.members, member{key: key, value: found})
	return found
}
