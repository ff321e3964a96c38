package story

import (
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/story/claim"
	"muster/model/run"
)

// electionHarms describes the times without a leader.
func electionHarms(in Input) []harm {
	var blocked, forced, others []harm
	for _, v := range in.Vacancies {
		if v.Resumed { // the fault's own sentence says it all
			continue
		}
		c := claim.Leaderless{Vacancy: v}
		if !v.Forced {
			c.Returned, c.ReturnedAt = returnedBefore(in, v)
		}
		h := newHarm(span{From: v.Span.From, To: min(v.Span.To, in.End)},
			stating(c, "the events "+run.EventRaftState+" in the nodes' logs, and the faults in "+run.PlanFile))
		switch {
		case v.LostVotes != nil:
			cause := stating(claim.NoElection(*v.LostVotes),
				"the events "+run.EventRaftVoters+" in the nodes' logs, and the faults in "+run.PlanFile)
			h.clauses = append(h.clauses, cause)
			blocked = append(blocked, h)
		case v.Forced:
			forced = append(forced, h)
		default:
			others = append(others, h)
		}
	}
	return slices.Concat(worst(blocked), worst(others), worst(forced))
}

// returnedBefore returns the other nodes that came back from a fault shortly before a leader lost its role, and when.
func returnedBefore(in Input, v facts.Vacancy) (nodes []string, at time.Duration) {
	faults, _ := facts.FaultsByEffect(in.Plan)
	for _, s := range faults {
		away := s.Kind.Stops() || s.Kind == run.KindIsolate
		recent := span{From: max(at+1, v.Span.From-in.Bounds.Sync), To: v.Span.From}
		if away && recent.Holds(s.Until) && facts.HitsNode(in.Run, s) && !slices.Contains(s.Machines, v.Old) {
			nodes, at = s.Machines, s.Until
		}
	}
	return nodes, at
}
