package checker

import (
	"context"
	"fmt"

	"muster/internal/base/words"
	"muster/model/run"
)

// oneLeader judges Raft's election safety from the nodes' logs. Two leaders of one term can commit different entries
// under the same index and term. Clients see that only if both accept a write before they hear from each other.
func oneLeader(_ context.Context, in runInput) Verdict {
	verdict := Verdict{Property: OneLeader, Guarantee: "No two nodes are leader in the same term."}
	elected := map[float64]run.NodeEvent{}
	for _, event := range leaderEvents(in.Events) {
		term := event.Number("term")
		if term == 0 {
			continue
		}
		switch first, taken := elected[term]; {
		case !taken:
			elected[term] = event
		case first.Machine != event.Machine:
			verdict.Evidence = append(verdict.Evidence, Evidence{
				T: event.T, Node: event.Machine,
				Text: fmt.Sprintf("%s became leader in term %.0f, in which %s was already elected at %s",
					event.Machine, term, first.Machine, words.Seconds(first.T)),
			})
		}
	}
	switch {
	case len(verdict.Evidence) > 0:
		return verdict.violated(CauseDiverged, "a term had a second leader %s",
			words.Counted(len(verdict.Evidence), "time"))
	case len(elected) == 0:
		return verdict.undecided(CauseNothingToJudge, "no node logged becoming leader with a term number")
	}
	return verdict.holds("%s with one leader each", words.Counted(len(elected), "term"))
}
