package document

import (
	"reflect"
	"slices"
	"strings"
)

// This file rewrites the short forms that the tags flat, single and keyed allow into the full ones.

// flatField returns the field that a key sets within one of an object's structs, if the key may stand beside that
// struct. outer is the struct's own field.
func (d *Document) flatField(fields []field, key string) (outer, inner field, found bool) {
	if _, _, isOwn := fieldFor(fields, key); isOwn {
		return field{}, field{}, false
	}
	for _, outer := range fields {
		flat := outer.tag.Get("flat")
		if flat == "" {
			continue
		}
		inner, _, found := fieldFor(d.fieldsOf(outer.typ), key)
		if found && (flat == "*" || slices.Contains(strings.Fields(flat), inner.keys[0])) {
			return outer, inner, true
		}
	}
	return field{}, field{}, false
}

// regrouped returns an object's members, with those that stand beside their struct moved into it, and the keys of
// their fields. It leaves the given values unchanged.
func (d *Document) regrouped(written []member, fields []field) (members []member, moved []string) {
	var flat []member
	for _, m := range written {
		if _, inner, isFlat := d.flatField(fields, m.key); isFlat {
			flat = append(flat, m)
			moved = append(moved, inner.keys[0])
			continue
		}
		if f, _, _ := fieldFor(fields, m.key); f.tag.Get("flat") != "" && m.value.isScalar() {
			first := member{position: m.value.position, key: d.fieldsOf(f.typ)[0].keys[0], value: m.value}
			m.value = &value{position: m.value.position, kind: kindObject, members: []member{first}}
		}
		members = append(members, m)
	}
	for _, m := range flat {
		outer, _, _ := d.flatField(fields, m.key)
		at := slices.IndexFunc(members, func(other member) bool { return strings.EqualFold(other.key, outer.keys[0]) })
		if at < 0 {
			at = len(members)
			empty := &value{position: m.position}
			members = append(members, member{position: m.position, key: outer.keys[0], value: empty})
		}
		if object := *members[at].value; object.kind != kindList { // a list is refused
			object.kind = kindObject
			object.members = append(slices.Clip(object.members), m)
			members[at].value = &object
		}
	}
	return members, moved
}

func (v *value) isScalar() bool {
	return v.kind != kindNull && v.kind != kindList && v.kind != kindObject
}

// listed returns a value of the field with the brackets that it may omit.
func (f field) listed(v *value) *value {
	switch {
	case f.tag.Get("single") == "true":
		return v.listed(f.typ)
	case f.tag.Get("keyed") == "true" && v.kind == kindObject:
		return v.pairs(fieldsOf(f.typ.Elem()))
	}
	return v
}

// pairs returns an object as a list of structs with two fields: one for each key, and one for its value.
func (v *value) pairs(fields []field) *value {
	list := &value{position: v.position, kind: kindList}
	for _, m := range v.members {
		name := &value{position: m.position, kind: kindString, text: m.key}
		list.elements = append(list.elements, &value{position: m.position, kind: kindObject, members: []member{
			{position: m.position, key: fields[0].keys[0], value: name},
			{position: m.position, key: fields[1].keys[0], value: m.value},
		}})
	}
	return list
}

func (v *value) listed(t reflect.Type) *value {
	switch {
	case t.Kind() != reflect.Slice:
		return v
	case v.isScalar():
		return &value{position: v.position, kind: kindList, elements: []*value{v.listed(t.Elem())}}
	}
	list := *v
	list.elements = nil
	for _, element := range v.elements {
		list.elements = append(list.elements, element.listed(t.Elem()))
	}
	return &list
}
