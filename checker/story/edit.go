package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model/run"
	"muster/model/words"
)

// Edit is a change of one field of a scenario file.
type Edit struct {
	// Step and At are set if the field belongs to a step of the plan. They are that step's kind and time.
	Step run.Kind
	At   time.Duration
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
		return fmt.Sprintf("remove %s from %s", e.Field, stepName(e.Step, e.At))
	case e.Step != "":
		return fmt.Sprintf("add %s: %s to %s", e.Field, e.Value, stepName(e.Step, e.At))
	case e.Value == "":
		return fmt.Sprintf("remove %s from %s", name, parent)
	}
	return fmt.Sprintf("set %s to %s", e.Field, e.Value)
}

func stepName(kind run.Kind, at time.Duration) string {
	return fmt.Sprintf("the %s step at %s", kind, words.Tenths(at))
}

// replaces reports whether the edit makes an earlier one unnecessary.
func (e Edit) replaces(earlier Edit) bool {
	if !strings.HasSuffix(e.Field, "[]") {
		earlier.Value = e.Value
	}
	return e == earlier
}

// after returns the adviser for the scenario with some edits, as far as preconditions depend on them.
func (a Adviser) after(edits []Edit) Adviser {
	l := &a.Load
	fields := map[string]any{
		"lasts": &a.End, "load.stop": &l.Stop, "load.warm_up": &l.WarmUp,
		"load.ephemeral_clients": &l.EphemeralClients, "load.ephemeral_services": &l.EphemeralServices,
		"load.persistent_clients": &l.PersistentClients, "load.persistent_services": &l.PersistentServices,
		"load.operations_per_second": &l.OperationsPerSecond, "load.read_share": &l.ReadShare,
		"load.heartbeat_interval": &l.BeatInterval, "load.observe_interval": &l.ObserveInterval,
		"load.variety.providers": &l.Variety.Providers, "load.steady_calls.interval": &l.SteadyCalls.Interval,
	}
	// The errors are ignored because setTo has formatted the values.
	for _, e := range edits {
		switch field := fields[e.Field].(type) {
		case *time.Duration:
			*field, _ = time.ParseDuration(e.Value)
		case *int, *float64:
			_, _ = fmt.Sscan(e.Value, field)
		}
	}
	if slices.ContainsFunc(edits, func(e Edit) bool { return e.Field == "plan[]" }) {
		a.LastStep = a.afterPlan()
		a.Settled = a.LastStep + a.Bounds.Converge
		a.Recovers = true
		a.Obstacles = nil
	}
	return a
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
