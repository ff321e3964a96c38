package allowed

import (
	"cmp"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
)

// IsAlive reports whether a client lives throughout a period. It is dead while it is silent, or its machine is down.
// One that is paused or cut off is alive.
func (m *Model) IsAlive(client string, period facts.Span) bool {
	return len(period.Among(m.deaths[client])) == 0
}

// Deaths returns the joined periods in which each client was dead. The caller must not change them.
func (m *Model) Deaths() map[string][]facts.Span { return m.deaths }

// clientDeaths returns Model.deaths.
func clientDeaths(in history.Input) map[string][]facts.Span {
	end := in.End()
	absent := facts.Silences(in.History, end)
	stops := slices.DeleteFunc(history.WorkloadStops(in), func(s run.Injection) bool {
		return !s.Kind.NeedsBoot()
	})
	if len(stops) == 0 {
		return absent
	}
	_, clients := facts.Grouped(in.Operations(), func(o *model.Operation) string { return o.Invoked.Client },
		strings.Compare)
	for _, s := range stops {
		for _, client := range clients {
			if history.HitsClient(in.Run, s, client) {
				absent[client] = facts.Joined(append(absent[client], facts.Span{From: s.At, To: cmp.Or(s.Until, end)}))
			}
		}
	}
	return absent
}
