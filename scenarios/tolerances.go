package scenarios

import (
	"muster/model/run"
)

// NodeWeaknesses returns the weaknesses of muster's node or, if replaced is set, of a program that runs in its place.
func NodeWeaknesses(replaced bool) *run.Weaknesses {
	w := &run.Weaknesses{
		Always: []string{
			"unreplicated-write", "memory-only", "former-member", "forwarded-heartbeat", "client-timeout",
			"probe-timeout", "peer-timeout", "empty-node", "accounts-need-leader", "token-clock", "unseen-change",
			"start-needs-disk", "ended-goroutines", "stalled-work",
		},
		HTTP: []string{"lost-update", "late-deregistration", "drifted-timer"},
		GRPC: []string{"stale-connection"},
		// As nacos2, the node protects only the services that have a threshold.
		Nacos1: []string{"late-update", "renewing-update", "protect-threshold", "forced-delete"},
	}
	if replaced {
		w.Always = append(w.Always, "protect-threshold")
	}
	return w
}
