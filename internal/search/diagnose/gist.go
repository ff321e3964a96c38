package diagnose

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// gist returns a suffix for a message's summary: what it says about the symptom's instance, or else which instances it
// names.
func gist(m run.Message, symptom verdict.Evidence) string {
	address, _, _ := strings.Cut(symptom.Instance, "#")
	for line := range strings.Lines(m.Body) {
		var value any
		if json.Unmarshal([]byte(line), &value) != nil {
			continue
		}
		if found := instanceIn(value, address); found != "" {
			return " – " + printable(found)
		}
	}
	if len(m.About) == 0 {
		return ""
	}
	return " – " + printable(words.SomeOf(m.About))
}

// instanceIn describes the first instance with an address in a JSON value, or says that a list lacks it.
func instanceIn(value any, address string) string {
	children, _ := value.([]any)
	object, _ := value.(map[string]any)
	if net.JoinHostPort(fmt.Sprint(object["ip"]), fmt.Sprint(object["port"])) == address {
		for _, name := range []string{"metadata", "weight", "healthy", "enabled"} {
			field := object[name]
			if nested, ok := field.(map[string]any); ok {
				encoded, _ := json.Marshal(nested) // it was decoded from JSON
				field = string(encoded)
			}
			if field != nil && fmt.Sprint(field) != "true" {
				address += fmt.Sprintf(", %s %v", name, field)
			}
		}
		return address
	}
	for _, name := range slices.Sorted(maps.Keys(object)) {
		children = append(children, object[name])
	}
	for _, child := range children {
		if found := instanceIn(child, address); found != "" {
			return found
		}
	}
	if _, isList := object["hosts"]; isList && address != "" {
		return "a list without " + address
	}
	return ""
}
