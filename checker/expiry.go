package checker

import (
	"cmp"
	"context"
	"fmt"
	"sort"
	"time"

	"muster/model"
)

// expiry judges whether the registry notices clients that fall silent, in time and not too early.
//
//	beat [-] acknowledged                                                    (nothing more is sent)
//	     |<- UnhealthyAfter ->|<- ExpirySlack ->|
//	      must be healthy                        must be unhealthy or gone
//	     |<- RemovedAfter ---------->|<- ExpirySlack ->|
//	      must be listed                                must be gone
//
// If both limits are equal, instances are removed without turning unhealthy, like those tied to a connection.
//
// Periods without connectivity and the recovery after them are not judged, because beats may not reach the responsible
// node. Clock faults are no excuse.
func expiry(_ context.Context, in Input) Verdict {
	atOnce := in.Bounds.UnhealthyAfter == in.Bounds.RemovedAfter
	verdict := Verdict{Property: Expiry, Guarantee: fmt.Sprintf(
		"A silent client's instance turns unhealthy %s and is removed %s after its last beat, "+
			"at most %s later and never earlier.",
		bound(in.Bounds.UnhealthyAfter), bound(in.Bounds.RemovedAfter), bound(in.Bounds.ExpirySlack))}
	if atOnce {
		verdict.Guarantee = fmt.Sprintf(
			"A silent client's instance is removed %s after its last sign of life, at most %s later and never earlier.",
			bound(in.Bounds.RemovedAfter), bound(in.Bounds.ExpirySlack))
	}
	verdict.Guarantee += " It may go sooner if all nodes died that can have known of it."
	e := newExpiries(in)
	early, wrong := 0, wrongViews{verdict: &verdict}
	unhealthy, removed := map[silence]bool{}, map[silence]bool{}
	for _, id := range e.ids {
		for _, v := range e.views[id.service] {
			why := e.early(id, v)
			if why != "" {
				early++
			} else {
				var s silence
				var gone bool
				s, gone, why = e.late(id, v)
				switch {
				case why != "" || s == silence{}:
				case gone:
					removed[s] = true
				default:
					unhealthy[s] = true
				}
			}
			if why != "" {
				wrong.add(v, id, "%s %s", listsAs(id.key, look(v, id.key)), why)
			}
		}
	}
	switch {
	case wrong.lists > 0:
		return verdict.violated("%s too early, %s too late", counted(early, "list"), counted(wrong.lists-early, "list"))
	case len(unhealthy)+len(removed) == 0:
		return verdict.undecided(
			"no client was silent for over %s while nodes could reach each other: there was nothing to expire",
			in.Bounds.UnhealthyAfter+in.Bounds.ExpirySlack)
	case len(removed) == 0:
		return verdict.undecided(
			"%s unhealthy in time, but nothing was seen of any later than %s after the last beat, "+
				"when the instance must be gone",
			counted(len(unhealthy), "silence"), in.Bounds.RemovedAfter+in.Bounds.ExpirySlack)
	case len(unhealthy) == 0 && !atOnce:
		return verdict.undecided(
			"%s ended by removal in time, but none was seen before, when the instance must have turned unhealthy",
			counted(len(removed), "silence"))
	}
	if atOnce {
		return verdict.holds("%s ended by removal in time, none early", counted(len(removed), "silence"))
	}
	return verdict.holds("%s unhealthy in time, %s ended by removal in time, none early",
		counted(len(unhealthy), "silence"), counted(len(removed), "silence"))
}

// clockTolerance lets a node's clock run fast by one part in this many before an expiry counts as early.
const clockTolerance = 50

// soonest returns the least true time in which a node's clock may measure limit.
func soonest(limit time.Duration) time.Duration { return limit - limit/clockTolerance }

// expiries holds the beating and silent periods of ephemeral instances, and the observers' views.
type expiries struct {
	bounds   Bounds
	times    times
	nodes    []string
	ids      []instanceID
	views    map[model.Service][]view
	lives    map[instanceID][]life
	silences map[instanceID][]silence
}

// life is a period in which an instance was certainly beating.
type life struct {
	// From since on, the instance must be healthy until healthyUntil and listed until listedUntil.
	since, healthyUntil, listedUntil time.Duration
	// lastBeat is its last sign of life.
	lastBeat action
}

// silence is a period in which nothing was sent for an instance.
type silence struct {
	id instanceID
	// answered is when the last sign of life was acknowledged. arrived is the latest time at which any can have
	// arrived.
	answered, arrived time.Duration
	// until is when the next sign of life, or a deregistration, was sent.
	until time.Duration
}

func newExpiries(in Input) expiries {
	ephemeral := in.record(true)
	e := expiries{
		nodes:  in.History.Header.Nodes,
		bounds: in.Bounds, times: timesOf(in), lives: map[instanceID][]life{}, silences: map[instanceID][]silence{},
	}
	e.views, _ = byService(ephemeral.observed())
	actions, ids := ephemeral.byInstance()
	for _, id := range ids {
		if disabled(actions[id]) {
			continue
		}
		e.ids = append(e.ids, id)
		e.lives[id] = livesOf(actions[id], e.times, in.Bounds)
		e.silences[id] = silencesOf(actions[id], e.times, in.Bounds)
	}
	return e
}

// livesOf merges acknowledged signs of life that are close enough together. A deregistration ends a life.
func livesOf(actions []action, t times, bounds Bounds) []life {
	healthy := soonest(bounds.UnhealthyAfter)
	listed := soonest(bounds.RemovedAfter)
	var lives []life
	var dead time.Duration // a deregistration may take effect until then
	for _, a := range actions {
		if a.call == model.Deregister {
			dead = max(dead, lateUntil(a, t))
			for i := len(lives) - 1; i >= 0 && lives[i].listedUntil > a.invoked; i-- {
				lives[i].healthyUntil, lives[i].listedUntil = min(lives[i].healthyUntil, a.invoked), a.invoked
			}
			continue
		}
		if !signOfLife(a) || !a.acknowledged() || a.invoked < dead {
			continue
		}
		if n := len(lives); n > 0 && a.returned < lives[n-1].healthyUntil {
			lives[n-1].healthyUntil, lives[n-1].listedUntil = a.invoked+healthy, a.invoked+listed
			lives[n-1].lastBeat = a
		} else {
			lives = append(lives, life{a.returned + bounds.Sync, a.invoked + healthy, a.invoked + listed, a})
		}
	}
	return lives
}

// silencesOf returns the gaps between signs of life, acknowledged or not, that are long enough for an expiry.
func silencesOf(actions []action, t times, bounds Bounds) []silence {
	var all []silence
	var open *silence
	closed := func(at time.Duration) {
		if open != nil && at-open.arrived > soonest(bounds.UnhealthyAfter) {
			open.until = at
			all = append(all, *open)
		}
	}
	var answered, arrived time.Duration
	for _, a := range actions {
		switch {
		case a.call == model.Deregister:
			closed(a.invoked)
			open = nil
		case signOfLife(a):
			closed(a.invoked)
			arrived = max(arrived, t.arrival(a))
			if a.acknowledged() {
				answered = max(answered, a.returned)
			}
			open = nil
			if answered > 0 { // an instance that was never acknowledged may never have been there
				open = &silence{id: a.id, answered: answered, arrived: arrived}
			}
		}
	}
	closed(t.end)
	return all
}

// early returns why it is too early for a view to show an instance as unhealthy or absent, or "".
func (e expiries) early(id instanceID, v view) string {
	instance, listed := v.find(id.key)
	if listed && instance.Healthy || !e.times.connected(v.asked, v.answered) {
		return ""
	}
	for _, l := range e.lives[id] {
		since := max(l.since, e.times.connectedSince(v.asked))
		limit := l.listedUntil
		if listed {
			limit = l.healthyUntil
		}
		if v.asked >= since && v.answered <= limit && !e.forgotten(l.lastBeat, v) {
			if l.lastBeat.invoked > v.asked {
				return fmt.Sprintf("at %s, though its beats were acknowledged from %s to %s",
					seconds(v.answered), seconds(l.since-e.bounds.Sync), seconds(l.lastBeat.returned))
			}
			return fmt.Sprintf("at %s, though it was heard of so lately that this must not be before %s",
				seconds(v.answered), seconds(limit))
		}
	}
	return ""
}

// late checks a view that is past an expiry deadline. It returns the silence that the view falls in, whether the
// instance is or must be gone, and why the view is wrong. The silence is zero if no deadline applies.
func (e expiries) late(id instanceID, v view) (s silence, gone bool, why string) {
	if !e.times.connected(v.asked, v.answered) {
		return silence{}, false, ""
	}
	instance, listed := v.find(id.key)
	for _, s := range e.silences[id] {
		if v.answered >= s.until || v.asked <= s.arrived {
			continue
		}
		// The responsible node may have restarted its timer after a fault.
		since := max(s.arrived, e.times.connectedSince(v.asked))
		removed := since + e.bounds.RemovedAfter + e.bounds.ExpirySlack
		unhealthy := since + e.bounds.UnhealthyAfter + e.bounds.ExpirySlack
		switch {
		case v.asked > removed && listed:
			return s, true, fmt.Sprintf("at %s, though it was last heard of at %s and must be gone by %s",
				seconds(v.answered), seconds(s.answered), seconds(removed))
		case v.asked > removed:
			return s, true, ""
		case v.asked > unhealthy && listed && instance.Healthy && e.unprotected(id, v):
			return s, false, fmt.Sprintf("at %s, though it was last heard of at %s and must be unhealthy by %s",
				seconds(v.answered), seconds(s.answered), seconds(unhealthy))
		case v.asked > unhealthy && !(listed && instance.Healthy):
			return s, !listed, ""
		}
	}
	return silence{}, false, ""
}

// unprotected reports whether a view shows true health. Nacos's protect threshold lists all instances as healthy when
// too few are; at 0 it does so when none is. So another instance of the service must certainly be beating.
func (e expiries) unprotected(id instanceID, v view) bool {
	for _, instance := range v.listed {
		other := instanceID{id.service, instance.Key()}
		if other == id || !instance.Healthy {
			continue
		}
		for _, l := range e.lives[other] {
			if v.asked >= max(l.since, e.times.connectedSince(v.asked)) && v.answered <= l.healthyUntil {
				return true
			}
		}
	}
	return false
}

// expiryTime is the time from the last answered beat until a node was seen to list an instance as unhealthy, and to
// drop it. 0 means not observed.
type expiryTime struct {
	silence   silence
	node      string
	unhealthy time.Duration
	removed   time.Duration
}

// measured returns the expiry times of all silences that no cut or crash disturbed.
func (e expiries) measured() []expiryTime {
	var all []expiryTime
	for _, id := range e.ids {
		ofNode, seenNodes := byNode(e.views[id.service])
		for _, s := range e.silences[id] {
			if !e.times.connected(s.answered, s.until) {
				continue
			}
			for _, node := range seenNodes {
				measured := expiryTime{silence: s, node: node}
				seen := false
				views := ofNode[node]
				first := sort.Search(len(views), func(i int) bool { return views[i].asked >= s.arrived })
				for _, v := range views[first:] {
					if v.answered >= s.until {
						break
					}
					instance, listed := v.find(id.key)
					since := v.answered - s.answered
					seen = seen || listed
					switch {
					case !listed && seen:
						measured.removed = cmp.Or(measured.removed, since)
					case listed && !instance.Healthy:
						measured.unhealthy = cmp.Or(measured.unhealthy, since)
					}
				}
				if measured.unhealthy > 0 || measured.removed > 0 {
					all = append(all, measured)
				}
			}
		}
	}
	return all
}

// forgotten reports whether all nodes that knew of a sign of life may have died before a view.
func (e expiries) forgotten(sign action, v view) bool {
	return e.times.diedBeforeSpread(sign, e.bounds) || e.times.allDied(e.nodes, sign.invoked, v.asked)
}
