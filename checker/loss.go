package checker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
	"muster/internal/story/claim"
	"muster/model"
)

// loss judges whether every node lists each live ephemeral instance as healthy. An instance is live if its registration
// was acknowledged, no deregistration was sent since, and its client still sends heartbeats. During faults, a node must
// list the live instances that it owes; see presence.
//
//	register [--] acknowledged                                deregister [---
//	                beat      beat      beat      beat      beat
//	              |<-Sync->|== every list must show it, healthy ==|
func loss(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: NoLoss, Guarantee: "Every node lists an acknowledged ephemeral instance as healthy " +
		"while its client sends heartbeats, and a restarted node does so from its first answer. " +
		whileOwed(in.Bounds)}
	times, presence, audit := timesOf(in), in.presence(), newAudit(in, "listed instance", wallClock(in))
	ephemeral := in.record(true)
	observed := ephemeral.Observed()
	views, _ := byService(observed)
	silent := facts.Silences(in.History, times.end)
	actions, ids := ephemeral.ByInstance()
	judged, afterLapse, lost := 0, 0, wrongViews{verdict: &verdict, audit: audit}
	excused := newExcuses(in, "instance", lostInstance(in)...)
	for _, id := range ids {
		due := reaching(listedFor(actions[id], silent, times, in.Bounds))
		before, bounds := audit.Judged, presence.boundsFor(actions[id])
		lapsed := periodsOf(lapses(actions[id], bounds), 0)
		for _, v := range views[id.Service] {
			if !facts.Within(due, v.Asked, v.Answered) {
				continue
			}
			if lapsed.touch(v.Asked, v.Answered) {
				if instance, listed := v.Find(id.Key); (!listed || !instance.Healthy) && presence.owes(v, id) {
					afterLapse++
				}
				continue
			}
			if !audit.count(presence.owes(v, id)) {
				continue
			}
			if tolerance := excused.find(mistimed{id: id, list: v}); tolerance != "" {
				excused.count(excusedCase{tolerance: tolerance, id: id},
					viewEvidence(v, id, "does not list %s", id.Key))
			} else if instance, listed := v.Find(id.Key); !listed || !instance.Healthy {
				lost.add(v, id, "%s, although its client is alive: %s",
					listsAs(id.Key, look(v, id.Key)), signText(actions[id], v.Asked))
			}
		}
		if audit.Judged > before {
			judged++
		}
	}
	switch why := unobserved(in, observed, times.settled); {
	case lost.lists > 0:
		verdict = verdict.violated(CauseMissing, "a live instance is missing or unhealthy in %s of %d",
			words.Counted(lost.lists, "list"), audit.Judged)
	case why.exists():
		verdict = verdict.undecidedBy(why)
	case judged == 0:
		verdict = verdict.undecided(CauseNothingToJudge,
			"no live instance stayed registered long enough for a node to owe it")
	default:
		verdict = verdict.holds("%s found healthy in all %s",
			words.Counted(judged, "live instance"), words.Counted(audit.Judged, "list"))
	}
	if afterLapse > 0 {
		verdict.Reason += "; not judged: " + words.Counted(afterLapse, "list") +
			" lacked an instance after a lapse of its heartbeats"
	}
	return audit.addTo(excused.addTo(verdict))
}

// lostInstance returns the rules of the tolerances that explain the loss of a particular instance.
func lostInstance(in Input) []excuse[mistimed] {
	return append(replacedClient(in), pausedLeader(in)...)
}

// listedFor returns the periods in which every node must list an instance, ignoring faults. Each begins Bounds.Sync
// after a registration was acknowledged.
func listedFor(actions []action, silent map[string][]span, t times, bounds Bounds) []span {
	if disabled(actions) {
		return nil
	}
	return registeredFor(actions, silent, t, bounds)
}

// registeredFor is like listedFor, but also covers an instance that is disabled.
func registeredFor(actions []action, silent map[string][]span, t times, bounds Bounds) []span {
	var offs []action
	var latest []off
	for _, a := range actions {
		if a.Call != model.Deregister {
			continue
		}
		so := off{}
		if len(latest) > 0 {
			so = latest[len(latest)-1]
		}
		if a.Acknowledged() {
			so.returned = max(so.returned, a.Returned)
		} else {
			so.late = max(so.late, lateUntil(a, t))
		}
		offs, latest = append(offs, a), append(latest, so)
	}
	var due []span
	for _, registered := range actions {
		if registered.Call != model.Register || !registered.Acknowledged() {
			continue
		}
		from, to := registered.Returned+bounds.Sync, t.end
		before := facts.Sent(offs, registered.Returned)
		if before < len(offs) {
			to = min(to, offs[before].Invoked)
		}
		if before > 0 {
			// A client's next request may have the same time as its last answer.
			if returned := latest[before-1].returned; returned > registered.Invoked ||
				returned == registered.Invoked && offs[before-1].Client != registered.Client {
				to = 0 // concurrent: either may have come last
			}
			from = max(from, latest[before-1].late+bounds.Sync)
		}
		stretch := span{From: from, To: to}
		for _, s := range silent[registered.Client] {
			if s.To < registered.Invoked {
				continue
			}
			if s.From < stretch.To {
				due = append(due, span{From: stretch.From, To: s.From})
				// After a silence the instance must be listed again once a sign of life is acknowledged.
				stretch.From = max(stretch.From, heardAgain(actions, s.To)+bounds.Sync)
			}
		}
		due = append(due, stretch)
	}
	return slices.DeleteFunc(due, func(s span) bool { return s.To <= s.From })
}

// off summarizes an instance's deregistrations so far: when the last acknowledged one returned, and until when an
// unacknowledged one may take effect.
type off struct{ returned, late time.Duration }

// lateUntil returns the latest time at which an ephemeral write can take effect. If its outcome is unknown, a fault may
// have delayed it until recovery, or until TCP's next retransmission. Half of the recovery then remains for the client
// to notice.
func lateUntil(a action, t times) time.Duration {
	if a.Acknowledged() {
		return a.Returned
	}
	return max(t.heldUntil(a)+t.converge, t.retransmitted(a)+t.converge/2)
}

// heardAgain returns when the registry first answered a sign of life of an instance after a moment; never if it did
// not.
func heardAgain(actions []action, after time.Duration) time.Duration {
	first := never
	for _, a := range actions[facts.Sent(actions, after-1):] {
		if a.Invoked >= first {
			break
		}
		if facts.SignOfLife(a) && a.Acknowledged() {
			first = min(first, a.Returned)
		}
	}
	if first == never {
		return never / 2 // so that adding a bound does not overflow
	}
	return first
}

// disabled reports whether any write disabled the instance, or registered it as unhealthy. AsWritten judges such
// instances.
func disabled(actions []action) bool {
	return slices.ContainsFunc(actions, func(a action) bool {
		return a.Call == model.Update && !a.Instance.Enabled ||
			a.Call == model.Register && !(a.Instance.Enabled && a.Instance.Healthy)
	})
}

// signText describes the last sign of life of an instance before a moment.
func signText(actions []action, before time.Duration) string {
	sign := lastSign(actions, before)
	if sign == nil {
		return "no sign of life"
	}
	return fmt.Sprintf("%s's last %s, at %s, was %s",
		sign.Client, claim.Nouns[sign.Call], words.Seconds(sign.Invoked), outcomeOf(*sign))
}
