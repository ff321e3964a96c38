package checker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/internal/base/words"
)

// expiry judges whether a silent instance turns unhealthy and is removed, neither early nor late:
//
//	last heartbeat  |<- RemovedAfter ->|<- ExpirySlack ->|
//	removal            too early          in time          too late
func expiry(_ context.Context, in runInput) Verdict {
	b := in.Bounds
	rule := fmt.Sprintf("turns unhealthy %s after its last heartbeat and is removed %s after it. Each",
		words.Bound(b.UnhealthyAfter), words.Bound(b.RemovedAfter))
	if b.UnhealthyAfter == b.RemovedAfter {
		rule = fmt.Sprintf("is removed %s after its last sign of life. This", words.Bound(b.RemovedAfter))
	}
	guarantee := fmt.Sprintf(
		"A silent client's instance %s may happen up to %s late, but never early. %s The deadlines "+
			"then restart.", rule, words.Bound(b.ExpirySlack), underFaults(b))
	return judgeChecks(in, Verdict{Property: Expiry, Guarantee: guarantee}, concludeExpiry)
}

var expiryChecks = listProperty{
	property: Expiry, judgesHealth: true, unit: "silent instance",
	concerns: func(s situation, _ *reader) bool { return s.intent == silent },
	names:    func(_ situation, found mismatch) bool { return found&mistimed != 0 },
	why:      mistimedText,
}

func concludeExpiry(t *tally, all *classes, in runInput, v Verdict) Verdict {
	e := all.expiries
	unhealthy, removed := words.Counted(len(e.unhealthy), "silence"), words.Counted(len(e.removed), "silence")
	switch {
	case t.Wrong > 0:
		v = v.violated(CauseMistimed, "instances expired too early in %s and too late in %s",
			words.Counted(t.early, "list"), words.Counted(t.Wrong-t.early, "list"))
	case t.Total > 0 && t.Judged == 0 && len(all.of(NoLoss).right) > 0:
		v = v.holds("no live instance expired").
			without(doubtf(CauseNothingToJudge, "because of the faults, no node had to know a silent instance"))
	case t.Judged == t.Excused:
		v = v.undecided(CauseNothingToJudge,
			"no node had to list or remove a silent instance, so nothing had to expire")
	case len(e.removed) == 0:
		v = v.holds("no silent instance expired early, or stayed healthy for too long").
			without(doubtf(CauseTooShort, "no removal was due, which needs a silence of %s in a stable group",
				words.Bound(in.Bounds.RemovedAfter+in.Bounds.ExpirySlack)))
	case len(e.delayed) > 0 || t.Excused > 0:
		v = v.holds("%s ended in a removal, none early", removed)
	case len(e.unhealthy) == 0:
		v = v.holds("%s ended in a timely removal, none early", removed)
	default:
		v = v.holds("%s turned the instance unhealthy in time, %s ended in a timely removal, none early",
			unhealthy, removed)
	}
	if len(e.delayed) > 0 {
		v.Reason += fmt.Sprintf("; %s of up to %s excused: faults restarted the deadline",
			words.Counted(len(e.delayed), "delay"), words.Tenths(slices.Max(slices.Collect(maps.Values(e.delayed)))))
	}
	return v
}

// expiries notes what the lists have shown of silent instances.
type expiries struct {
	// unhealthy and removed hold the silences in which an instance was seen so, after the deadline to turn unhealthy.
	unhealthy, removed map[silence]bool
	// delayed holds by how much a list was past the deadline that it would have had without faults.
	delayed map[silence]time.Duration
}

// silence identifies a silence by the last arrival before it.
type silence struct {
	id    instanceID
	since time.Duration
}

func (e *expiries) note(s situation, found mismatch) {
	if s.intent != silent || found&mistimed != 0 {
		return
	}
	if e.removed == nil {
		*e = expiries{map[silence]bool{}, map[silence]bool{}, map[silence]time.Duration{}}
	}
	of, age := silence{s.id, s.lastArrival()}, s.promises.RemovedAfter
	hides, _ := s.hidden(s.allowed)
	switch due := s.late(s.allowed, s.promises.UnhealthyAfter); {
	case s.shown == nil:
		if due && !hides {
			e.removed[of] = true
		}
		return
	case s.shown.Healthy && !s.allowed.mayProtect:
		age = s.promises.UnhealthyAfter
	case due && !s.shown.Healthy:
		e.unhealthy[of] = true
	}
	if by := s.Asked - s.latest(of.since, age+s.promises.ExpirySlack); by > 0 && !s.origins.empty() {
		e.delayed[of] = max(e.delayed[of], by)
	}
}
