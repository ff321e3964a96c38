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
	// faults are the periods of all faults. severing excludes clock faults, which neither delay nor lose messages.
	faults, severing []span
	// lossy are the periods of the faults that lose or hold back TCP's packets, in order.
	lossy []span
	// stalls are the periods in which a node stood still or crawled. Requests wait in its sockets meanwhile.
	stalls []span
	// forgetting are the strikes by which nodes lost their memory.
	forgetting []run.Strike
	// healed is when the last fault was over; 0 if there was none.
	healed time.Duration
	// settled is healed plus Bounds.Converge, or 0 without faults. The registry must have recovered by then.
	settled  time.Duration
	converge time.Duration
}

// harmlessToTCP are the network's faults that cause no retransmission.
var harmlessToTCP = []run.Kind{
	run.KindDuplicatingLink, run.KindReorderingLink, run.KindSilentResolver, run.KindFailingResolver,
}

func timesOf(in Input) times {
	t := times{end: endOf(in), converge: in.Bounds.Converge}
	for _, s := range in.Plan.Strikes {
		if s.Skipped != "" || s.Ends() {
			continue
		}
		fault := span{s.At, cmp.Or(s.Until, t.end)}
		t.faults = append(t.faults, fault)
		if slices.Contains(s.Kind.UndoneBy(), run.KindRestart) || s.Kind == run.KindRemoveNode ||
			s.Kind == run.KindReplaceNode {
			t.forgetting = append(t.forgetting, s)
		}
		if slices.Contains(s.Kind.UndoneBy(), run.KindResume) {
			t.stalls = append(t.stalls, fault)
		}
		if slices.Contains(s.Kind.UndoneBy(), run.KindHeal) && !slices.Contains(harmlessToTCP, s.Kind) {
			t.lossy = append(t.lossy, fault)
		}
		if s.Kind.Family() != run.ClockFamily {
			t.severing = append(t.severing, fault)
		}
	}
	if len(t.faults) > 0 {
		t.healed = in.Plan.LastFaultEnds(t.end)
		t.settled = t.healed + t.converge
	}
	return t
}

// calm reports whether a view was taken outside all faults and the recovery after them.
func (t times) calm(v view) bool { return t.free(t.faults, v.asked, v.answered) }

// connected reports whether [from, to] lies outside all severing faults and the recovery after them.
func (t times) connected(from, to time.Duration) bool { return t.free(t.severing, from, to) }

func (t times) free(faults []span, from, to time.Duration) bool {
	for _, fault := range faults {
		if fault.from <= to && from < fault.to+t.converge {
			return false
		}
	}
	return true
}

// connectedSince returns the end of the recovery from the severing faults that began by at.
func (t times) connectedSince(at time.Duration) time.Duration {
	var since time.Duration
	for _, fault := range t.severing {
		if fault.from <= at {
			since = max(since, fault.to+t.converge)
		}
	}
	return since
}

// endOf returns the run's length, from run.json, the history's header or its last record.
func endOf(in Input) time.Duration {
	end := cmp.Or(in.Run.Lasted, in.History.Header.End)
	for i := range in.History.Records {
		end = max(end, in.History.Records[i].T)
	}
	return end
}

// longestBackoff is the longest pause between two retransmissions (Linux: TCP_RTO_MAX).
const longestBackoff = 2 * time.Minute

// retransmitted returns by when a request has got through the faults of the network that it met. TCP doubles its
// pauses, also after the sender has given up. So the next try can come as long after a heal as the cut had lasted.
func (t times) retransmitted(a action) time.Duration {
	by := a.returned
	for _, fault := range t.lossy {
		if fault.from <= by && a.invoked < fault.to {
			by = max(by, fault.to+min(fault.to-a.invoked, longestBackoff))
		}
	}
	return by
}

// arrival returns by when a sign of life has arrived. Only a registration is waited for: a late beat does not bring
// back an instance that is gone.
func (t times) arrival(sign action) time.Duration {
	if sign.call == model.Register && !sign.acknowledged() {
		return t.retransmitted(sign)
	}
	return sign.returned
}

// diedBeforeSpread reports whether a node lost its memory before an ephemeral write was due at all nodes. Such writes
// are acknowledged before they are replicated. Any node counts, because the history does not show where the write was
// forwarded.
func (t times) diedBeforeSpread(write action, bounds Bounds) bool {
	spread := write.returned + bounds.Sync
	for _, fault := range t.severing {
		if fault.from <= spread {
			spread = max(spread, fault.to+t.converge)
		}
	}
	return slices.ContainsFunc(t.forgetting, func(s run.Strike) bool { return write.invoked <= s.At && s.At <= spread })
}

// overtook reports whether a write may have overtaken an unanswered beat that waited in a stalled node. That node then
// takes the beat for the latest news of the instance.
func (t times) overtook(write action, earlier []action) bool {
	for _, stall := range t.stalls {
		waits := func(a action) bool { return a.call == model.Beat && !a.acknowledged() && stall.from <= a.returned }
		if stall.from <= write.returned && write.invoked <= stall.to && slices.ContainsFunc(earlier, waits) {
			return true
		}
	}
	return false
}

// allDied reports whether each of the nodes lost its memory between two moments.
func (t times) allDied(nodes []string, from, to time.Duration) bool {
	for _, node := range nodes {
		died := func(s run.Strike) bool { return from <= s.At && s.At <= to && slices.Contains(s.Machines, node) }
		if !slices.ContainsFunc(t.forgetting, died) {
			return false
		}
	}
	return len(nodes) > 0
}
