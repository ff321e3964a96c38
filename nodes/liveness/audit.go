package liveness

import (
	"maps"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/nodes/imitation"
	"muster/nodes/internal/checks"
	"muster/nodes/registry"
)

// Auditor returns a function that asserts that silent instances expire; see package node. changes counts the changes of
// responsibility, each of which may restart the timeouts.
func (l *Liveness) Auditor(changes func() int64) func() {
	var silent checks.Backlog
	began := time.Now() // after a jump of the wall clock, two heartbeats may have the same Unix time
	return func() {
		state := l.options.Registry
		var tasks []checks.Task
		if state.Switches().HealthCheckEnabled && (l.options.Unlisted == nil || !l.options.Unlisted()) {
			step := changes()
			for _, id := range state.ResponsibleClients() {
				if registry.IsConnection(id) {
					continue
				}
				for _, p := range state.Publications(id) {
					if limit, expires := nextTimeout(p, state.KeepsSilent()); expires {
						if limit < certainSilence { // checkDoubtful may wait for one more check
							limit += CheckInterval
						}
						// A takeover is noticed at one check, and the timeout at another.
						tasks = append(tasks, checks.Task{
							Name: id + " in " + p.Service.String(), Step: step + int64(p.Beat.Sub(began)/time.Second),
							Limit: limit + 2*CheckInterval,
						})
					}
				}
			}
		}
		if state.Imitates(imitation.WallClock) { // a stopped clock expires nothing
			return
		}
		if late := silent.Overdue(tasks); late != nil {
			assert.Unreachable("a silent instance does not expire", checks.Harm(late, "dead instances stay listed"))
		}
	}
}

// nextTimeout returns the silence after which an instance must change, by the metadata that lists show. It also asserts
// that the checks use the same.
func nextTimeout(p registry.Publication, keepsSilent bool) (_ time.Duration, expires bool) {
	shown := registry.Publication{Published: p.Published}
	if p.Cover != nil {
		shown.Metadata = map[string]string{}
		maps.Copy(shown.Metadata, p.Metadata)
		maps.Copy(shown.Metadata, p.Cover.Extend)
	}
	key := registry.BeatTimeoutKey
	if !p.Healthy {
		key = registry.DeleteTimeoutKey
	}
	if shown.Timeout(key) != p.Timeout(key) || shown.Exempt() != p.Exempt() {
		assert.Unreachable("an instance's timeouts are not those that lists show",
			checks.Harm(map[string]any{"client": p.ClientID, "service": p.Service.String()},
				"live instances expire early, or dead ones late"))
	}
	timeout := max(shown.Timeout(key), 0)
	return timeout, timeout < time.Hour && !shown.Exempt() && (p.Healthy || !keepsSilent)
}
