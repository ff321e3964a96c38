package exercise

import (
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// WithOpenOutages makes Exercised undecided if a watch has ended while a node did not serve. Nothing then shows that
// the node recovers, or that it has kept its data.
func WithOpenOutages(in history.Input, v verdict.Verdict) verdict.Verdict {
	var open []shortfall
	for _, s := range in.Plan.Injections {
		isWatched := s.Kind == run.KindOutage || s.Kind == run.KindNoLeader
		if isWatched && s.Until == 0 {
			open = append(open, shortfallf(verdict.CauseFaultRemains, string(s.Kind), s.At,
				"%s never served again after %s; end a watch only when all nodes are back",
				words.ListOf(s.Machines), words.Tenths(s.At)))
		}
	}
	if v.Property != verdict.Exercised || v.Cause == verdict.CauseInterrupted || len(open) == 0 {
		return v
	}
	return fallsShort(v, open)
}
