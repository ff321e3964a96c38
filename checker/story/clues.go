package story

import (
	"fmt"
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Clues are events that nodes logged between a write and the list that contradicted it. They do not prove a cause.

// lastExpiry describes the instance's latest expiry between from and the time of the evidence.
func lastExpiry(in Input, of verdict.Evidence, from time.Duration) (clauses []clause) {
	for _, e := range in.Events {
		if e.Name != run.EventInstanceExpired || e.T < from || e.T > of.T ||
			e.Text("instance") != of.Instance || e.Text("service") != of.Service.String() {
			continue
		}
		text := fmt.Sprintf("%s expired it at %s", e.Machine, words.Tenths(e.T))
		if silent := time.Duration(e.Number("silent_ms")) * time.Millisecond; silent > 0 {
			text += fmt.Sprintf(", after measuring %s without a heartbeat", words.Tenths(silent))
		}
		shown := fmt.Sprintf("%s logged %s at %s", e.Machine, e.Name, words.Seconds(e.T))
		clauses = []clause{plain(text+".", shown)}
	}
	return clauses
}

// failedSyncs describes the Distro syncs to a node that failed between two moments.
func failedSyncs(in Input, node string, from, to time.Duration) []clause {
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
	text := fmt.Sprintf("A sync from %s to %s failed at %s.", last.Machine, node, words.Tenths(last.T))
	if len(failed) > 1 {
		text = fmt.Sprintf("%d syncs to %s failed, the last from %s at %s.",
			len(failed), node, last.Machine, words.Tenths(last.T))
	}
	return []clause{plain(
		text, fmt.Sprintf("%s logged %s at %s: %s", last.Machine, last.Name, words.Seconds(last.T), last.Text("error")),
	)}
}
