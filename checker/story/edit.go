package story

import (
	"fmt"
	"strings"
	"time"

	"muster/model/run"
)

// Edit is a change of one field of a scenario file.
type Edit struct {
	// Step is set if the field belongs to the fault that the verdict names. It is that fault's kind.
	Step run.Kind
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
	switch {
	case e.Step != "" && e.Value == "":
		return fmt.Sprintf("remove %s from that %s step of plan", e.Field, e.Step)
	case e.Step != "":
		return fmt.Sprintf("add %s: %s to that %s step of plan", e.Field, e.Value, e.Step)
	case e.Value == "":
		return fmt.Sprintf("remove %s from %s", name, parent)
	}
	return fmt.Sprintf("set %s to %s", e.Field, e.Value)
}

// setTo returns the edit that sets a field. It rounds a duration of over a second up to whole seconds.
func setTo(field string, value any) Edit {
	if d, ok := value.(time.Duration); ok && d > time.Second {
		value = wholeSeconds(d)
	}
	return Edit{Field: field, Value: fmt.Sprint(value)}
}

func addTo(list, value string, arguments ...any) Edit {
	return Edit{Field: list + "[]", Value: fmt.Sprintf(value, arguments...)}
}

// wholeSeconds rounds a duration up, and writes it as a scenario file does.
func wholeSeconds(d time.Duration) string {
	return fmt.Sprintf("%ds", (d+time.Second-1)/time.Second)
}
