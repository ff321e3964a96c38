package checker

import (
	"slices"
	"time"

	"muster/model/run"
)

// diedBeforeSpread reports whether a node lost its memory before an ephemeral write had to have reached all. Such
// writes are acknowledged before they are replicated. Any node counts, since a history does not show to which one the
// write was forwarded.
func (t times) diedBeforeSpread(write action, bounds Bounds) bool {
	spread := write.returned + bounds.Sync
	for _, fault := range t.severing {
		if fault.from <= spread {
			spread = max(spread, fault.to+t.converge)
		}
	}
	return slices.ContainsFunc(t.forgetting, func(s run.Strike) bool { return write.invoked <= s.At && s.At <= spread })
}

// allDied reports whether each of the nodes lost its memory between two moments.
func (t times) allDied(nodes []string, from, to time.Duration) bool {
	for _, node := range nodes {
		died := func(s run.Strike) bool { return from <= s.At && s.At <= to && slices.Contains(s.Machines, node) }
		if !slices.ContainsFunc(t.forgetting, died) {
			return false
		}
	}
	return len(nodes) > 0
}
