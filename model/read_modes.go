package model

import (
	"fmt"
	"slices"
)

// NeedsLeader reports whether a node can answer a read in this mode only with the help of a leader.
func (m ReadMode) NeedsLeader() bool { return m == ReadLinearizable || m == ReadLeader }

// ReadModesOf returns the modes in which clients query ephemeral or persistent services. There is at least one.
func (l Load) ReadModesOf(ephemeral bool) []ReadMode {
	switch {
	case ephemeral && len(l.EphemeralReadModes) > 0:
		return l.EphemeralReadModes
	case ephemeral:
		return []ReadMode{ReadLocal}
	case len(l.ReadModes) > 0:
		return l.ReadModes
	}
	return []ReadMode{ReadLinearizable}
}

// WatchesLeader reports whether a watch that consists of queries, as in Consul, must ask the leader. It must if all
// look-ups of ephemeral services do.
func (l Load) WatchesLeader() bool { return !slices.Contains(l.ReadModesOf(true), ReadLocal) }

// readModeProblems validates the modes of a field.
func readModeProblems(field string, modes []ReadMode) (wrong fieldErrors) {
	for i, mode := range modes {
		if mode != ReadLocal && !mode.NeedsLeader() {
			wrong.add(fmt.Sprintf("%s[%d]", field, i), "read mode %q: must be %q, %q or %q",
				mode, ReadLocal, ReadLeader, ReadLinearizable)
		}
	}
	return wrong
}
