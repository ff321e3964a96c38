package checker

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
	"muster/model"
)

// ghost judges whether ephemeral instances disappear after they are deregistered or their client falls silent. During
// faults, a node owes the deregistrations that it must know (see groups.knowledge), and expiries while its group is
// stable.
//
//	beat      deregister [--] acknowledged         nothing sent after it
//	                         |<-Sync->|== no list may show it ==
//
//	beat      beat                                 nothing sent after it
//	              |<-RemovedAfter + ExpirySlack->|== no list may show it ==
func ghost(_ context.Context, in Input) Verdict {
	times := timesOf(in)
	excused := newExcuses(in, "deregistration",
		unreplicatedDeregistration(in, times), lateHeartbeat(times), lateUpdate(), staleConnection(in),
		excuse[undone]{RenewingUpdate, "it is in time when counted from the last update", func(undone) bool {
			return false // it concerns silent instances, and excuses no deregistration
		}})
	audit := newAudit(in, "absence", wallClock(in))
	return audit.addTo(excused.addTo(judgeGhosts(in, times, excused, audit)))
}

func judgeGhosts(in Input, times times, excused *excuses[undone], audit *audit) Verdict {
	verdict := Verdict{Property: NoGhost, Guarantee: fmt.Sprintf(
		"No node lists an ephemeral instance %s after its deregistration was acknowledged, or %s after its client's "+
			"last sign of life. %s The silence timer then restarts.",
		words.Bound(in.Bounds.Sync), words.Bound(in.Bounds.RemovedAfter+in.Bounds.ExpirySlack), whileOwed(in.Bounds))}
	g := groupsOf(in)
	ephemeral := in.record(true)
	observed := ephemeral.Observed()
	actions, ids := ephemeral.ByInstance()
	views, services := byService(observed)
	judged, ghosts := map[instanceID]bool{}, wrongViews{verdict: &verdict, audit: audit}
	for _, id := range ids {
		absent := absencesOf(actions[id], times, g.boundsFor(actions[id]))
		for _, v := range views[id.Service] {
			offs := absent.deregistrations(v)
			if !absent.expired(v, 0) && len(offs) == 0 {
				continue
			}
			start, stable := g.timersStart(v)
			expired := !heardBefore(actions[id], v.Answered) || stable && absent.expired(v, start)
			offs = slices.DeleteFunc(offs, func(off deregistered) bool { return !g.shows(v, off.action, true) })
			if !audit.count(expired || len(offs) > 0) {
				continue
			}
			if _, listed := v.Find(id.Key); !listed {
				if heardBefore(actions[id], v.Answered) {
					judged[id] = true
				}
				continue
			}
			if expired && excused.grants(StaleConnection) && g.keepsCopy(v, actions[id]) {
				excused.count(excusedCase{tolerance: StaleConnection, id: id},
					viewEvidence(v, id, "lists %s: %s", id.Key, absent.why(v, nil)))
				continue
			}
			if expired && excused.grants(RenewingUpdate) && !absent.expired(v, times.lastUpdate(actions[id], v)) {
				excused.count(excusedCase{tolerance: RenewingUpdate, id: id},
					viewEvidence(v, id, "lists %s: %s", id.Key, absent.why(v, nil)))
				if expired = false; len(offs) == 0 {
					continue
				}
			}
			if expired {
				ghosts.add(v, id, "lists %s: %s", id.Key, absent.why(v, nil))
				continue
			}
			wrong := func(off deregistered) undone { return undone{off.action, v, actions[id], views[id.Service]} }
			inexcusable := func(off deregistered) bool { return excused.find(wrong(off)) == "" }
			if i := slices.IndexFunc(offs, inexcusable); i >= 0 {
				ghosts.add(v, id, "lists %s: %s", id.Key, absent.why(v, &offs[i]))
				continue
			}
			first := wrong(offs[0])
			excused.count(first.excusedBy(excused.find(first)),
				viewEvidence(v, id, "lists %s: %s", id.Key, absent.why(v, &offs[0])))
		}
	}
	for _, service := range services {
		for _, v := range views[service] {
			for _, instance := range v.Listed {
				id := instanceID{Service: service, Key: instance.Key()}
				if _, known := actions[id]; !known {
					ghosts.add(v, id, "lists %s: no client of this run ever registered it", id.Key)
				}
			}
		}
	}
	switch why := unobserved(in, observed, times.settled); {
	case ghosts.lists > 0:
		return verdict.violated(CauseLingering,
			"an instance that should be gone appears in %s", words.Counted(ghosts.lists, "list"))
	case why.exists():
		return verdict.undecidedBy(why)
	case len(judged) == 0:
		return verdict.undecided(CauseNothingToJudge,
			"no instance was deregistered or silent long enough to be gone before the run ended at %s",
			words.Seconds(times.end))
	}
	return verdict.holds("%s gone from every list", words.Counted(len(judged), "deregistered or silent instance"))
}

// absences determines when an instance must not be listed.
type absences struct {
	actions []action
	// arrived[i] is the latest possible arrival of a sign of life among actions[:i+1].
	arrived []time.Duration
	offs    []deregistered
	bounds  Bounds
}

// deregistered is an acknowledged deregistration. revived is when the first registration that may follow it was sent.
type deregistered struct {
	action
	revived time.Duration
}

func absencesOf(actions []action, t times, bounds Bounds) absences {
	all := absences{actions: actions, bounds: bounds}
	var last time.Duration
	revives := 0 // index of the first action that may revive the instance; it only grows
	for _, a := range actions {
		if facts.SignOfLife(a) {
			last = max(last, t.arrival(a))
		}
		all.arrived = append(all.arrived, last)
		if a.Call != model.Deregister || !a.Acknowledged() {
			continue
		}
		// A heartbeat does not register: it can only keep a copy alive.
		for revives < len(actions) &&
			(actions[revives].Call != model.Register || actions[revives].Effective() < a.Invoked) {
			revives++
		}
		off := deregistered{a, never}
		if revives < len(actions) {
			off.revived = actions[revives].Invoked
		}
		all.offs = append(all.offs, off)
	}
	return all
}

// expired reports whether the instance must be absent from a view because it is silent or was not yet registered. The
// nodes' timers count from start at the earliest.
func (all absences) expired(v view, start time.Duration) bool {
	if !heardBefore(all.actions, v.Answered) {
		return true
	}
	last := max(all.arrived[facts.Sent(all.actions, v.Answered)-1], start)
	return v.Asked > last+all.bounds.RemovedAfter+all.bounds.ExpirySlack
}

// deregistrations returns the deregistrations that a view must reflect.
func (all absences) deregistrations(v view) (offs []deregistered) {
	first := sort.Search(len(all.offs), func(i int) bool { return all.offs[i].revived > v.Answered })
	for i := first; i < len(all.offs) && all.offs[i].Invoked < v.Asked; i++ {
		if v.Asked > all.offs[i].Returned+all.bounds.Sync {
			offs = append(offs, all.offs[i])
		}
	}
	return offs
}

// why explains why the instance must be absent from a view.
func (all absences) why(v view, off *deregistered) string {
	switch {
	case !heardBefore(all.actions, v.Answered):
		return "no client had registered it yet"
	case off == nil:
		return signText(all.actions, v.Asked)
	}
	return fmt.Sprintf("its deregistration by %s was acknowledged at %s", off.Client, words.Seconds(off.Returned))
}

// heardBefore reports whether a client had sent a sign of life of an instance before a moment.
func heardBefore(actions []action, moment time.Duration) bool {
	return lastSign(actions, moment) != nil
}
