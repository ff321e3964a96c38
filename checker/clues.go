package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/model/run"
)

// Clues are what nodes logged between a write and the list that got it wrong. They prove no cause.

// restores describes the last snapshots that replaced a node's state between two moments, and names the other nodes
// that restored one then.
func restores(in Input, node string, from, to time.Duration) []Clause {
	var told []Clause
	var others, shown []string
	for _, e := range in.Events {
		switch {
		case e.Name != run.EventRaftSnapshot || e.Text("state") != "restored" || e.T < from || e.T > to:
		case e.Machine == node:
			told = append(told, Clause{fmt.Sprintf("%s restored a snapshot at %s.", node, tenths(e.T)), logged(e)})
		case !slices.Contains(others, e.Machine):
			others, shown = append(others, e.Machine), append(shown, logged(e))
		}
	}
	if told = told[max(0, len(told)-mostStretches):]; len(told) > 0 && len(others) > 0 {
		slices.Sort(others)
		told = append(told, Clause{listOf(others) + " restored one, too.", strings.Join(shown, "; ")})
	}
	return told
}

// lastExpiry describes the last time that a node expired the instance of some evidence, from a moment until that.
func lastExpiry(in Input, of Evidence, from time.Duration) (told []Clause) {
	for _, e := range in.Events {
		if e.Name != run.EventInstanceExpired || e.T < from || e.T > of.T ||
			e.Text("instance") != of.Instance || e.Text("service") != of.Service.String() {
			continue
		}
		text := fmt.Sprintf("%s expired it at %s", e.Machine, tenths(e.T))
		if silent := time.Duration(e.Number("silent_ms")) * time.Millisecond; silent > 0 {
			text += fmt.Sprintf(", after %s of silence by its count", tenths(silent))
		}
		told = []Clause{{text + ".", fmt.Sprintf("%s logged %s at %s", e.Machine, e.Name, seconds(e.T))}}
	}
	return told
}

// failedSyncs describes the Distro syncs to a node that failed between two moments.
func failedSyncs(in Input, node string, from, to time.Duration) []Clause {
	addresses := map[string]bool{}
	for _, e := range in.Events {
		if address := e.Text("node"); e.Machine == node && address != "" {
			addresses[address] = true
		}
	}
	failed := slices.DeleteFunc(slices.Clone(in.Events), func(e run.NodeEvent) bool {
		return e.Name != run.EventDistroSyncFailed || !addresses[e.Text("target")] || e.T < from || e.T > to
	})
	if len(failed) == 0 {
		return nil
	}
	last := failed[len(failed)-1]
	text := fmt.Sprintf("A sync from %s to %s failed at %s.", last.Machine, node, tenths(last.T))
	if len(failed) > 1 {
		text = fmt.Sprintf("%d syncs to %s failed, the last from %s at %s.",
			len(failed), node, last.Machine, tenths(last.T))
	}
	return []Clause{{
		text, fmt.Sprintf("%s logged %s at %s: %s", last.Machine, last.Name, seconds(last.T), last.Text("error")),
	}}
}
