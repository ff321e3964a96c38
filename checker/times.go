package checker

import (
	"cmp"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
)

// times holds the fault periods of a run.
type times struct {
	end time.Duration
	// nodes are the cluster's first members.
	nodes []string
	// faults are the periods of all faults. severing excludes clock faults, which neither delay nor lose messages.
	faults, severing []span
	// troubled and severed index faults and severing, each with the recovery after it.
	troubled, severed periods
	// lossy are the periods of the faults that lose or hold back TCP's packets, in order.
	lossy []span
	// losses indexes lossy.
	losses window
	// delaying are the periods in which a fault, or the recovery after it, may hold up replication.
	delaying []span
	// stalls are the periods in which a node was paused, slowed down or preempted. Requests wait meanwhile.
	stalls []span
	// forgetting are the faults in which nodes lost their memory.
	forgetting []run.Strike
	// dead are the nodes that have stopped for good, if a majority is left.
	dead []string
	// healed is when the last fault was over; 0 if there was none.
	healed time.Duration
	// settled is healed plus Bounds.Converge, or 0 without faults. The registry must have recovered by then.
	settled  time.Duration
	converge time.Duration
}

// harmlessToTCP are the network's faults that cause no retransmission.
var harmlessToTCP = []run.Kind{
	run.KindDuplicatingLink, run.KindReorderingLink, run.KindSilentResolver, run.KindFailingResolver,
	run.KindStaleResolver,
}

// timesOf returns the fault periods of a run. Copies of an indexed input share them.
func timesOf(in Input) times {
	if in.index == nil {
		return newTimes(in)
	}
	if in.index.times == nil || in.index.times.converge != in.Bounds.Converge {
		in.index.times = new(newTimes(in))
	}
	return *in.index.times
}

func newTimes(in Input) times {
	t := times{end: endOf(in), converge: in.Bounds.Converge, nodes: in.History.Header.Nodes}
	if len(t.nodes) == 0 {
		t.nodes = in.Run.Nodes()
	}
	for _, s := range t.bury(in) {
		if s.Skipped == "" && forgets(s.Kind) && hitsNode(in.Run, s) {
			t.forgetting = append(t.forgetting, s)
		}
		if s.Skipped != "" || !s.Harms() {
			continue
		}
		fault := t.periodOf(s)
		t.faults, t.healed = append(t.faults, fault), max(t.healed, fault.to)
		dies := slices.Contains(s.Kind.UndoneBy(), run.KindRestart)
		stalls := slices.Contains(s.Kind.UndoneBy(), run.KindResume) || s.Kind.Family() == run.SchedulingFamily
		if hitsNode(in.Run, s) && stalls {
			t.stalls = append(t.stalls, fault)
		}
		switch {
		case dies: // a node that is down holds up no other, but one that has just returned may miss a write
			t.delaying = append(t.delaying, span{fault.to, fault.to + t.converge})
		case s.Kind.Family() != run.ClockFamily:
			t.delaying = append(t.delaying, span{fault.from, fault.to + t.converge})
		}
		if slices.Contains(s.Kind.UndoneBy(), run.KindHeal) && !slices.Contains(harmlessToTCP, s.Kind) {
			t.lossy = append(t.lossy, fault)
		}
		if s.Kind.Family() != run.ClockFamily {
			t.severing = append(t.severing, fault)
		}
	}
	slices.SortStableFunc(t.delaying, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	t.troubled, t.severed = periodsOf(t.faults, t.converge), periodsOf(t.severing, t.converge)
	t.losses = windowOver(t.lossy, func(s span) span { return s })
	if len(t.faults) > 0 {
		t.settled = t.healed + t.converge
	}
	return t
}

// bury returns the faults of a run, in which the death of a minority does not last to the end. It is over when the
// others have noticed it, for which they get Bounds.Converge. They get as long again to recover, as after any fault.
func (t *times) bury(in Input) []run.Strike {
	deaths, majority := deathsOf(in)
	faults := slices.Clone(in.Plan.Strikes)
	for _, d := range deaths {
		if d.step < 0 {
			d.step, faults = len(faults), append(faults, run.Strike{At: d.at, Kind: run.KindKill, Machines: d.nodes})
		}
		if majority {
			faults[d.step].Until, t.dead = d.at+t.converge, append(t.dead, d.nodes...)
		}
	}
	return faults
}

// forgets reports whether a kind of step ends a program, so that its memory is lost.
func forgets(kind run.Kind) bool {
	return slices.Contains(kind.UndoneBy(), run.KindRestart) ||
		kind.Family() == run.MembershipFamily && kind != run.KindAddNode
}

// periodOf returns when a fault was in force.
func (t *times) periodOf(s run.Strike) span { return span{s.At, cmp.Or(s.Until, t.end)} }

// hitsNode reports whether a fault affects a machine other than the clients'.
func hitsNode(r run.Run, s run.Strike) bool {
	return slices.ContainsFunc(s.Machines, func(name string) bool {
		return !slices.ContainsFunc(r.Machines, func(m run.Machine) bool {
			return m.Name == name && m.Role == "workload"
		})
	})
}

// calm reports whether a view was taken outside all faults and the recovery after them.
func (t *times) calm(v view) bool { return t.free(v.asked, v.answered) }

// free reports whether [from, to] lies outside all faults and the recovery after them.
func (t *times) free(from, to time.Duration) bool { return !t.troubled.touch(from, to) }

// connected is like free, for the severing faults.
func (t *times) connected(from, to time.Duration) bool { return !t.severed.touch(from, to) }

// connectedSince returns the end of the recovery from the severing faults that began by at.
func (t *times) connectedSince(at time.Duration) time.Duration {
	since, _ := t.severed.reach(at)
	return max(since, 0)
}

// endOf returns the run's length, from run.json, the history's header or its last record.
func endOf(in Input) time.Duration {
	if in.index != nil {
		return in.index.end
	}
	end := cmp.Or(in.Run.Lasted, in.History.Header.End)
	for i := range in.History.Records {
		end = max(end, in.History.Records[i].T)
	}
	return end
}

// longestBackoff is the longest pause between two retransmissions (Linux: TCP_RTO_MAX).
const longestBackoff = 2 * time.Minute

// retransmitted returns the time by which a request has got past the network faults that delayed it. TCP doubles its
// backoff, even after the sender has given up. So the next attempt can come as long after a heal as the cut had lasted.
func (t *times) retransmitted(a action) time.Duration {
	by := a.returned
	for i := t.losses.first(a.invoked); t.losses.begins(i, by); i++ {
		if fault := t.lossy[i]; fault.from <= by && a.invoked < fault.to {
			by = max(by, fault.to+min(fault.to-a.invoked, longestBackoff))
		}
	}
	return by
}

// arrival returns the time by which a sign of life has arrived. Only registrations allow for retransmission, because a
// late heartbeat does not bring back an instance that is gone.
func (t *times) arrival(sign action) time.Duration {
	if sign.call == model.Register && !sign.acknowledged() {
		return t.retransmitted(sign)
	}
	return sign.returned
}

// diedBeforeSpread returns the first time at which a node lost its memory after an ephemeral write and before the write
// was due at all nodes. Any node counts, because the history does not show where the write was forwarded.
func (t *times) diedBeforeSpread(write action, bounds Bounds) (at time.Duration, died bool) {
	due := write.returned + bounds.Sync
	for _, delay := range t.delaying {
		if delay.from > due {
			break
		}
		due = max(due, delay.to)
	}
	for _, s := range t.forgetting {
		if write.invoked <= s.At && s.At <= due {
			return s.At, true
		}
	}
	return 0, false
}

// allDied reports whether each node lost its memory between two moments.
func (t *times) allDied(from, to time.Duration) bool {
	for _, node := range t.nodes {
		died := func(s run.Strike) bool { return from <= s.At && s.At <= to && slices.Contains(s.Machines, node) }
		if !slices.ContainsFunc(t.forgetting, died) {
			return false
		}
	}
	return len(t.nodes) > 0
}
