package checker

import (
	"context"
	"fmt"
	"slices"
	"time"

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
	observed := ephemeral.observed()
	views, _ := byService(observed)
	silent := silences(in.History, times.end)
	actions, ids := ephemeral.byInstance()
	judged, lost := 0, wrongViews{verdict: &verdict, audit: audit}
	for _, id := range ids {
		due := reaching(listedFor(actions[id], silent, times, in.Bounds))
		before := audit.Judged
		for _, v := range views[id.service] {
			if !within(due, v.asked, v.answered) || !alive(actions[id], v.answered, in.Bounds) ||
				!audit.count(presence.owes(v, id)) {
				continue
			}
			if instance, listed := v.find(id.key); !listed || !instance.Healthy {
				lost.add(v, id, "%s, although its client is alive: %s",
					listsAs(id.key, look(v, id.key)), signText(actions[id], v.asked))
			}
		}
		if audit.Judged > before {
			judged++
		}
	}
	switch why := unobserved(in, observed, times.settled); {
	case lost.lists > 0:
		verdict = verdict.violated(CauseMissing, "a live instance is missing or unhealthy in %s of %d",
			counted(lost.lists, "list"), audit.Judged)
	case why.exists():
		verdict = verdict.undecidedBy(why)
	case judged == 0:
		verdict = verdict.undecided(CauseNothingToJudge,
			"no live instance stayed registered long enough for a node to owe it")
	default:
		verdict = verdict.holds("%s found healthy in all %s",
			counted(judged, "live instance"), counted(audit.Judged, "list"))
	}
	return audit.addTo(verdict)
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
		if a.call != model.Deregister {
			continue
		}
		so := off{}
		if len(latest) > 0 {
			so = latest[len(latest)-1]
		}
		if a.acknowledged() {
			so.returned = max(so.returned, a.returned)
		} else {
			so.late = max(so.late, lateUntil(a, t))
		}
		offs, latest = append(offs, a), append(latest, so)
	}
	var due []span
	for _, registered := range actions {
		if registered.call != model.Register || !registered.acknowledged() {
			continue
		}
		from, to := registered.returned+bounds.Sync, t.end
		before := sent(offs, registered.returned)
		if before < len(offs) {
			to = min(to, offs[before].invoked)
		}
		if before > 0 {
			// A client's next request may have the same time as its last answer.
			if returned := latest[before-1].returned; returned > registered.invoked ||
				returned == registered.invoked && offs[before-1].client != registered.client {
				to = 0 // concurrent: either may have come last
			}
			from = max(from, latest[before-1].late+bounds.Sync)
		}
		stretch := span{from, to}
		for _, s := range silent[registered.client] {
			if s.to < registered.invoked {
				continue
			}
			if s.from < stretch.to {
				due = append(due, span{stretch.from, s.from})
				// After a silence the instance must be listed again once a sign of life is acknowledged.
				stretch.from = max(stretch.from, heardAgain(actions, s.to)+bounds.Sync)
			}
		}
		due = append(due, stretch)
	}
	return slices.DeleteFunc(due, func(s span) bool { return s.to <= s.from })
}

// off summarizes an instance's deregistrations so far: when the last acknowledged one returned, and until when an
// unacknowledged one may take effect.
type off struct{ returned, late time.Duration }

// lateUntil returns the latest time at which an ephemeral write can take effect. If its outcome is unknown, a fault may
// have delayed it until recovery, or until TCP's next retransmission. Half of the recovery then remains for the client
// to notice.
func lateUntil(a action, t times) time.Duration {
	if a.acknowledged() {
		return a.returned
	}
	return max(t.heldUntil(a)+t.converge, t.retransmitted(a)+t.converge/2)
}

// heardAgain returns when the registry first answered a sign of life of an instance after a moment; never if it did
// not.
func heardAgain(actions []action, after time.Duration) time.Duration {
	first := never
	for _, a := range actions[sent(actions, after-1):] {
		if a.invoked >= first {
			break
		}
		if signOfLife(a) && a.acknowledged() {
			first = min(first, a.returned)
		}
	}
	if first == never {
		return never / 2 // so that adding a bound does not overflow
	}
	return first
}

// signOfLife reports whether an action shows the registry that the instance is alive: a registration or a heartbeat.
func signOfLife(a action) bool { return a.call == model.Register || a.call == model.Heartbeat }

// alive reports whether a sign of life was sent within Bounds.UnhealthyAfter before at.
func alive(actions []action, at time.Duration, bounds Bounds) bool {
	sign := lastSign(actions, at)
	return sign != nil && sign.invoked+bounds.UnhealthyAfter > at
}

// disabled reports whether any write disabled the instance, or registered it as unhealthy. AsWritten judges such
// instances.
func disabled(actions []action) bool {
	return slices.ContainsFunc(actions, func(a action) bool {
		return a.call == model.Update && !a.instance.Enabled ||
			a.call == model.Register && !(a.instance.Enabled && a.instance.Healthy)
	})
}

// signText describes the last sign of life of an instance before a moment.
func signText(actions []action, before time.Duration) string {
	sign := lastSign(actions, before)
	if sign == nil {
		return "no sign of life"
	}
	return fmt.Sprintf("%s's last %s, at %s, was %s",
		sign.client, nouns[sign.call], seconds(sign.invoked), outcomeOf(*sign))
}
