package requests

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	"muster/internal/base/minimize"
)

// FewerSteps returns s without the steps that shows does not need, apart from waits. The other steps keep their times,
// because what they show may depend on them. shows must be true for s.
func FewerSteps(s Sequence, shows func(Sequence) bool) Sequence {
	var kept []int
	for i, step := range s {
		if !isWait(step) {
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
		step, _ := Members(s[i]) // a malformed step has no members
		return i < len(s)-1 && step["settle_ms"] == nil && step["open"] == nil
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

// pauses are the times that a step takes, in ms.
type pauses struct {
	Wait   int `json:"wait_ms"`
	Settle int `json:"settle_ms"`
}

func pausesOf(step json.RawMessage) (p pauses) {
	_ = json.Unmarshal(step, &p) // a malformed step takes no time
	return p
}

func isWait(step json.RawMessage) bool { return pausesOf(step).Wait > 0 }

// only returns the steps with these indexes. Waits replace the others, unless they came first.
func (s Sequence) only(indexes []int) (kept Sequence) {
	wait := 0
	flush := func() {
		if wait > 0 && len(kept) > 0 {
			kept = append(kept, encode(map[string]int{"wait_ms": wait}))
		}
		wait = 0
	}
	for i, step := range s {
		if slices.Contains(indexes, i) {
			flush()
			kept = append(kept, step)
		} else {
			p := pausesOf(step)
			wait += p.Wait + p.Settle
		}
	}
	flush()
	return kept
}

// FewerWaits returns s without the waits that shows does not need. shows must be true for s.
func FewerWaits(s Sequence, shows func(Sequence) bool) Sequence {
	var waits []int
	for i, step := range s {
		if isWait(step) {
			waits = append(waits, i)
		}
	}
	with := func(waits []int) (kept Sequence) {
		for i, step := range s {
			if !isWait(step) || slices.Contains(waits, i) {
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
		for i, raw := range s {
			simpler[i] = edited(raw, simplify)
		}
		same := func(a, b json.RawMessage) bool { return bytes.Equal(a, b) }
		if !slices.EqualFunc(s, simpler, same) && shows(simpler) {
			s = simpler
		}
	}
	for number := range s {
		for at := 0; ; {
			step, left := without(s[number], at)
			if !left {
				break
			}
			shorter := slices.Clone(s)
			shorter[number] = step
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
var jointly = []func(step map[string]any){
	func(step map[string]any) {
		if step["node"] != nil {
			step["node"] = 0
		}
	},
	func(step map[string]any) { reset(step, "namespaceId", "namespace", "public") },
	func(step map[string]any) { reset(step, "groupName", "groupName", defaultGroup) },
	func(step map[string]any) { reset(step, "clusterName", "", "") },
	func(step map[string]any) { reset(step, "ephemeral", "", "") },
}

// reset removes a parameter of an HTTP request. A gRPC request has no defaults, so its member gets a value.
func reset(step map[string]any, parameter, member, value string) {
	delete(partOf(step, "request", "query"), parameter)
	delete(partOf(step, "request", "form"), parameter)
	if body := partOf(step, "grpc", "json"); body[member] != nil {
		body[member] = value
	}
}

// partOf returns the object step[outer][inner], or nil.
func partOf(step map[string]any, outer, inner string) map[string]any {
	object, _ := step[outer].(map[string]any)
	part, _ := object[inner].(map[string]any)
	return part
}

// edited returns a step after an edit. A malformed step stays as it is.
func edited(raw json.RawMessage, edit func(step map[string]any)) json.RawMessage {
	step, err := Members(raw)
	if err != nil {
		return raw
	}
	edit(step)
	return encode(step)
}

// Members decodes a step and preserves the form of numbers: 1.0 is not 1.
func Members(raw json.RawMessage) (map[string]any, error) {
	var step map[string]any
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	return step, decoder.Decode(&step)
}

// without returns a step without its nth removable member or item, or false if there are fewer.
func without(raw json.RawMessage, number int) (json.RawMessage, bool) {
	step, err := Members(raw)
	if err != nil {
		return nil, false
	}
	var cut func(value any) (any, bool)
	cut = func(value any) (any, bool) {
		switch value := value.(type) {
		case map[string]any:
			for _, name := range slices.Sorted(maps.Keys(value)) {
				if number == 0 {
					delete(value, name)
					return value, true
				}
				number--
				if inner, done := cut(value[name]); done {
					value[name] = inner
					return value, true
				}
			}
		case []any:
			for i := range value {
				if number == 0 {
					return slices.Delete(value, i, i+1), true
				}
				number--
				if inner, done := cut(value[i]); done {
					value[i] = inner
					return value, true
				}
			}
		}
		return value, false
	}
	for _, place := range [][]string{
		{"request", "query"}, {"request", "form"}, {"request", "headers"}, {"grpc", "json"}, {"open", "setup"},
	} {
		outer, is := step[place[0]].(map[string]any)
		if !is || outer[place[1]] == nil {
			continue
		}
		if inner, done := cut(outer[place[1]]); done {
			outer[place[1]] = inner
			return encode(step), true
		}
	}
	return nil, false
}
