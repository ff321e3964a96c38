package requests

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// Steady judges whether anything fails without a cause. A cluster recovers from a needless election or a single error
// within the bounds of the other properties, so those cannot see it.
//
//	a fault      |=====|<- Converge ->|<- Sync ->|
//	an election       allowed                       violated
func Steady(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Steady, Guarantee: fmt.Sprintf(
		"After %s of calm, a cluster elects no leader, suspects no running member, and fails no valid request.",
		words.Bound(in.Bounds.Sync))}
	u := undisturbedIn(in)
	denied := deniedHeartbeats(in)
	coverage := conclude.Counting("call")
	excused := tolerance.Steady.For(in, "failed request")
	excused.Subject = "A failed request"
	for _, o := range in.Operations() {
		if !u.isValid(o) {
			continue
		}
		took := facts.Span{From: o.Invoked.T, To: o.Completed.T}
		if !coverage.Count(u.covers(took, history.NodeOf(o))) || !u.failed(o, denied[o]) {
			continue
		}
		e := verdict.Evidence{
			T: took.To, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: history.NodeOf(o),
			Text: fmt.Sprintf("%s failed a valid %s request: %s", history.NodeOf(o), o.Invoked.Call, o.Completed.Error),
		}
		if !excused.Excuse(o, tolerance.Case{Client: e.Client, Op: e.Op}, e) {
			result.Evidence = append(result.Evidence, e)
		}
	}
	result.Evidence = append(result.Evidence, u.failovers(in)...)
	slices.SortStableFunc(result.Evidence, func(a, b verdict.Evidence) int { return cmp.Compare(a.T, b.T) })
	switch {
	case len(result.Evidence) > 0:
		result = conclude.Violated(result, verdict.CauseRefused,
			"a calm cluster had an election, a suspicion or an error, %s",
			words.Counted(len(result.Evidence), "time"))
	case coverage.Judged == 0:
		result = conclude.UndecidedBy(result, cmp.Or(reach.Unsettled(in, u.Times.SettledAt+in.Bounds.Sync),
			conclude.Doubtf(verdict.CauseNothingToJudge, "no request was sent while the cluster was calm")))
	default:
		result = conclude.Holds(result, "nothing failed while the cluster was calm")
	}
	return coverage.AddTo(excused.AddTo(result))
}

// undisturbed says when nothing explains a failure.
type undisturbed struct {
	*reach.Groups
	// explained are the periods of delays, of first starts, and of the elections that an operator has asked for.
	explained []facts.Span
}

func undisturbedIn(in history.Input) undisturbed {
	explained := slices.Concat(history.Handovers(in, in.Bounds.Elect), delays(in), firstStarts(in))
	return undisturbed{reach.Of(in), facts.Joined(explained)}
}

// firstStarts returns the periods in which a request may fail because it was sent before muster had started its node.
func firstStarts(in history.Input) (periods []facts.Span) {
	hasStarted := map[string]bool{}
	for _, e := range in.Events {
		if e.Name == run.EventNodeStart && !hasStarted[e.Machine] {
			hasStarted[e.Machine] = true
			periods = append(periods, facts.Span{From: e.T, To: e.T + in.Bounds.Sync})
		}
	}
	return periods
}

// delays returns the periods in which a fault changes the speed of a cluster that may still count as calm, and the time
// to recover from that. Even short delays can add up to a timeout.
func delays(in history.Input) (periods []facts.Span) {
	for _, s := range in.Plan.Injections {
		slows := slices.Contains([]run.Family{run.NetworkFamily, run.DiskFamily, run.SchedulingFamily}, s.Kind.Family())
		changesSpeed := slows || s.Kind.Has(run.SlowsCPU|run.DriftsClock)
		if s.Skipped == "" && !s.Ends() && changesSpeed {
			period := facts.Span{From: s.At, To: max(s.At, s.Until) + s.Delay + in.Bounds.Converge}
			if s.Until == 0 && !s.Kind.Has(run.ResetsConnections) {
				period.To = facts.Never
			}
			periods = append(periods, period)
		}
	}
	return periods
}

// covers reports whether the cluster was calm and some nodes were running members, from Bounds.Sync before a period to
// its end.
func (u undisturbed) covers(period facts.Span, nodes ...string) bool {
	starting := period.From < max(u.Bounds.Start, u.Bounds.Elect)
	if starting || len(period.Among(u.explained)) > 0 || period.To >= u.Times.End {
		return false
	}
	return u.Always(facts.Span{From: period.From - u.Bounds.Sync, To: period.To}, func(e *reach.Epoch) bool {
		return e.IsCalm && !slices.ContainsFunc(nodes, func(name string) bool {
			node, known := u.Numbers[name]
			return !known || !e.RunningNodes.Has(node)
		})
	})
}

// isValid reports whether an operation is a request about instances that the load has not made invalid on purpose.
func (u undisturbed) isValid(o *model.Operation) bool {
	_, scripted := u.ScriptUsesConnection[o.Invoked.Client]
	aboutInstances := len(seriesOf(o)) > 0 || o.Invoked.Call == model.Update
	return !scripted && !rightlyRefused(u.Groups, o) && aboutInstances
}

// hangsAfter is the shortest timeout of a client that shows a hang.
const hangsAfter = 2 * time.Second

// failed reports whether a node has failed a request. It may lack the instance of an update or a heartbeat, and may
// have closed the gRPC connection of a client that was silent. denied says whether o is among deniedHeartbeats.
func (u undisturbed) failed(o *model.Operation, denied bool) bool {
	switch answer := o.Completed; {
	case answer.Phase == model.OK, facts.IsCutShort(o, u.Times.End):
		return false
	case answer.Status == 0 && answer.NotRegistered:
		return denied
	case answer.Status == 0:
		// An observer waits only until its next poll.
		timeout := min(u.Load.TimeoutOf(o.Invoked.Client), cmp.Or(u.Load.ObserveInterval, facts.Never))
		took := answer.T - o.Invoked.T
		hungOrBroke := took >= hangsAfter || took < timeout/2
		return hungOrBroke && !u.UsesConnection(o.Invoked.Client)
	case o.Invoked.Call == model.Update, o.Invoked.Call == model.Heartbeat && answer.Status == http.StatusOK:
		return answer.Phase == model.Unknown
	}
	return true
}

// failovers returns the elections and suspicions that nothing explains.
func (u undisturbed) failovers(in history.Input) (all []verdict.Evidence) {
	add := func(e run.NodeEvent, what string, nodes ...string) {
		if u.covers(facts.Span{From: e.T, To: e.T}, append(nodes, e.Machine)...) {
			all = append(all, verdict.Evidence{T: e.T, Node: e.Machine, Text: e.Machine + what + " in a calm cluster"})
		}
	}
	for i, e := range history.LeaderEvents(in.Events) {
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
