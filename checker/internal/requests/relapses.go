package requests

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// A node that fails a call now and then never fails a series for long. It has not recovered either:
//
//	calls of one kind   o o x o x o o o o x o o o o     x failed
//	                        |<- Sync ->|
//	lapses                  1             2             violated
//
// A correct node may lose some calls to each fault, so the start or the end of a fault restarts the count.
const (
	// violatingLapses is how many lapses violate Available.
	violatingLapses = 2
	// successesToRecover is how many successes in a row restart the count.
	successesToRecover = 20
	// lapseMemory is how long a lapse counts. Two timeouts that are minutes apart may be a busy host's.
	lapseMemory = time.Minute
)

// relapseKey identifies the calls of one kind, as named by kindOf, at one node.
type relapseKey struct {
	kind, node string
	// withExcused is set for a second count that includes the failures which a tolerance explains. It shows whether the
	// verdict depends on that tolerance.
	withExcused bool
}

// relapses follows some calls since the first failure after their last recovery.
type relapses struct {
	// since is when that failure was sent, and lastLapse when the first call of the last lapse ended.
	since, lastLapse      time.Duration
	lapses, calls, failed int
	// successes counts those since the last failure.
	successes int
}

// noteOwed adds an operation that its node had to serve.
func (f *failures) noteOwed(o *model.Operation, took facts.Span, answered bool) {
	for _, withExcused := range []bool{false, true} {
		key := relapseKey{kind: kindOf(o), node: history.NodeOf(o), withExcused: withExcused}
		switch r := f.relapses[key]; {
		case answered && r != nil:
			r.calls++
			r.successes++
		case answered:
		case withExcused || f.excused.Find(o) == "":
			f.noteRelapse(key, o, took)
		}
	}
}

// mayBeInvalid reports whether a refusal may be right. A script may send an invalid request on purpose, and a
// registration may conflict with the kind of its service.
func (d *Duties) mayBeInvalid(o *model.Operation) bool {
	_, isScripted := d.ScriptUsesConnection[o.Invoked.Client]
	mayConflict := o.Invoked.Call == model.Register && o.Completed.Status == http.StatusBadRequest
	mayBeMeant := isScripted && o.Completed.Status/100 == 4
	return mayBeMeant || mayConflict
}

// followsSilence reports whether a call was sent on a connection that its node may have closed, because the client was
// silent until just before.
func (d *Duties) followsSilence(o *model.Operation) bool {
	if o.Completed.Phase == model.OK || o.Completed.Status != 0 || !d.UsesConnection(o.Invoked.Client) {
		return false
	}
	return slices.ContainsFunc(d.silences[o.Invoked.Client], func(silence facts.Span) bool {
		return silence.To <= o.Invoked.T && o.Invoked.T <= silence.To+d.Load.Timeout
	})
}

// noteRelapse adds a failure to a count, and reports the lapse that violates Available.
func (f *failures) noteRelapse(key relapseKey, o *model.Operation, took facts.Span) {
	r := f.relapses[key]
	if r == nil || !f.continues(r, o, took) {
		r = &relapses{since: took.From}
		f.relapses[key] = r
	}
	r.calls++
	r.failed++
	r.successes = 0
	if r.lapses > 0 && took.From < f.Latest(r.lastLapse, f.Bounds.Sync) {
		return
	}
	r.lapses++
	r.lastLapse = took.To
	e := verdict.Evidence{T: took.To, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: key.node}
	e.Text = fmt.Sprintf("%d of %d %s failed at %s from %s to %s: %s", r.failed, r.calls, key.kind, key.node,
		words.Seconds(r.since), words.Seconds(took.To), o.Completed.Error)
	switch {
	case r.lapses != violatingLapses:
	case key.withExcused:
		outage := tolerance.Case{Tolerance: f.excused.Find(o), Client: key.node}
		if outage.Tolerance != "" && !f.excused.CountedCases[outage] { // a series may have counted it
			f.excused.Count(outage, e)
		}
	default:
		f.evidence = append(f.evidence, e)
		f.wrongAnswers = append(f.wrongAnswers, e)
	}
}

// continues reports whether a failure belongs to earlier ones: since the first, the node has had to serve such calls,
// has not recovered, and no fault has begun or ended.
func (f *failures) continues(r *relapses, o *model.Operation, took facts.Span) bool {
	period := facts.Span{From: r.since, To: took.To}
	isInPeriod := func(t time.Duration) bool { return period.From < t && t <= period.To }
	hasChanged := slices.ContainsFunc(f.in.Plan.Injections, func(s run.Injection) bool {
		return s.Skipped == "" && s.Harms() && (isInPeriod(s.At) || isInPeriod(s.Until))
	})
	hasRecovered := r.successes >= successesToRecover || took.From-r.lastLapse > lapseMemory
	return !hasRecovered && !hasChanged && f.owes(o, period)
}

// kindOf is like useOf, but all writes that may need the leader are one kind. Clients leave a node that fails, so it
// may get few of each.
func kindOf(o *model.Operation) string {
	if history.MayNeedLeader(o) && !o.Invoked.Read.NeedsLeader() {
		return "persistent writes and updates"
	}
	return useOf(o)
}
