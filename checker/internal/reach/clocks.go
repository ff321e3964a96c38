package reach

import (
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// WrongClocks returns the periods of the faults of the nodes' clocks, each with the time to recover, and a description
// of those periods. It leaves out the faults that have only the ignored effects.
func WrongClocks(in history.Input, g *Groups, ignored run.Effects) (wrong []facts.Span, when string) {
	for _, s := range in.Plan.Injections {
		if s.Skipped == "" && !s.Ends() && s.Kind.Family() == run.ClockFamily && !s.Kind.HasOnly(ignored) &&
			facts.HitsNode(in.Run, s) {
			wrong = append(wrong, g.Times.PeriodOf(s))
		}
	}
	return facts.Extended(wrong, g.Bounds.Converge),
		"a node's wall clock is wrong, or was wrong within the last " + words.Bound(g.Bounds.Converge)
}

// TokenClocks returns the periods of TokenClock, and their description.
func (g *Groups) TokenClocks(in history.Input) ([]facts.Span, string) {
	if !g.HasAccounts || !in.Tolerates(verdict.TokenClock) {
		return nil, ""
	}
	return WrongClocks(in, g, 0)
}
