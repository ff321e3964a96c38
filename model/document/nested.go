package document

import (
	"encoding/json"
	"strings"
)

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
