package checker

import (
	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model/run"
)

// wrongClocks returns the periods of the chosen faults of the nodes' clocks, each with the time to recover, and a
// description of those periods.
func wrongClocks(in runInput, g *groups, chosen func(run.Kind) bool) (wrong []span, when string) {
	for _, s := range in.Plan.Strikes {
		if s.Skipped == "" && !s.Ends() && s.Kind.Family() == run.ClockFamily && chosen(s.Kind) &&
			facts.HitsNode(in.Run, s) {
			wrong = append(wrong, g.times.periodOf(s))
		}
	}
	return extended(wrong, g.bounds.Converge),
		"a node's wall clock is wrong, or was wrong within the last " + words.Bound(g.bounds.Converge)
}

// tokenClocks returns the periods of TokenClock, and their description.
func (g *groups) tokenClocks(in runInput) ([]span, string) {
	if !g.logsIn || !in.tolerates(TokenClock) {
		return nil, ""
	}
	return wrongClocks(in, g, func(run.Kind) bool { return true })
}
