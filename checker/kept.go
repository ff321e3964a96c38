package checker

import (
	"context"
	"fmt"
	"sort"
	"time"

	"muster/internal/engine/facts"
	"muster/internal/engine/words"
	"muster/model"
	"muster/model/run"
)

// kept judges whether a node keeps listing the instances whose heartbeats it acknowledges. A takeover, a heal or
// another node's return is no reason to drop an instance. The node needs no peer to meet this guarantee, so it applies
// however bad the node's links are (presence.go has the rule for groups). A node is not judged after a fault of its
// own.
//
//	at one node:  beat      beat      beat        beat (acknowledged, each within UnhealthyAfter of the one before)
//	              |<-- Converge -->|               |<- UnhealthyAfter ->|                 listed as healthy there
//	                               |               |<-        RemovedAfter        ->|     it is listed there
func kept(_ context.Context, in Input) Verdict {
	clock := wallClock(in)
	rules := append(forwardedHeartbeat(in),
		excuse[unkept]{clock.tolerance, clock.when, func(u unkept) bool { return clock.applies(u.list) }})
	for _, rule := range lostInstance(in) {
		rules = append(rules, excuse[unkept]{rule.tolerance, rule.when, func(u unkept) bool {
			return rule.applies(mistimed{id: u.id, list: u.list})
		}})
	}
	excused := newExcuses(in, "instance", rules...)
	return excused.addTo(judgeKept(in, excused))
}

// unkept is a list that contradicts the last heartbeat that its node acknowledged, which was sent at a time.
type unkept struct {
	list view
	id   instanceID
	sent time.Duration
}

// forwardedHeartbeat returns the rule of ForwardedHeartbeat, or none if the members' port is never cut.
func forwardedHeartbeat(in Input) []excuse[unkept] {
	t, g := timesOf(in), groupsOf(in)
	var cuts []span
	for _, s := range in.Plan.Strikes {
		if cutsPort(s) && s.Port == run.MembersPort {
			cuts = append(cuts, t.periodOf(s))
		}
	}
	if len(cuts) == 0 {
		return nil
	}
	closed := periodsOf(cuts, in.Bounds.Sync)
	when := "the members' port was cut at the last heartbeat, and the node's group was not yet stable"
	return []excuse[unkept]{{ForwardedHeartbeat, when, func(u unkept) bool {
		return closed.touch(u.sent, u.sent) && !g.stable(view{Node: u.list.Node, Asked: u.sent, Answered: u.sent})
	}}}
}

// wallClock is the rule of WallClock. Any node's clock counts, because any node may be responsible for the instance.
func wallClock(in Input) excuse[view] {
	t := timesOf(in)
	var set []span
	for _, s := range in.Plan.Strikes {
		if s.Skipped == "" && !s.Ends() && s.Kind.Family() == run.ClockFamily && s.Kind != run.KindClockDrift &&
			facts.HitsNode(in.Run, s) {
			set = append(set, t.periodOf(s))
		}
	}
	when := fmt.Sprintf("a node's wall clock is wrong, or was wrong within the last %s", words.Bound(t.converge))
	wrong := periodsOf(set, t.converge)
	return excuse[view]{WallClock, when, func(v view) bool { return wrong.touch(v.Asked, v.Answered) }}
}

func judgeKept(in Input, excused *excuses[unkept]) Verdict {
	verdict := Verdict{Property: Kept, Guarantee: fmt.Sprintf(
		"A node lists an instance for %s after each heartbeat that it acknowledged, and as healthy for %s. This "+
			"applies once the node has acknowledged heartbeats for %s without a fault of its own. Faults of "+
			"other nodes and of links are no excuse.",
		words.Bound(in.Bounds.RemovedAfter), words.Bound(in.Bounds.UnhealthyAfter), words.Bound(in.Bounds.Converge))}
	ephemeral := in.record(true)
	actions, ids := ephemeral.ByInstance()
	views, services := byService(ephemeral.Observed())
	g := groupsOf(in)
	heard := map[place][]nodeHeartbeats{}
	for _, id := range ids {
		if !disabled(actions[id]) && !(g.load.Mixed() && g.usesConnection(actions[id][0].Client)) {
			for node, heartbeats := range heartbeatsOf(actions[id], g.boundsFor(actions[id])) {
				heard[place{id.Service, node}] = append(heard[place{id.Service, node}], heartbeats)
			}
		}
	}
	looks, dropped := 0, wrongViews{verdict: &verdict}
	for _, service := range services {
		for _, v := range views[service] {
			for _, of := range heard[place{service, v.Node}] {
				id := of.id
				b, alive := of.before(v)
				if !alive || b.last-b.from < in.Bounds.Converge ||
					!g.undisturbed(v.Node, span{From: b.from, To: v.Answered}) {
					continue
				}
				silent := v.Answered - b.last
				instance, listed := v.Find(id.Key)
				if !listed || !instance.Healthy && silent < soonest(of.bounds.UnhealthyAfter) {
					what := fmt.Sprintf("%s, although it acknowledged a heartbeat for it %s earlier",
						listsAs(id.Key, look(v, id.Key)), words.Seconds(silent))
					if tolerance := excused.find(unkept{v, id, b.last}); tolerance != "" {
						excused.count(excusedCase{tolerance: tolerance, id: id}, viewEvidence(v, id, "%s", what))
						continue
					}
					dropped.add(v, id, "%s", what)
				}
				looks++
			}
		}
	}
	switch {
	case dropped.lists > 0:
		return verdict.violated(CauseMissing,
			"an instance is missing or unhealthy at the node that acknowledges its heartbeats, "+
				"in %s of %d",
			words.Counted(dropped.lists, "list"), looks)
	case looks == 0:
		return verdict.undecided(CauseNothingToJudge, "no node acknowledged an instance's heartbeats for long enough")
	}
	return verdict.holds("%s from nodes that acknowledge an instance's heartbeats show the "+
		"instance", words.Counted(looks, "list"))
}

// heartbeats is an unbroken series of signs of life that one node acknowledged. The field from is when the first sign
// was answered, and the field last is when the latest sign was sent.
type heartbeats struct{ from, last time.Duration }

// nodeHeartbeats holds the signs of life of one instance that one node acknowledged, and its deregistrations.
type nodeHeartbeats struct {
	id      instanceID
	actions []action
	// returned[i] is when all of actions[:i+1] had returned. after[i] is the series of heartbeats after actions[i].
	returned []time.Duration
	after    []heartbeats
	bounds   Bounds
}

// heartbeatsOf returns what each node acknowledged for an instance, up to the first deregistration with an unknown
// outcome.
func heartbeatsOf(actions []action, bounds Bounds) map[string]nodeHeartbeats {
	at := map[string]nodeHeartbeats{}
	for _, a := range actions {
		if facts.SignOfLife(a) && a.Acknowledged() {
			at[a.Node] = nodeHeartbeats{id: a.ID, bounds: bounds}
		}
	}
	for node, heard := range at {
		var last time.Duration
		var b heartbeats
		for _, a := range actions {
			if a.Call != model.Deregister && !(facts.SignOfLife(a) && a.Acknowledged() && a.Node == node) {
				continue
			}
			last = max(last, a.Returned)
			b = b.extendedBy(a, bounds)
			heard.actions = append(heard.actions, a)
			heard.returned = append(heard.returned, last)
			heard.after = append(heard.after, b)
			if a.Call == model.Deregister && !a.Acknowledged() {
				break
			}
		}
		at[node] = heard
	}
	return at
}

// extendedBy returns the series after one more answered action.
func (b heartbeats) extendedBy(a action, bounds Bounds) heartbeats {
	switch {
	case a.Call == model.Deregister:
		return heartbeats{}
	case b != heartbeats{} && a.Invoked-b.last < soonest(bounds.UnhealthyAfter):
		return heartbeats{b.from, a.Invoked}
	}
	return heartbeats{a.Returned, a.Invoked}
}

// before returns the series that the node had acknowledged when v was requested. alive is false if the instance may
// have expired or been deregistered by the time of the answer.
func (h nodeHeartbeats) before(v view) (b heartbeats, alive bool) {
	settled := sort.Search(len(h.returned), func(i int) bool { return h.returned[i] > v.Asked })
	if settled > 0 {
		b = h.after[settled-1]
	}
	for _, a := range h.actions[settled:] {
		if a.Invoked > v.Answered {
			break
		}
		switch {
		case a.Call == model.Deregister && a.Effective() > v.Asked: // it may still come
			return heartbeats{}, false
		case a.Returned <= v.Asked:
			b = b.extendedBy(a, h.bounds)
		}
	}
	return b, b != heartbeats{} && v.Answered-b.last < soonest(h.bounds.RemovedAfter)
}
