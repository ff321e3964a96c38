package checker

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
)

// steady judges whether anything fails without a cause. A cluster recovers from a needless election or a single error
// within the bounds of the other properties, so those cannot see it.
//
// It does not judge a request without an answer, which may have used a connection that an earlier fault has broken.
func steady(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Steady, Guarantee: fmt.Sprintf("A cluster that has been calm for %s elects no leader, "+
		"suspects no running member, and answers no valid request with an error.", words.Bound(in.Bounds.Sync))}
	u := undisturbed{groupsOf(in), handovers(in, in.Bounds.Elect)}
	coverage := Coverage{Unit: "call"}
	for _, o := range in.operations() {
		if o.Completed.Status == 0 || !u.isValid(o) {
			continue
		}
		took := span{From: o.Invoked.T, To: o.Completed.T}
		if coverage.count(u.covers(took, nodeOf(o))) && isError(o) {
			verdict.Evidence = append(verdict.Evidence, Evidence{
				T: took.To, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: nodeOf(o),
				Text: fmt.Sprintf("%s failed a valid %s request: %s", nodeOf(o), o.Invoked.Call, o.Completed.Error),
			})
		}
	}
	verdict.Evidence = append(verdict.Evidence, u.failovers(in)...)
	slices.SortStableFunc(verdict.Evidence, func(a, b Evidence) int { return cmp.Compare(a.T, b.T) })
	switch {
	case len(verdict.Evidence) > 0:
		verdict = verdict.violated(CauseRefused, "a calm cluster had an election, a suspicion or an error, %s",
			words.Counted(len(verdict.Evidence), "time"))
	case coverage.Judged == 0:
		verdict = verdict.undecidedBy(cmp.Or(unsettled(in, u.times.settled+in.Bounds.Sync),
			doubtf(CauseNothingToJudge, "no request was answered while the cluster was calm")))
	default:
		verdict = verdict.holds("nothing failed while the cluster was calm")
	}
	return coverage.addTo(verdict)
}

// undisturbed says when nothing explains a failure.
type undisturbed struct {
	*groups
	// handovers are the periods of the elections that an operator has asked for.
	handovers []span
}

// covers reports whether the cluster was calm and some nodes were running members, from Bounds.Sync before a period to
// its end.
func (u undisturbed) covers(period span, nodes ...string) bool {
	asked := slices.ContainsFunc(u.handovers, func(s span) bool { return s.From <= period.To && period.From <= s.To })
	if asked || period.From < u.bounds.Start || period.To >= u.times.end {
		return false
	}
	return u.always(span{From: period.From - u.bounds.Sync, To: period.To}, func(e *epoch) bool {
		return e.calm && e.faulty.empty() && !slices.ContainsFunc(nodes, func(name string) bool {
			node, known := u.numbers[name]
			return !known || !e.running.has(node)
		})
	})
}

// isValid reports whether an operation is a request about instances that the load has not made invalid on purpose.
func (u undisturbed) isValid(o *model.Operation) bool {
	_, scripted := u.scripts[o.Invoked.Client]
	return !scripted && !u.rightlyRefused(o) && (len(seriesOf(o)) > 0 || o.Invoked.Call == model.Update)
}

// isError reports whether a node has answered with an error. It may refuse the update of an instance that it lacks.
func isError(o *model.Operation) bool {
	if o.Invoked.Call == model.Update {
		return o.Completed.Status >= http.StatusInternalServerError
	}
	return o.Completed.Status >= http.StatusBadRequest
}

// failovers returns the elections and suspicions that nothing explains.
func (u undisturbed) failovers(in Input) (all []Evidence) {
	add := func(e run.NodeEvent, what string, nodes ...string) {
		if u.covers(span{From: e.T, To: e.T}, append(nodes, e.Machine)...) {
			all = append(all, Evidence{T: e.T, Node: e.Machine, Text: e.Machine + what + ", although no fault was active"})
		}
	}
	for i, e := range leaderEvents(in.Events) {
		if i > 0 {
			add(e, " won an election")
		}
	}
	names := map[string]string{} // by address
	for _, e := range in.Events {
		switch {
		case e.Name == run.EventNodeStart:
			names[e.Text("node")] = e.Machine
		case e.Name == run.EventMemberState && e.Text("state") != "UP":
			peer := names[e.Text("member")]
			add(e, fmt.Sprintf(" marked %s as %s", peer, e.Text("state")), peer)
		}
	}
	return all
}
