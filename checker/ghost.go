package checker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"
	"time"

	"muster/model"
)

// ghost judges whether ephemeral instances disappear after they are deregistered or their client falls silent. Views
// taken during faults and the recovery after them are ignored.
//
//	beat      deregister [--] acknowledged         nothing sent after it
//	                         |<-Sync->|== no list may show it ==
//
//	beat      beat                                 nothing sent after it
//	              |<-RemovedAfter + ExpirySlack->|== no list may show it ==
func ghost(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: NoGhost, Guarantee: fmt.Sprintf(
		"No node lists an ephemeral instance %s after its deregistration was acknowledged, "+
			"or %s after its client's last sign of life, "+
			"except while a fault is in force and %s after it. "+
			"A deregistration may die with a node before it has spread, or be undone by a request that was held up.",
		bound(in.Bounds.Sync), bound(in.Bounds.RemovedAfter+in.Bounds.ExpirySlack), bound(in.Bounds.Converge))}
	times := timesOf(in)
	ephemeral := in.record(true)
	observed := ephemeral.observed()
	if why := unobserved(in, observed, times.settled); why != "" {
		return verdict.undecided("%s", why)
	}
	actions, ids := ephemeral.byInstance()
	views, services := byService(observed)
	judged, ghosts := map[instanceID]bool{}, wrongViews{verdict: &verdict}
	for _, id := range ids {
		absent := absencesOf(actions[id], times, in.Bounds)
		for _, v := range views[id.service] {
			if !times.calm(v) {
				continue
			}
			gone, off := absent.gone(v)
			if !gone {
				continue
			}
			instance, listed := v.find(id.key)
			if listed && off != nil && in.Run.Profile == "nacos1" && absent.updatedLate(instance, v) {
				continue
			}
			if listed || heardBefore(actions[id], v.answered) {
				judged[id] = true
			}
			if listed {
				ghosts.add(v, id, "lists %s: %s", id.key, absent.why(v, off))
			}
		}
	}
	for _, service := range services {
		for _, v := range views[service] {
			for _, instance := range v.listed {
				id := instanceID{service, instance.Key()}
				if _, known := actions[id]; !known && times.calm(v) {
					judged[id] = true
					ghosts.add(v, id, "lists %s: no client of this run ever registered it", id.key)
				}
			}
		}
	}
	switch {
	case ghosts.lists > 0:
		return verdict.violated("an instance that should be gone is in %s", counted(ghosts.lists, "list"))
	case len(judged) == 0:
		return verdict.undecided(
			"no instance was deregistered or silent for long enough to be gone before the end at %s",
			seconds(times.end))
	}
	return verdict.holds("%s gone from every list", counted(len(judged), "deregistered or silent instance"))
}

// absences determines when an instance must not be listed.
type absences struct {
	actions []action
	// arrived[i] is the latest possible arrival of a sign of life among actions[:i+1].
	arrived []time.Duration
	offs    []deregistered
	times   times
	bounds  Bounds
}

// deregistered is an acknowledged deregistration. revived is when the first registration that may follow it was sent.
type deregistered struct {
	action
	revived time.Duration
}

func absencesOf(actions []action, t times, bounds Bounds) absences {
	all := absences{actions: actions, times: t, bounds: bounds}
	var last time.Duration
	revives := 0 // index of the first action that may revive the instance; it only grows
	for i, a := range actions {
		if signOfLife(a) {
			last = max(last, t.arrival(a))
			if !a.acknowledged() {
				last = max(last, t.healed)
			}
		}
		all.arrived = append(all.arrived, last)
		if a.call != model.Deregister || !a.acknowledged() || t.diedBeforeSpread(a, bounds) ||
			t.overtook(a, actions[:i]) {
			continue
		}
		// A beat does not register: it can only keep a copy alive, see overtook.
		for revives < len(actions) &&
			(actions[revives].call != model.Register || actions[revives].effective() < a.invoked) {
			revives++
		}
		off := deregistered{a, never}
		if revives < len(actions) {
			off.revived = actions[revives].invoked
		}
		all.offs = append(all.offs, off)
	}
	return all
}

// gone reports whether the instance must be absent from a view. If a deregistration is the reason, it returns that too.
func (all absences) gone(v view) (gone bool, off *deregistered) {
	if !heardBefore(all.actions, v.answered) {
		return true, nil
	}
	// The end of a fault may have revived a stale copy, which has to expire again.
	last := max(all.arrived[sent(all.actions, v.answered)-1], all.times.connectedSince(v.asked))
	if v.asked > last+all.bounds.RemovedAfter+all.bounds.ExpirySlack {
		return true, nil
	}
	first := sort.Search(len(all.offs), func(i int) bool { return all.offs[i].revived > v.answered })
	for i := first; i < len(all.offs) && all.offs[i].invoked < v.asked; i++ {
		if v.asked > all.offs[i].returned+all.bounds.Sync {
			return true, &all.offs[i]
		}
	}
	return false, nil
}

// updatedLate reports whether a listed instance is what an unanswered update wrote. That update may have arrived after
// the deregistration, and in Nacos 1.x an update registers.
func (all absences) updatedLate(listed model.Instance, v view) bool {
	return slices.ContainsFunc(all.actions[:sent(all.actions, v.answered)], func(a action) bool {
		return a.call == model.Update && !a.acknowledged() &&
			a.instance.Weight == listed.Weight && maps.Equal(a.instance.Metadata, listed.Metadata)
	})
}

// why explains why the instance must be absent from a view.
func (all absences) why(v view, off *deregistered) string {
	switch {
	case !heardBefore(all.actions, v.answered):
		return "nobody had registered it yet"
	case off == nil:
		return signText(all.actions, v.asked)
	}
	return fmt.Sprintf("its deregistration by %s was acknowledged at %s", off.client, seconds(off.returned))
}

// heardBefore reports whether a client had sent a sign of life of an instance before a moment.
func heardBefore(actions []action, moment time.Duration) bool {
	return lastSign(actions, moment) != nil
}
