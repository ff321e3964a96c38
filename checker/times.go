package checker

import (
	"cmp"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
	"muster/model/run"
)

// times holds when faults can have delayed or lost a request, and when the last of them is over. What the nodes owe
// meanwhile is in groups.
type times struct {
	groups *groups
	end    time.Duration
	// nodes are the cluster's first members.
	nodes []string
	// holding are the periods in which a fault, or the recovery after it, may hold up a request. They are joined.
	holding []span
	// lossy are the periods of the faults that lose or hold back TCP's packets. They are joined.
	lossy []span
	// delaying are the periods in which a fault, or the recovery after it, may hold up replication.
	delaying []span
	// stalls are the periods in which a node was paused, slowed down or preempted. Requests wait meanwhile.
	stalls []span
	// forgetting are the faults in which nodes lost their memory.
	forgetting []run.Injection
	// healed is when the last fault was undone, or began if it stays; 0 if there was none.
	healed time.Duration
	// settled is when the survivors must have recovered; 0 if no fault needs a recovery. agreed is the same if they are
	// a majority. Both lie after the end of the run if that never happens.
	settled, agreed time.Duration
}

// harmlessToTCP are the network's faults that cause no retransmission.
var harmlessToTCP = []run.Kind{
	run.KindDuplicatingLink, run.KindReorderingLink, run.KindSilentResolver, run.KindFailingResolver,
	run.KindStaleResolver,
}

// timesOf returns the fault periods of a run.
func timesOf(in runInput) times { return groupsOf(in).times }

func newTimes(in runInput, g *groups) times {
	t := times{groups: g, end: in.end(), nodes: in.firstMembers()}
	faults := slices.Clone(in.Plan.Strikes)
	for _, exit := range in.Plan.Exits {
		faults = append(faults, run.Injection{At: exit.At, Kind: run.KindKill, Machines: []string{exit.Machine}})
	}
	for i, s := range faults {
		if s.Kind == run.KindUnlistNode {
			s = asIsolation(s, faults[i+1:])
		}
		if s.Skipped == "" && forgets(s.Kind) && facts.HitsNode(in.Run, s) {
			t.forgetting = append(t.forgetting, s)
		}
		if s.Skipped == "" && s.Harms() {
			t.add(in, s)
		}
	}
	slices.SortStableFunc(t.delaying, func(a, b span) int { return cmp.Compare(a.From, b.From) })
	t.holding, t.lossy = joined(t.holding), joined(t.lossy)
	t.settled = g.settled()
	t.agreed = t.settled
	if g.final().majority.intersection(g.final().quorum).intersection(g.survivors()).empty() {
		t.agreed = max(t.settled, t.end) + in.Bounds.Converge
	}
	if g.survivors().empty() {
		t.settled = t.agreed
	}
	return t
}

// asIsolation returns the cut that taking nodes off the member list amounts to. It lasts until they all are listed
// again or removed.
func asIsolation(s run.Injection, later []run.Injection) run.Injection {
	s.Kind, s.Until = run.KindIsolate, 0
	left := slices.Clone(s.Machines)
	for _, step := range later {
		if step.Skipped != "" || step.Kind.Family() != run.MembershipFamily || !step.Kind.Fault().Stays {
			continue
		}
		left = slices.DeleteFunc(left, func(name string) bool { return slices.Contains(step.Machines, name) })
		if len(left) == 0 {
			s.Until = step.At
			break
		}
	}
	return s
}

// add records the periods of one fault.
func (t *times) add(in runInput, s run.Injection) {
	fault := t.periodOf(s)
	stalls := slices.Contains(s.Kind.UndoneBy(), run.KindResume) || s.Kind.Family() == run.SchedulingFamily
	if facts.HitsNode(in.Run, s) && stalls {
		t.stalls = append(t.stalls, fault)
	}
	t.healed = max(t.healed, s.At, s.Until)
	if excusesNothing(s, in.Bounds) {
		return
	}
	blocks := s.Kind.Cuts() || s.Kind.Fault().Stops
	if s.Until == 0 && s.Period == 0 && blocks {
		fault.To = s.At + in.Bounds.Detect // what it holds back never arrives
	}
	recovery := span{From: fault.From, To: fault.To + in.Bounds.Converge}
	t.holding = append(t.holding, recovery)
	// A node that is down holds up no other node, but a node that has just returned may miss a write.
	if facts.NeedsBoot(s.Kind) {
		recovery.From = fault.To
	}
	t.delaying = append(t.delaying, recovery)
	if slices.Contains(s.Kind.UndoneBy(), run.KindHeal) && !slices.Contains(harmlessToTCP, s.Kind) && !s.UDP {
		t.lossy = append(t.lossy, fault)
	}
}

// forgets reports whether a kind of step ends a program, so that its memory is lost.
func forgets(kind run.Kind) bool {
	removes := kind.Family() == run.MembershipFamily && kind != run.KindAddNode && !kind.OnlyLists()
	return slices.Contains(kind.UndoneBy(), run.KindRestart) ||
		removes
}

// periodOf returns when a fault was in force.
func (t *times) periodOf(s run.Injection) span { return span{From: s.At, To: cmp.Or(s.Until, t.end)} }

// heldUntil returns the time until which faults may have held up an unanswered request, without the recovery.
func (t *times) heldUntil(a action) time.Duration {
	until := t.groups.latest(a.Returned, 0)
	for _, period := range (span{From: a.Invoked, To: t.retransmitted(a)}).Among(t.holding) {
		until = max(until, period.To-t.groups.bounds.Converge)
	}
	return until
}

// retransmitted returns the time by which a request has got past the network faults that delayed it. TCP doubles its
// backoff, even after the sender has given up. So the next attempt can come as long after a heal as the cut had lasted.
func (t *times) retransmitted(a action) time.Duration {
	by := a.Returned
	for _, fault := range (span{From: a.Invoked, To: never}).Among(t.lossy) {
		if fault.From > by {
			break
		}
		by = max(by, fault.To+min(fault.To-a.Invoked, longestBackoff))
	}
	return by
}

// lateUntil returns the latest time at which an ephemeral write can take effect. If its outcome is unknown, a fault may
// have delayed it until the recovery, or until TCP's next retransmission.
func (t *times) lateUntil(a action) time.Duration {
	if a.Acknowledged() {
		return a.Returned
	}
	return max(t.heldUntil(a)+t.groups.bounds.Converge, t.groups.latest(t.retransmitted(a), t.groups.bounds.Sync))
}

// arrival returns the time by which a sign of life has arrived. Only registrations allow for retransmission, because a
// late heartbeat does not bring back an instance that is gone. See RetransmittedHeartbeat for one that is not gone.
func (t *times) arrival(sign action) time.Duration {
	switch {
	case sign.Acknowledged():
		return sign.Returned
	case sign.Call == model.Register:
		return max(t.heldUntil(sign), t.retransmitted(sign))
	}
	return t.heldUntil(sign)
}
