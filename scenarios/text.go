package scenarios

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"muster/model"
	"muster/model/document"
)

// textWidth is the line width of Scenario.Text.
const textWidth = 120

// Text formats the scenario as plain JSON for ReadFile, with readable durations, one fault per line and no zero values.
func (s Scenario) Text() string {
	s.Promised = nil // reading derives it
	var lines []string
	for _, m := range membersOf(reflect.ValueOf(s)) {
		line := "  " + m.key + ": "
		switch {
		case m.value.Type() == reflect.TypeFor[Plan]():
			var steps []string
			for i := range m.value.Len() {
				steps = append(steps, "\n    "+inline(m.value.Index(i)))
			}
			line += "[" + strings.Join(steps, ",") + "\n  ]"
		case m.value.Kind() == reflect.Struct:
			line = wrapped(line+"{", m.value)
		default:
			line += inline(m.value)
		}
		lines = append(lines, line)
	}
	return "{\n" + strings.Join(lines, ",\n") + "\n}\n"
}

// YAML is like Text, but in YAML, with one entry of each list of objects per line.
func (s Scenario) YAML() string {
	var text strings.Builder
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	_ = encoder.Encode(yamlNode(reflect.ValueOf(s))) // all nodes are valid, and a Builder does not fail
	_ = encoder.Close()
	return text.String()
}

func yamlNode(value reflect.Value) *yaml.Node {
	node := &yaml.Node{Kind: yaml.ScalarNode}
	switch value.Kind() {
	case reflect.Pointer:
		return yamlNode(value.Elem())
	case reflect.Slice:
		node.Kind, node.Style = yaml.SequenceNode, yaml.FlowStyle
		for i := range value.Len() {
			element := yamlNode(value.Index(i))
			if element.Kind == yaml.MappingNode {
				node.Style, element.Style = 0, yaml.FlowStyle
			}
			node.Content = append(node.Content, element)
		}
	case reflect.Struct, reflect.Map:
		node.Kind = yaml.MappingNode
		for _, m := range membersOf(value) {
			key, _ := strconv.Unquote(m.key) // it was quoted as JSON, which Go's syntax includes
			node.Content = append(node.Content, yamlNode(reflect.ValueOf(key)), yamlNode(m.value))
		}
	case reflect.String:
		node.SetString(value.String())
	default:
		node.Value = fmt.Sprint(value.Interface())
	}
	return node
}

// wrapped appends an object's members to line, wrapping at textWidth.
func wrapped(line string, object reflect.Value) string {
	var lines []string
	members := membersOf(object)
	for i, m := range members {
		text := m.key + ": " + inline(m.value)
		if i < len(members)-1 {
			text += ","
		}
		switch {
		case i == 0:
			line += text
		case len(line)+1+len(text)+len("}") < textWidth:
			line += " " + text
		default:
			lines, line = append(lines, line), "    "+text
		}
	}
	return strings.Join(append(lines, line), "\n") + "}"
}

// member is a non-zero field with its quoted key.
type member struct {
	key   string
	value reflect.Value
}

// membersOf returns a struct's non-zero fields, including embedded ones, or a map's entries.
func membersOf(object reflect.Value) []member {
	var members []member
	if object.Kind() == reflect.Map {
		for _, key := range object.MapKeys() {
			value := object.MapIndex(key)
			// Fitting leaves a property without an outcome if its verdict is only shown. A file cannot say that.
			if object.Type() != reflect.TypeFor[Expect]() || !value.IsZero() {
				members = append(members, member{quoted(key.String()), value})
			}
		}
		slices.SortFunc(members, func(a, b member) int { return strings.Compare(a.key, b.key) })
		return members
	}
	for _, field := range reflect.VisibleFields(object.Type()) {
		keys, value := document.Keys(field), object.FieldByIndex(field.Index)
		// With omitzero, [] differs from no list.
		empty := value.Kind() == reflect.Slice && value.Len() == 0 &&
			!strings.HasSuffix(field.Tag.Get("json"), ",omitzero")
		if keys != nil && !value.IsZero() && !empty {
			members = append(members, member{quoted(keys[0]), value})
		}
	}
	return members
}

// inline formats a value on one line, except that each action of a script that sends requests gets its own.
func inline(value reflect.Value) string {
	var parts []string
	switch value.Kind() {
	case reflect.Pointer:
		return inline(value.Elem())
	case reflect.Slice:
		for i := range value.Len() {
			parts = append(parts, inline(value.Index(i)))
		}
		if actions, is := value.Interface().([]model.Action); is && (model.Scripted{Actions: actions}).Sends() {
			return "[\n      " + strings.Join(parts, ",\n      ") + "\n    ]"
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case reflect.Struct, reflect.Map:
		for _, m := range membersOf(value) {
			parts = append(parts, m.key+": "+inline(m.value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case reflect.String:
		return quoted(value.String())
	}
	if duration, is := value.Interface().(time.Duration); is {
		return quoted(duration.String())
	}
	return fmt.Sprint(value.Interface())
}

// quoted returns a JSON string without HTML escaping.
func quoted(text string) string {
	var quoted strings.Builder
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(false)
	encoder.Encode(text) // cannot fail for a string
	return strings.TrimSpace(quoted.String())
}
