package main

import (
	"encoding/json"
	"maps"
	"slices"
	"time"

	"muster/internal/base/minimize"
)

// Limits on reducing one sequence: the number of runs and the time.
const (
	maxTrials = 120
	longest   = time.Minute
)

// reduce removes the steps, parameters and members that a difference does not need. It returns false if the difference
// does not recur.
func (h *hunt) reduce(k *kind) bool {
	trials, begun := 0, time.Now()
	shows := func(s sequence) bool {
		if trials >= maxTrials || time.Since(begun) > longest || len(s) == 0 {
			return false
		}
		trials++
		differences, _, err := h.differ(s)
		if err != nil {
			return false
		}
		for _, d := range differences {
			if d.Kind == k.Name && d.unknown() {
				k.Text = d.Text
				return true
			}
		}
		return false
	}
	if !shows(k.Shortest) && !shows(slices.Clone(k.Shortest)) { // twice, in case timing hid it
		return false
	}
	if until := slices.Clone(k.Shortest[:min(k.Step+1, len(k.Shortest))]); shows(until) {
		k.Shortest = until
	}
	for length := -1; length != len(k.Shortest); { // removing a step may make another one removable
		length = len(k.Shortest)
		k.Shortest = minimize.List(k.Shortest, func(steps []json.RawMessage) bool { return shows(steps) })
	}
	for number := range k.Shortest {
		for at := 0; ; {
			step, left := without(k.Shortest[number], at)
			if !left {
				break
			}
			shorter := slices.Clone(k.Shortest)
			shorter[number] = step
			if shows(shorter) {
				k.Shortest = shorter
			} else {
				at++
			}
		}
	}
	return true
}

// without returns a step without its nth removable member or item, or false if there are fewer.
func without(raw json.RawMessage, number int) (json.RawMessage, bool) {
	step, err := members(raw)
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
	for _, place := range [][]string{{"request", "query"}, {"request", "form"}, {"grpc", "json"}, {"open", "setup"}} {
		outer, is := step[place[0]].(map[string]any)
		if !is || outer[place[1]] == nil {
			continue
		}
		if inner, done := cut(outer[place[1]]); done {
			outer[place[1]] = inner
			text, err := json.Marshal(step)
			return text, err == nil
		}
	}
	return nil, false
}
