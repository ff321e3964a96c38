package reach

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/run"
)

// Times holds when faults can have delayed or lost a request, and when the last of them is over. What the nodes must do
// meanwhile is in Groups.
type Times struct {
	Groups *Groups
	End    time.Duration
	// Nodes are the cluster's first members.
	Nodes []string
	// requestDelays are the periods in which a fault, or the recovery after it, may hold up a request. They are joined.
	requestDelays []facts.Span
	// PacketLosses are the periods of the faults that lose or hold back TCP's packets. They are joined.
	PacketLosses []facts.Span
	// ReplicationDelays are the periods in which a fault, or the recovery after it, may hold up replication.
	ReplicationDelays []facts.Span
	// Stalls are the periods in which a node was paused, slowed down or preempted. Requests wait meanwhile.
	Stalls []facts.Span
	// MemoryLosses are the faults in which nodes lost their memory.
	MemoryLosses []run.Injection
	// HealedAt is when the last fault was undone, or began if it stays; 0 if there was none.
	HealedAt time.Duration
	// SettledAt is when the survivors must have recovered; 0 if no fault needs a recovery. AgreedAt is the same if they
	// are a majority. Both lie after the end of the run if that never happens.
	SettledAt, AgreedAt time.Duration
}

// TimesOf returns the fault periods of a run.
func TimesOf(in history.Input) Times { return Of(in).Times }

func newTimes(in history.Input, g *Groups) Times {
	t := Times{Groups: g, End: in.End(), Nodes: in.FirstMembers()}
	faults := slices.Clone(in.Plan.Injections)
	for _, exit := range in.Plan.Exits {
		faults = append(faults, run.Injection{At: exit.At, Kind: run.KindKill, Machines: []string{exit.Machine}})
	}
	for i, s := range faults {
		if s.Kind.HasOnly(run.UnlistsNodes) {
			s = asIsolation(s, faults[i+1:])
		}
		if s.Skipped == "" && losesMemory(s.Kind) && facts.HitsNode(in.Run, s) {
			t.MemoryLosses = append(t.MemoryLosses, s)
		}
		if s.Skipped == "" && s.Harms() {
			t.add(in, s)
		}
	}
	slices.SortStableFunc(t.ReplicationDelays, func(a, b facts.Span) int { return cmp.Compare(a.From, b.From) })
	t.requestDelays = facts.Joined(t.requestDelays)
	t.PacketLosses = facts.Joined(t.PacketLosses)
	t.SettledAt = g.SettledAt()
	t.AgreedAt = t.SettledAt
	if g.Final().Majority.Intersection(g.Final().Quorum).Intersection(g.Survivors()).Empty() {
		t.AgreedAt = max(t.SettledAt, t.End) + in.Bounds.Converge
	}
	if g.Survivors().Empty() {
		t.SettledAt = t.AgreedAt
	}
	return t
}

// asIsolation returns the cut that taking nodes off the member list amounts to. It lasts until they all are listed
// again or removed.
func asIsolation(s run.Injection, later []run.Injection) run.Injection {
	s.Kind = run.KindIsolate
	s.Until = 0
	left := slices.Clone(s.Machines)
	for _, step := range later {
		if step.Skipped != "" || !step.Kind.Has(run.ChangesMembers) {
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
func (t *Times) add(in history.Input, s run.Injection) {
	fault := t.PeriodOf(s)
	stalls := slices.Contains(s.Kind.UndoneBy(), run.KindResume) || s.Kind.Family() == run.SchedulingFamily
	if facts.HitsNode(in.Run, s) && stalls {
		t.Stalls = append(t.Stalls, fault)
	}
	t.HealedAt = max(t.HealedAt, s.At, s.Until)
	if ExcusesNothing(s, in.Bounds) {
		return
	}
	blocks := s.Kind.Cuts() || s.Kind.Stops()
	if s.Until == 0 && s.Period == 0 && blocks {
		fault.To = s.At + in.Bounds.Detect // what it holds back never arrives
	}
	recovery := facts.Span{From: fault.From, To: fault.To + in.Bounds.Converge}
	t.requestDelays = append(t.requestDelays, recovery)
	// A node that is down holds up no other node, but a node that has just returned may miss a write.
	if s.Kind.NeedsBoot() {
		recovery.From = fault.To
	}
	t.ReplicationDelays = append(t.ReplicationDelays, recovery)
	sparesTCP := s.UDP || s.Kind.HasOnly(run.AffectsDatagrams|run.AffectsQueries)
	if slices.Contains(s.Kind.UndoneBy(), run.KindHeal) && !sparesTCP {
		t.PacketLosses = append(t.PacketLosses, fault)
	}
}

// losesMemory reports whether a kind of step ends a program, so that its memory is lost.
func losesMemory(kind run.Kind) bool {
	return kind.NeedsBoot() || kind.Has(run.RetiresNodes|run.FalsifiesMembers|run.CorrectsMembers)
}

// PeriodOf returns when a fault was in force.
func (t *Times) PeriodOf(s run.Injection) facts.Span {
	return facts.Span{From: s.At, To: cmp.Or(s.Until, t.End)}
}

// HeldUntil returns the time until which faults may have held up an unanswered request, without the recovery.
func (t *Times) HeldUntil(a facts.Action) time.Duration {
	until := t.Groups.Latest(a.Returned, 0)
	for _, period := range (facts.Span{From: a.Invoked, To: t.RetransmittedBy(a)}).Among(t.requestDelays) {
		until = max(until, period.To-t.Groups.Bounds.Converge)
	}
	return until
}

// RetransmittedBy returns the time by which a request has got past the network faults that delayed it. TCP doubles its
// backoff, even after the sender has given up. So the next attempt can come as long after a heal as the cut had lasted.
func (t *Times) RetransmittedBy(a facts.Action) time.Duration {
	by := a.Returned
	for _, fault := range (facts.Span{From: a.Invoked, To: facts.Never}).Among(t.PacketLosses) {
		if fault.From > by {
			break
		}
		by = max(by, fault.To+min(fault.To-a.Invoked, LongestBackoff))
	}
	return by
}

// LateUntil returns the latest time at which an ephemeral write can take effect. If its outcome is unknown, a fault may
// have delayed it until the recovery, or until TCP's next retransmission.
func (t *Times) LateUntil(a facts.Action) time.Duration {
	if a.Acknowledged() {
		return a.Returned
	}
	return max(t.HeldUntil(a)+t.Groups.Bounds.Converge, t.Groups.Latest(t.RetransmittedBy(a), t.Groups.Bounds.Sync))
}

// Arrival returns the time by which a sign of life has arrived. Only registrations allow for retransmission, because a
// late heartbeat does not bring back an instance that is gone. See RetransmittedHeartbeat for one that is not gone.
func (t *Times) Arrival(sign facts.Action) time.Duration {
	switch {
	case sign.Acknowledged():
		return sign.Returned
	case sign.Call == model.Register:
		return max(t.HeldUntil(sign), t.RetransmittedBy(sign))
	}
	return t.HeldUntil(sign)
}
