package checker

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"muster/internal/base/words"
	"muster/model"
	"muster/model/run"
)

// steady judges whether anything fails without a cause. A cluster recovers from a needless election or a single error
// within the bounds of the other properties, so those cannot see it.
func steady(_ context.Context, in runInput) Verdict {
	verdict := Verdict{Property: Steady, Guarantee: fmt.Sprintf(
		"After %s of calm, a cluster elects no leader, suspects no running member, and fails no valid request.",
		words.Bound(in.Bounds.Sync))}
	u := undisturbedIn(in)
	coverage := counter{Unit: "call"}
	excused := newExcuses[*model.Operation](in, Steady, "failed request")
	excused.subject = "A failed request"
	for _, o := range in.operations() {
		if !u.isValid(o) {
			continue
		}
		took := span{From: o.Invoked.T, To: o.Completed.T}
		if !coverage.count(u.covers(took, nodeOf(o))) || !u.failed(o) {
			continue
		}
		e := Evidence{
			T: took.To, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: nodeOf(o),
			Text: fmt.Sprintf("%s failed a valid %s request: %s", nodeOf(o), o.Invoked.Call, o.Completed.Error),
		}
		if !excused.excuse(o, excusedCase{client: e.Client, op: e.Op}, e) {
			verdict.Evidence = append(verdict.Evidence, e)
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
			doubtf(CauseNothingToJudge, "no request was sent while the cluster was calm")))
	default:
		verdict = verdict.holds("nothing failed while the cluster was calm")
	}
	return coverage.addTo(excused.addTo(verdict))
}

// undisturbed says when nothing explains a failure.
type undisturbed struct {
	*groups
	// explained are the periods of delays, and of the elections that an operator has asked for.
	explained []span
}

func undisturbedIn(in runInput) undisturbed {
	return undisturbed{groupsOf(in), joined(slices.Concat(handovers(in, in.Bounds.Elect), delays(in)))}
}

// delays returns the periods in which a fault changes the speed of a cluster that may still count as calm, and the time
// to recover from that. Even short delays can add up to a timeout.
func delays(in runInput) (periods []span) {
	for _, s := range in.Plan.Strikes {
		slows := slices.Contains([]run.Family{run.NetworkFamily, run.DiskFamily, run.SchedulingFamily}, s.Kind.Family())
		changesSpeed := slows || s.Kind == run.KindSlowCPU || s.Kind == run.KindClockDrift
		if s.Skipped == "" && !s.Ends() && changesSpeed {
			period := span{From: s.At, To: max(s.At, s.Until) + s.Delay + in.Bounds.Converge}
			if s.Until == 0 && s.Kind != run.KindReset {
				period.To = never
			}
			periods = append(periods, period)
		}
	}
	return periods
}

// covers reports whether the cluster was calm and some nodes were running members, from Bounds.Sync before a period to
// its end.
func (u undisturbed) covers(period span, nodes ...string) bool {
	starting := period.From < max(u.bounds.Start, u.bounds.Elect)
	if starting || len(period.Among(u.explained)) > 0 || period.To >= u.times.end {
		return false
	}
	return u.always(span{From: period.From - u.bounds.Sync, To: period.To}, func(e *epoch) bool {
		return e.calm && !slices.ContainsFunc(nodes, func(name string) bool {
			node, known := u.numbers[name]
			return !known || !e.running.has(node)
		})
	})
}

// isValid reports whether an operation is a request about instances that the load has not made invalid on purpose.
func (u undisturbed) isValid(o *model.Operation) bool {
	_, scripted := u.scripts[o.Invoked.Client]
	aboutInstances := len(seriesOf(o)) > 0 || o.Invoked.Call == model.Update
	return !scripted && !u.rightlyRefused(o) && aboutInstances
}

// hangsAfter is the shortest timeout of a client that shows a hang.
const hangsAfter = 2 * time.Second

// failed reports whether a node has failed a request. It may lack the instance of an update or a heartbeat, and may
// have closed the gRPC connection of a client that was silent.
func (u undisturbed) failed(o *model.Operation) bool {
	switch answer := o.Completed; {
	case answer.Phase == model.OK:
		return false
	case answer.Status == 0:
		// An observer waits only until its next poll.
		took, timeout := answer.T-o.Invoked.T, min(u.load.Timeout, cmp.Or(u.load.ObserveInterval, never))
		hungOrBroke := took >= hangsAfter || took < timeout/2
		return hungOrBroke && !u.usesConnection(o.Invoked.Client)
	case o.Invoked.Call == model.Update, o.Invoked.Call == model.Heartbeat && answer.Status == http.StatusOK:
		return answer.Phase == model.Unknown
	}
	return true
}

// failovers returns the elections and suspicions that nothing explains.
func (u undisturbed) failovers(in runInput) (all []Evidence) {
	add := func(e run.NodeEvent, what string, nodes ...string) {
		if u.covers(span{From: e.T, To: e.T}, append(nodes, e.Machine)...) {
			all = append(all, Evidence{T: e.T, Node: e.Machine, Text: e.Machine + what + " in a calm cluster"})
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
