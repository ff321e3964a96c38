package checker

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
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
// If both limits are equal, instances are removed without turning unhealthy, like instances tied to a connection.
//
// An instance expires early if a node that owes it does not list it as healthy; see presence. It expires late only in a
// stable group, whose timers restart at each change. The verdict counts the delays that this excuses.
func expiry(_ context.Context, in Input) Verdict {
	e := newExpiries(in)
	excused := newExcuses(in, "instance", append([]excuse[mistimed]{
		e.unreplicatedSigns(), e.memoryOnly(), e.protectThreshold(), e.renewingUpdate(), silentConnection(in),
	}, lostInstance(in)...)...)
	audit, overdue := newAudit(in, "deadline"), overdue{}
	verdict := judgeExpiry(in, e, excused, audit, overdue)
	return audit.addTo(excused.addTo(overdue.addTo(verdict)))
}

func judgeExpiry(in Input, e expiries, excused *excuses[mistimed], audit *audit, overdue overdue) Verdict {
	atOnce := in.Bounds.UnhealthyAfter == in.Bounds.RemovedAfter
	verdict := Verdict{Property: Expiry, Guarantee: fmt.Sprintf(
		"A silent client's instance turns unhealthy %s after its last heartbeat and is removed %s after it. Each may "+
			"happen up to %s late, but never early.",
		words.Bound(in.Bounds.UnhealthyAfter), words.Bound(in.Bounds.RemovedAfter), words.Bound(in.Bounds.ExpirySlack))}
	if atOnce {
		verdict.Guarantee = fmt.Sprintf(
			"A silent client's instance is removed %s after its last sign of life. This may happen up to %s late, "+
				"but never early.",
			words.Bound(in.Bounds.RemovedAfter), words.Bound(in.Bounds.ExpirySlack))
	}
	verdict.Guarantee += " " + whileOwed(in.Bounds) + " The deadlines then restart."
	early, wrong := 0, wrongViews{verdict: &verdict, audit: audit}
	unhealthy, removed := map[silence]bool{}, map[silence]bool{}
	direct := false // an instance was removed whose own bounds leave no time in which it must be listed as unhealthy
	for _, id := range e.ids {
		for _, v := range e.views[id.Service] {
			m := e.early(id, v)
			if m.why == "" {
				plain, _, lateBy := e.late(id, v, 0)
				var s silence
				var gone bool
				if start, stable := e.timersStart(v); stable && plain != (silence{}) {
					s, gone, m.why = e.lateText(id, v, start)
				}
				if m.stillHealthy = !gone; plain != (silence{}) {
					audit.count(s != silence{})
				}
				if lateBy > 0 && m.why == "" {
					overdue[plain] = max(overdue[plain], lateBy)
				}
				switch {
				case m.why != "" || s == silence{}:
				case gone:
					b := e.boundsFor(e.actions[id])
					removed[s] = true
					direct = direct || b != e.bounds && b.RemovedAfter <= b.UnhealthyAfter+b.ExpirySlack
				default:
					unhealthy[s] = true
				}
			}
			if m.why == "" {
				continue
			}
			what := listsAs(id.Key, look(v, id.Key)) + " " + m.why
			if tolerance := excused.find(m); tolerance != "" {
				excused.count(excusedCase{tolerance: tolerance, id: id}, viewEvidence(v, id, "%s", what))
				continue
			}
			before := wrong.lists
			if wrong.add(v, id, "%s", what); m.early && wrong.lists > before {
				early++
			}
		}
	}
	switch {
	case wrong.lists > 0:
		return verdict.violated(CauseMistimed, "instances expired too early in %s and too late in "+
			"%s", words.Counted(early, "list"), words.Counted(wrong.lists-early, "list"))
	case len(unhealthy)+len(removed) == 0 && len(excused.counts) > 0:
		return verdict.undecided(CauseNothingToJudge, "no instance was seen to expire in time")
	case len(unhealthy)+len(removed) == 0:
		return verdict.undecided(CauseNothingToJudge,
			"no client was silent for more than %s while nodes could reach each other, so nothing had to expire",
			in.Bounds.UnhealthyAfter+in.Bounds.ExpirySlack)
	case len(removed) == 0:
		return verdict.undecided(CauseUnobserved,
			"%s turned the instance unhealthy in time, but none was observed past %s after the last heartbeat, when "+
				"the instance must be gone",
			words.Counted(len(unhealthy), "silence"), in.Bounds.RemovedAfter+in.Bounds.ExpirySlack)
	case len(unhealthy) == 0 && !atOnce && !direct:
		return verdict.undecided(CauseUnobserved,
			"%s ended in a timely removal, but none was observed earlier, when the instance must be unhealthy",
			words.Counted(len(removed), "silence"))
	}
	if len(overdue) > 0 {
		return verdict.holds("%s ended in a removal, none early", words.Counted(len(removed), "silence"))
	}
	if atOnce || len(unhealthy) == 0 {
		return verdict.holds("%s ended in a timely removal, none early", words.Counted(len(removed), "silence"))
	}
	return verdict.holds("%s turned the instance unhealthy in time, %s ended in a timely removal, none early",
		words.Counted(len(unhealthy), "silence"), words.Counted(len(removed), "silence"))
}

// overdue holds, for each silence, by how much a list that faults excuse was past the instance's deadline.
type overdue map[silence]time.Duration

// addTo adds the count to a concluded verdict's reason.
func (o overdue) addTo(v Verdict) Verdict {
	if len(o) > 0 {
		v.Reason += fmt.Sprintf("; %s of up to %s excused: faults restarted the deadline",
			words.Counted(len(o), "delay"), words.Tenths(slices.Max(slices.Collect(maps.Values(o)))))
	}
	return v
}

// clockTolerance lets a node's clock run fast by one part in this many before an expiry counts as early.
const clockTolerance = 50

// soonest returns the least true time in which a node's clock may measure limit.
func soonest(limit time.Duration) time.Duration { return limit - limit/clockTolerance }

// expiries holds the live and silent periods of ephemeral instances, and the observers' views.
type expiries struct {
	*presence
	times    times
	ids      []instanceID
	views    map[model.Service][]view
	lives    map[instanceID][]life
	silences map[instanceID][]silence
	// windows holds the windows over each instance's lives and silences.
	windows map[instanceID]expiryWindows
}

type expiryWindows struct{ lives, silences window }

// life is a period in which an instance's heartbeats were certainly arriving.
type life struct {
	// From since on, the instance must be healthy until healthyUntil and listed until listedUntil.
	since, healthyUntil, listedUntil time.Duration
	// lastBeat is its last sign of life: a heartbeat or a registration.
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
		presence: in.presence(), times: timesOf(in), lives: map[instanceID][]life{},
		silences: map[instanceID][]silence{}, windows: map[instanceID]expiryWindows{},
	}
	e.views, _ = byService(ephemeral.Observed())
	actions, ids := ephemeral.ByInstance()
	for _, id := range ids {
		if disabled(actions[id]) {
			continue
		}
		e.ids = append(e.ids, id)
		e.lives[id] = livesOf(actions[id], e.times, e.boundsFor(actions[id]))
		e.silences[id] = silencesOf(actions[id], e.times, e.boundsFor(actions[id]))
		e.windows[id] = expiryWindows{
			windowOver(e.lives[id], func(l life) span {
				return span{From: l.since, To: max(l.healthyUntil, l.listedUntil)}
			}),
			windowOver(e.silences[id], func(s silence) span { return span{From: s.arrived, To: s.until} }),
		}
	}
	return e
}

// livesNear returns the lives of an instance that may cover a view.
func (e expiries) livesNear(id instanceID, v view) []life {
	return near(e.lives[id], e.windows[id].lives, v.During())
}

// livesOf merges acknowledged signs of life that are close enough together. A deregistration ends a life.
func livesOf(actions []action, t times, bounds Bounds) []life {
	healthy := soonest(bounds.UnhealthyAfter)
	listed := soonest(bounds.RemovedAfter)
	var lives []life
	var dead time.Duration // a deregistration may take effect until then
	for _, a := range actions {
		if a.Call == model.Deregister {
			dead = max(dead, lateUntil(a, t))
			for i := len(lives) - 1; i >= 0 && lives[i].listedUntil > a.Invoked; i-- {
				lives[i].healthyUntil, lives[i].listedUntil = min(lives[i].healthyUntil, a.Invoked), a.Invoked
			}
			continue
		}
		if !facts.SignOfLife(a) || !a.Acknowledged() || a.Invoked < dead {
			continue
		}
		if n := len(lives); n > 0 && a.Returned < lives[n-1].healthyUntil {
			lives[n-1].healthyUntil, lives[n-1].listedUntil = a.Invoked+healthy, a.Invoked+listed
			lives[n-1].lastBeat = a
		} else {
			lives = append(lives, life{a.Returned + bounds.Sync, a.Invoked + healthy, a.Invoked + listed, a})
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
		case a.Call == model.Deregister:
			closed(a.Invoked)
			open = nil
		case facts.SignOfLife(a):
			closed(a.Invoked)
			arrived = max(arrived, t.arrival(a))
			if a.Acknowledged() {
				answered = max(answered, a.Returned)
			}
			open = nil
			if answered > 0 { // an instance that was never acknowledged may never have been there
				open = &silence{id: a.ID, answered: answered, arrived: arrived}
			}
		}
	}
	closed(t.end)
	return all
}

// mistimed is a list that shows the state of an instance too early or too late.
type mistimed struct {
	id   instanceID
	list view
	// why describes the error. It is empty if there is none.
	why string
	// early is set if the instance expired too early, and stillHealthy if it should have turned unhealthy.
	early, stillHealthy bool
	// signs are the acknowledged signs of life, each of which rules out an early list.
	signs []action
}

// early checks whether it is too early for a view to show an instance as unhealthy or absent.
func (e expiries) early(id instanceID, v view) mistimed {
	m := mistimed{id: id, list: v}
	instance, listed := v.Find(id.Key)
	if listed && instance.Healthy {
		return m
	}
	for _, l := range e.livesNear(id, v) {
		bounds := e.boundsFor(e.actions[id])
		limit, lasts := l.listedUntil, soonest(bounds.RemovedAfter)
		if listed {
			limit, lasts = l.healthyUntil, soonest(bounds.UnhealthyAfter)
		}
		if v.Asked < l.since || v.Answered > limit || !e.owes(v, id) && !e.heardLast(v, l.lastBeat) {
			continue
		}
		m.early = true
		m.why = fmt.Sprintf("at %s, although its last heartbeat rules that out until %s",
			words.Seconds(v.Answered), words.Seconds(limit))
		if l.lastBeat.Invoked > v.Asked {
			m.why = fmt.Sprintf("at %s, although its heartbeats were acknowledged from %s to %s",
				words.Seconds(v.Answered), words.Seconds(l.since-e.bounds.Sync), words.Seconds(l.lastBeat.Returned))
		}
		actions := e.actions[id]
		for _, a := range actions[facts.Sent(actions, min(v.Answered-lasts-1, v.Asked)):facts.Sent(actions, v.Asked)] {
			due := a.Returned + e.bounds.Sync
			if facts.SignOfLife(a) && a.Acknowledged() && l.since <= due && due <= v.Asked {
				m.signs = append(m.signs, a)
			}
		}
		break
	}
	return m
}

// heardLast reports whether the group behind a view acknowledged a sign of life, and has been stable since.
func (e expiries) heardLast(v view, sign action) bool {
	start, stable := e.timersStart(v)
	return stable && start <= sign.Invoked && e.shows(v, sign, true) && !e.usesConnection(sign.Client)
}

// late checks a view against the deadlines of timers that count from start at the earliest. It returns the silence that
// the view falls in, whether the instance is or must be gone, and by how much the view misses its deadline. The silence
// is zero if no deadline has passed.
func (e expiries) late(id instanceID, v view, start time.Duration) (s silence, gone bool, by time.Duration) {
	instance, listed := v.Find(id.Key)
	for _, s := range near(e.silences[id], e.windows[id].silences, v.During()) {
		if v.Answered >= s.until || v.Asked <= s.arrived {
			continue
		}
		bounds := e.boundsFor(e.actions[id])
		removed := max(s.arrived, start) + bounds.RemovedAfter + bounds.ExpirySlack
		unhealthy := max(s.arrived, start) + bounds.UnhealthyAfter + bounds.ExpirySlack
		switch {
		case v.Asked > removed && listed:
			return s, true, v.Asked - removed
		case v.Asked > unhealthy && listed && instance.Healthy:
			return s, false, v.Asked - unhealthy
		case v.Asked > unhealthy:
			return s, !listed, 0
		}
	}
	return silence{}, false, 0
}

// lateText is like late, but says why the view is wrong; "" if it is not.
func (e expiries) lateText(id instanceID, v view, start time.Duration) (s silence, gone bool, why string) {
	s, gone, by := e.late(id, v, start)
	if by == 0 {
		return s, gone, ""
	}
	state := "unhealthy"
	if gone {
		state = "gone"
	}
	return s, gone, fmt.Sprintf("at %s, although its last sign of life was at %s and it must be %s by %s",
		words.Seconds(v.Answered), words.Seconds(s.answered), state, words.Seconds(v.Asked-by))
}

// unreplicatedSigns is the rule of UnreplicatedWrite for signs of life. A single one that had time to spread keeps the
// instance alive.
func (e expiries) unreplicatedSigns() excuse[mistimed] {
	when := "every heartbeat or registration that contradicts it may have been lost with a node before it was " +
		"replicated"
	return excuse[mistimed]{UnreplicatedWrite, when, func(m mistimed) bool {
		return len(m.signs) > 0 && !slices.ContainsFunc(m.signs, func(sign action) bool {
			at, died := e.times.diedBeforeSpread(sign, e.bounds)
			return !died || at > m.list.Answered
		})
	}}
}

// memoryOnly is the rule of MemoryOnly.
func (e expiries) memoryOnly() excuse[mistimed] {
	return excuse[mistimed]{MemoryOnly, "all nodes have died since the last sign of life", func(m mistimed) bool {
		return len(m.signs) > 0 && e.times.allDied(m.signs[len(m.signs)-1].Invoked, m.list.Asked)
	}}
}

// renewingUpdate is the rule of RenewingUpdate.
func (e expiries) renewingUpdate() excuse[mistimed] {
	return excuse[mistimed]{RenewingUpdate, "it is in time when counted from the last update", func(m mistimed) bool {
		_, _, by := e.late(m.id, m.list, e.times.lastUpdate(e.actions[m.id], m.list))
		return !m.early && by == 0
	}}
}

// protectThreshold is the rule of ProtectThreshold.
func (e expiries) protectThreshold() excuse[mistimed] {
	when := "it shows a silent instance as healthy while no other instance of the service is known to be healthy"
	return excuse[mistimed]{ProtectThreshold, when, func(m mistimed) bool {
		return m.stillHealthy && !e.unprotected(m.id, m.list)
	}}
}

// unprotected reports whether a view shows true health. Nacos's protect threshold lists all instances as healthy when
// too few are; at 0 it does so when none is. So another instance of the service must certainly be alive.
func (e expiries) unprotected(id instanceID, v view) bool {
	for _, instance := range v.Listed {
		other := instanceID{Service: id.Service, Key: instance.Key()}
		if other == id || !instance.Healthy {
			continue
		}
		for _, l := range e.livesNear(other, v) {
			if v.Asked >= l.since && v.Answered <= l.healthyUntil && e.owes(v, other) {
				return true
			}
		}
	}
	return false
}

// expiryTime is the time from the last answered heartbeat until a node was seen to list an instance as unhealthy, and
// to drop it. 0 means not observed.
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
		if len(e.silences[id]) == 0 {
			continue
		}
		ofNode, seenNodes := facts.ByNode(e.views[id.Service])
		for _, s := range e.silences[id] {
			if !e.calm(span{From: s.answered, To: s.until}) {
				continue
			}
			for _, node := range seenNodes {
				measured := expiryTime{silence: s, node: node}
				seen := false
				views := ofNode[node]
				first := sort.Search(len(views), func(i int) bool { return views[i].Asked >= s.arrived })
				for _, v := range views[first:] {
					if v.Answered >= s.until {
						break
					}
					instance, listed := v.Find(id.Key)
					since := v.Answered - s.answered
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
