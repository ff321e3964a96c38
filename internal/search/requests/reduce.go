package requests

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	"muster/model/api"
	"muster/model/minimize"
)

// FewerSteps returns s without the steps that shows does not need, apart from waits. The other steps keep their times,
// because what they show may depend on them. shows must be true for s.
func FewerSteps(s Sequence, shows func(Sequence) bool) Sequence {
	var kept []int
	for i, step := range s {
		if step.Wait == 0 {
			kept = append(kept, i)
		}
	}
	reduced := s
	suffice := func(fewer []int) bool {
		shorter := s.only(fewer)
		if len(fewer) == 0 || !shows(shorter) {
			return false
		}
		reduced = shorter
		return true
	}
	// Most steps are reads, of which usually only the last matters.
	essential := slices.DeleteFunc(slices.Clone(kept), func(i int) bool {
		return i < len(s)-1 && s[i].Settle == 0 && s[i].Open == nil
	})
	if len(essential) < len(kept) && suffice(essential) {
		kept = essential
	}
	for length := -1; length != len(kept); { // removing a step may make another one removable
		length = len(kept)
		kept = minimize.List(kept, suffice)
	}
	return reduced
}

// only returns the steps with these indexes. Waits replace the others, unless they came first.
func (s Sequence) only(indexes []int) (kept Sequence) {
	wait := 0
	flush := func() {
		if wait > 0 && len(kept) > 0 {
			kept = append(kept, api.Step{Wait: wait})
		}
		wait = 0
	}
	for i, step := range s {
		if slices.Contains(indexes, i) {
			flush()
			kept = append(kept, step)
		} else {
			wait += step.Wait + step.Settle
		}
	}
	flush()
	return kept
}

// FewerWaits returns s without the waits that shows does not need. shows must be true for s.
func FewerWaits(s Sequence, shows func(Sequence) bool) Sequence {
	var waits []int
	for i, step := range s {
		if step.Wait > 0 {
			waits = append(waits, i)
		}
	}
	with := func(waits []int) (kept Sequence) {
		for i, step := range s {
			if step.Wait == 0 || slices.Contains(waits, i) {
				kept = append(kept, step)
			}
		}
		return kept
	}
	return with(minimize.List(waits, func(fewer []int) bool { return shows(with(fewer)) }))
}

// FewerParameters returns s without the parameters and members that shows does not need, and with one node if that is
// enough. shows must be true for s.
func FewerParameters(s Sequence, shows func(Sequence) bool) Sequence {
	for _, simplify := range jointly {
		simpler := make(Sequence, len(s))
		for i, step := range s {
			simpler[i] = copied(step)
			simplify(&simpler[i])
		}
		if !reflect.DeepEqual(s, simpler) && shows(simpler) {
			s = simpler
		}
	}
	for number := range s {
		for at := 0; ; {
			shorter := slices.Clone(s)
			shorter[number] = copied(s[number])
			if !remove(shorter[number], at) {
				break
			}
			if shows(shorter) {
				s = shorter
			} else {
				at++
			}
		}
	}
	return s
}

// jointly lists the simplifications that work only if all steps get them, because the steps refer to the same thing.
var jointly = []func(step *api.Step){
	func(step *api.Step) { step.Node = 0 },
	func(step *api.Step) { reset(step, "namespaceId", "namespace", "public") },
	func(step *api.Step) { reset(step, "groupName", "groupName", defaultGroup) },
	func(step *api.Step) { reset(step, "clusterName", "", "") },
	func(step *api.Step) { reset(step, "ephemeral", "", "") },
}

// reset removes a parameter of an HTTP request. A gRPC request has no defaults, so its member gets a value.
func reset(step *api.Step, parameter, member, value string) {
	if step.Request != nil {
		delete(step.Request.Query, parameter)
		delete(step.Request.Form, parameter)
	}
	var body map[string]any
	if step.Call != nil && api.DecodeSteps(step.Call.JSON, &body) == nil && body[member] != nil {
		body[member] = value
		step.Call.JSON = encode(body)
	}
}

// remove removes the nth parameter, header, member or item of what a step sends. It returns false if there are fewer.
func remove(step api.Step, number int) bool {
	switch {
	case step.Call != nil:
		return removeFromJSON(&step.Call.JSON, number)
	case step.Open != nil:
		return removeFromJSON(&step.Open.Setup, number)
	case step.Request != nil:
		for _, part := range []map[string]string{step.Request.Query, step.Request.Form, step.Request.Headers} {
			if number < len(part) {
				delete(part, slices.Sorted(maps.Keys(part))[number])
				return true
			}
			number -= len(part)
		}
	}
	return false
}

func removeFromJSON(text *json.RawMessage, number int) bool {
	// cut counts number down, depth first. It is negative once a member or an item has been removed.
	var cut func(value any) any
	cut = func(value any) any {
		switch value := value.(type) {
		case map[string]any:
			for _, name := range slices.Sorted(maps.Keys(value)) {
				number--
				if number == -1 {
					delete(value, name)
					break
				}
				value[name] = cut(value[name])
			}
		case []any:
			for i := range value {
				number--
				if number == -1 {
					return slices.Delete(value, i, i+1)
				}
				value[i] = cut(value[i])
			}
		}
		return value
	}
	var value any
	if api.DecodeSteps(*text, &value) == nil {
		*text = encode(cut(value))
	}
	return number < 0
}
