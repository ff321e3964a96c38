package lists

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/words"
)

// Expiry judges whether a silent instance turns unhealthy and is removed, neither early nor late:
//
//	last heartbeat  |<- RemovedAfter ->|<- ExpirySlack ->|
//	removal            too early          in time          too late
func Expiry(_ context.Context, in history.Input) verdict.Verdict {
	b := in.Bounds
	rule := fmt.Sprintf("turns unhealthy %s after its last heartbeat and is removed %s after it. Each",
		words.Bound(b.UnhealthyAfter), words.Bound(b.RemovedAfter))
	if b.UnhealthyAfter == b.RemovedAfter {
		rule = fmt.Sprintf("is removed %s after its last sign of life. This", words.Bound(b.RemovedAfter))
	}
	guarantee := fmt.Sprintf(
		"A silent client's instance %s may happen up to %s late, but never early. %s After that time, the "+
			"deadlines restart, except those that had passed before the fault.",
		rule, words.Bound(b.ExpirySlack), underFaults(b))
	return judgeChecks(in, verdict.Verdict{Property: verdict.Expiry, Guarantee: guarantee}, concludeExpiry)
}

var expiryChecks = listProperty{
	property: verdict.Expiry, site: tolerance.Expiry, judgesHealth: true, unit: "silent instance",
	concerns: func(s situation, _ *reader) bool { return s.intent == silent },
	names:    func(_ situation, found allowed.Mismatch) bool { return found&allowed.Mistimed != 0 },
	why:      mistimedText,
}

func concludeExpiry(t *tally, all *classes, in history.Input, v verdict.Verdict) verdict.Verdict {
	e := all.expiries
	unhealthy, removed := words.Counted(len(e.unhealthy), "silence"), words.Counted(len(e.removed), "silence")
	switch {
	case t.Wrong > 0:
		v = conclude.Violated(v, verdict.CauseMistimed, "instances expired too early in %s and too late in %s",
			words.Counted(t.early, "list"), words.Counted(t.Wrong-t.early, "list"))
	case t.Total > 0 && t.Judged == 0 && len(all.of(verdict.NoLoss).right) > 0:
		v = conclude.Without(conclude.Holds(v, "no live instance expired"),
			conclude.Doubtf(verdict.CauseNothingToJudge,
				"because of the faults, no node had to know a silent instance"))
	case t.Judged == t.Excused:
		v = conclude.Undecided(v, verdict.CauseNothingToJudge,
			"no node had to list or remove a silent instance, so nothing had to expire")
	case len(e.removed) == 0:
		v = conclude.Without(conclude.Holds(v, "no silent instance expired early, or stayed healthy for too long"),
			conclude.Doubtf(verdict.CauseTooShort, "no removal was due, which needs a silence of %s in a stable group",
				words.Bound(in.Bounds.RemovedAfter+in.Bounds.ExpirySlack)))
	case len(e.delayed) > 0 || t.Excused > 0:
		v = conclude.Holds(v, "%s ended in a removal, none early", removed)
	case len(e.unhealthy) == 0:
		v = conclude.Holds(v, "%s ended in a timely removal, none early", removed)
	default:
		v = conclude.Holds(v, "%s turned the instance unhealthy in time, %s ended in a timely removal, none early",
			unhealthy, removed)
	}
	if len(e.delayed) > 0 {
		v.Reason += fmt.Sprintf("; %s of up to %s allowed: faults restarted the deadline",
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
	id    facts.InstanceID
	since time.Duration
}

func (e *expiries) note(s situation, found allowed.Mismatch) {
	if s.intent != silent || found&allowed.Mistimed != 0 {
		return
	}
	if e.removed == nil {
		*e = expiries{map[silence]bool{}, map[silence]bool{}, map[silence]time.Duration{}}
	}
	of, age := silence{s.Instance.ID, s.LastArrival()}, s.Instance.Promises.RemovedAfter
	hides, _ := s.Hidden(s.States)
	switch due := s.IsLate(s.States, s.Instance.Promises.UnhealthyAfter); {
	case s.Entry == nil:
		if due && !hides {
			e.removed[of] = true
		}
		return
	case s.Entry.Healthy && !s.States.MayProtect:
		age = s.Instance.Promises.UnhealthyAfter
	case due && !s.Entry.Healthy:
		e.unhealthy[of] = true
	}
	by := s.List.Asked - s.Groups.Latest(of.since, age+s.Instance.Promises.ExpirySlack)
	if by > 0 && !s.List.Origins.Empty() {
		e.delayed[of] = max(e.delayed[of], by)
	}
}
