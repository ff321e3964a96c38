package servers

import (
	"context"
	"fmt"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// OneLeader judges Raft's election safety from the nodes' logs. Two leaders of one term can commit different entries
// under the same index and term. Clients see that only if both accept a write before they hear from each other.
func OneLeader(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.OneLeader, Guarantee: "No two nodes are leader in the same term."}
	elected := map[float64]run.NodeEvent{}
	for _, event := range history.LeaderEvents(in.Events) {
		term := event.Number("term")
		if term == 0 {
			continue
		}
		switch first, taken := elected[term]; {
		case !taken:
			elected[term] = event
		case first.Machine != event.Machine:
			result.Evidence = append(result.Evidence, verdict.Evidence{
				T: event.T, Node: event.Machine,
				Text: fmt.Sprintf("%s became leader in term %.0f, in which %s was already elected at %s",
					event.Machine, term, first.Machine, words.Seconds(first.T)),
			})
		}
	}
	switch {
	case len(result.Evidence) > 0:
		return conclude.Violated(result, verdict.CauseDiverged, "a term had a second leader %s",
			words.Counted(len(result.Evidence), "time"))
	case len(elected) == 0:
		return conclude.Undecided(result, verdict.CauseNothingToJudge,
			"no node logged becoming leader with a term number")
	}
	return conclude.Holds(result, "%s with one leader each", words.Counted(len(elected), "term"))
}
