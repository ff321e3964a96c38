package document

import (
	"encoding/json"
	"strings"
)

// Leaf is a value that is not an object, with the keys that lead to it.
//
// Deprecated: Use [Node], which also has the line.
type Leaf struct {
	// Key is the keys, joined with dots.
	Key string
	// Text is a scalar as it was written, without quotes. A list is JSON, and null is empty.
	Text string
}

// Leaves returns the leaves of a document that is an object, in the order of its text. If the document is a list, as
// several YAML documents are, it returns those of each element. ok is false if any of these is not an object.
//
// Deprecated: Use [Document.Root].
func (d *Document) Leaves() (each [][]Leaf, ok bool) {
	objects := []*value{d.root}
	if d.IsList() {
		objects = d.root.elements
	}
	for _, object := range objects {
		if object.kind != kindObject {
			return nil, false
		}
		var leaves []Leaf
		for _, m := range object.flattened().members {
			leaf := Leaf{Key: m.key}
			if m.value.kind != kindNull {
				leaf.Text = m.value.text
			}
			leaves = append(leaves, leaf)
		}
		each = append(each, leaves)
	}
	return each, true
}

// flattened returns an object whose members are all scalars: a nested key is joined with dots, and a list becomes a
// string of JSON. It returns any other value unchanged.
func (v *value) flattened() *value {
	if v.kind != kindObject {
		return v
	}
	flat := &value{position: v.position, kind: kindObject}
	var add func(prefix string, members []member)
	add = func(prefix string, members []member) {
		for _, m := range members {
			switch m.key = prefix + m.key; m.value.kind {
			case kindObject:
				add(shortened(m.key, maxNestedKey)+".", m.value.members)
				continue
			case kindList:
				m.value = &value{position: m.value.position, kind: kindString, text: m.value.json()}
			}
			flat.members = append(flat.members, m)
		}
	}
	add("", v.members)
	return flat
}

// maxNestedKey limits the characters of the key that each member of a nested object repeats.
const maxNestedKey = 500

// json returns a value as JSON on one line.
func (v *value) json() string {
	quoted := func(text string) string {
		encoded, _ := json.Marshal(text) // cannot fail for a string
		return string(encoded)
	}
	var parts []string
	switch v.kind {
	case kindList:
		for _, element := range v.elements {
			parts = append(parts, element.json())
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case kindObject:
		for _, m := range v.members {
			parts = append(parts, quoted(m.key)+": "+m.value.json())
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case kindString:
		return quoted(v.text)
	case kindNull:
		return "null"
	}
	return v.text
}
