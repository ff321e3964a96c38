package story

import (
	"fmt"
	"strings"
	"time"
)

// Edit is a change of one field of a scenario file. Field is its path, such as "load.stop", and Value the new value in
// YAML. An empty Value removes the field, and a Field that ends in [] adds Value to a list.
type Edit struct {
	// Field is the field's path: "load.stop". If it ends in [], Value is added to the list.
	Field string
	// Value is the new value in YAML. If it is empty, the field or the element of a list is removed: "expect.durable",
	// "sometimes.member-down".
	Value string
}

// String returns the edit as an instruction: "set load.stop to 40s".
func (e Edit) String() string {
	if list, ok := strings.CutSuffix(e.Field, "[]"); ok {
		return fmt.Sprintf("add %s to %s", e.Value, list)
	}
	parent, name, _ := strings.Cut(e.Field, ".")
	if e.Value == "" {
		return fmt.Sprintf("remove %s from %s", name, parent)
	}
	return fmt.Sprintf("set %s to %s", e.Field, e.Value)
}

// setTo returns the edit that sets a field. It rounds a duration of over a second up to whole seconds.
func setTo(field string, value any) Edit {
	if d, ok := value.(time.Duration); ok && d > time.Second {
		value = wholeSeconds(d)
	}
	return Edit{field, fmt.Sprint(value)}
}

func addTo(list, value string, arguments ...any) Edit {
	return Edit{list + "[]", fmt.Sprintf(value, arguments...)}
}

// wholeSeconds rounds a duration up, and writes it as a scenario file does.
func wholeSeconds(d time.Duration) string {
	return fmt.Sprintf("%ds", (d+time.Second-1)/time.Second)
}
