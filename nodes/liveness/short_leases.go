package liveness

import (
	"maps"
	"time"

	"muster/nodes/registry"
)

// certainSilence is the silence that no broken link explains. A peer's report of a heartbeat finds a way around the
// link well within it. Nacos's default timeouts are not shorter.
const certainSilence = 3 * registry.Untold

// isDoubtful reports whether an instance is overdue after so short a silence that a peer may yet report a heartbeat.
func (l *Liveness) isDoubtful(p registry.Publication, now time.Time) bool {
	if l.options.ConfirmSilence == nil || l.options.Registry.ImitatesNacos() || p.Exempt() {
		return false
	}
	silent := now.Sub(p.Beat)
	timeout := min(p.Timeout(registry.BeatTimeoutKey), p.Timeout(registry.DeleteTimeoutKey))
	return timeout < silent && silent < certainSilence
}

// checkDoubtful checks clients after asking the peers about them. If a peer does not answer, the clients wait for the
// next check, but only once.
func (l *Liveness) checkDoubtful(clientIDs []string, now time.Time) {
	maps.DeleteFunc(l.postponedAt, func(_ string, at time.Time) bool { return now.Sub(at) >= 2*CheckInterval })
	if len(clientIDs) == 0 {
		return
	}
	isConfirmed := l.options.ConfirmSilence(clientIDs)
	for _, id := range clientIDs {
		if _, hasWaited := l.postponedAt[id]; !isConfirmed && !hasWaited {
			l.postponedAt[id] = now
			continue
		}
		for _, p := range l.options.Registry.AppendPublications(nil, id) {
			l.checkOne(p, l.listening[id], now)
		}
	}
}
