package main

import (
	"slices"
	"time"

	"muster/internal/search/requests"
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
	shows := func(s requests.Sequence) bool {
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
	k.Shortest = requests.FewerWaits(requests.FewerSteps(k.Shortest, shows), shows)
	k.Shortest = requests.FewerParameters(k.Shortest, shows)
	return true
}
