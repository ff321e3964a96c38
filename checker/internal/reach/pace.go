package reach

import (
	"cmp"
	"math"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model/run"
)

// Pace converts the times that a system promises into true time. Distant zones, slow links, small losses and drifting
// clocks move a deadline, and do not suspend it:
//
//	a delay of 250 ms        |==================|
//	a write is due       |<- Sync ->|<- 6 round trips ->|              |<- Sync ->|
type Pace struct {
	Slowdowns []slowdown
	tree      *slowdownTree
	// recovery is how long a slowdown may still be felt after its end.
	recovery time.Duration
	// trips is how many round trips a change may take.
	trips int
	// LeaderDelay is the longest delay of links at which the system promises to keep its leader, or to replace it.
	LeaderDelay time.Duration
}

// slowdown is what a fault adds to the time that things take, together with the faults that are in force at its start.
type slowdown struct {
	facts.Span
	// delay is added to each message, and backoff once: for retransmissions, or for stalled goroutines.
	delay, backoff time.Duration
	// clockGain and clockLoss are the shares by which a clock gains and loses.
	clockGain, clockLoss float64
	// linkEnds holds the ends of its links, if it affects only links between nodes. hitsClients is set if clients lose
	// packets.
	linkEnds    []string
	hitsClients bool
	// isSteady is set if it only adds the same delay to every packet.
	isSteady bool
}

// slowdownTree finds the few of many slowdowns that matter. It is a binary tree whose leaves are the slowdowns in their
// order. An inner node covers the periods of its leaves, and is at least as slow as each of them.
type slowdownTree struct {
	slowdown
	// first is the index of its first leaf.
	first       int
	left, right *slowdownTree
}

// treeOf returns the tree of some slowdowns, whose indices begin at first. It returns nil for none.
func treeOf(all []slowdown, first int) *slowdownTree {
	switch len(all) {
	case 0:
		return nil
	case 1:
		return &slowdownTree{slowdown: all[0], first: first}
	}
	half := len(all) / 2
	l, r := treeOf(all[:half], first), treeOf(all[half:], first+half)
	return &slowdownTree{first: first, left: l, right: r, slowdown: slowdown{
		Span:  facts.Span{From: min(l.From, r.From), To: max(l.To, r.To)},
		delay: max(l.delay, r.delay), backoff: max(l.backoff, r.backoff), isSteady: l.isSteady && r.isSteady,
		clockGain: max(l.clockGain, r.clockGain), clockLoss: max(l.clockLoss, r.clockLoss),
	}}
}

// each calls visit for the leaves that matter, in order. If a leaf matters, so must any longer and slower slowdown.
func (t *slowdownTree) each(matters func(*slowdownTree) bool, visit func(*slowdown)) {
	switch {
	case t == nil || !matters(t):
	case t.left == nil:
		visit(&t.slowdown)
	default:
		t.left.each(matters, visit)
		t.right.each(matters, visit)
	}
}

// greatest returns the greatest effect of any slowdown, and at least result. effect gets the result so far. It must not
// be smaller for a longer and slower slowdown.
func greatest[T cmp.Ordered](t *slowdownTree, result T, effect func(s *slowdown, result T) T) T {
	if t == nil {
		return result
	}
	bound := effect(&t.slowdown, result)
	if bound <= result || t.left == nil {
		return max(result, bound)
	}
	// The more promising half comes first, so that it may rule out the other.
	first, second := t.right, t.left
	if effect(&second.slowdown, result) > effect(&first.slowdown, result) {
		first, second = second, first
	}
	return greatest(second, greatest(first, result, effect), effect)
}

const (
	// stalledSteps is how many goroutines handle a change in turn: they accept it, send it, apply it and push it.
	stalledSteps = 4
	// firstBackoff and LongestBackoff limit the pause before a retransmission (Linux: TCP_RTO_MIN and TCP_RTO_MAX).
	firstBackoff, LongestBackoff = 200 * time.Millisecond, 2 * time.Minute
	// lossRisk is the probability with which a message on a lossy link misses its moved deadline.
	lossRisk = 1e-6
	// maxSlew is the share by which any clock may gain or lose, while NTP corrects it (Linux: MAXFREQ).
	maxSlew = 500e-6
)

func paceOf(in history.Input) Pace {
	var all []slowdown
	if in.Run.ZoneDelay > 0 {
		all = append(all, slowdown{Span: facts.Span{To: facts.Never / 2}, delay: in.Run.ZoneDelay, isSteady: true})
	}
	stalls := longestStalls(in.Delays)
	for i, s := range in.Plan.Injections {
		own := slowdown{Span: facts.Span{From: s.At, To: cmp.Or(s.Until, facts.Never/2)}}
		switch {
		case s.Skipped != "" || s.Ends():
			continue
		case s.Kind.Has(run.DriftsClock) && facts.HitsNode(in.Run, s):
			own.clockGain = max(s.Drift, 0) / 1e6
			own.clockLoss = max(-s.Drift, 0) / 1e6
		case !facts.Slows(s, in.Bounds.Sync):
			continue
		case s.Kind.Has(run.LosesPackets): // each pause is twice the last, and only one of them outlasts the fault
			losses := math.Ceil(math.Log(lossRisk) / math.Log(s.Share))
			own.backoff = min(firstBackoff*time.Duration(math.Exp2(losses)-1), 2*min(own.Length(), LongestBackoff))
			own.hitsClients = touchesClients(in, s)
		case s.Kind.Family() == run.SchedulingFamily:
			own.backoff = stalledSteps * max(stalls[i+1], s.Delay)
		default:
			own.delay = s.Delay
			own.isSteady = s.Kind.HasOnly(run.DelaysPackets)
		}
		if !touchesClients(in, s) {
			for from, to := range s.Links {
				own.linkEnds = append(append(own.linkEnds, from), to...)
			}
		}
		all = append(all, own)
	}
	alone := treeOf(all, 0)
	for i := range all {
		s := &all[i]
		alone.each(func(t *slowdownTree) bool { return t.first < i && t.To > s.From }, s.add)
	}
	return Pace{all, treeOf(all, 0), in.Bounds.Converge, facts.WriteTrips + in.Bounds.ExtraTrips, leaderDelayOf(in)}
}

// add adds the effects of a fault that is in force at the slowdown's start.
func (s *slowdown) add(earlier *slowdown) {
	s.delay += earlier.delay
	s.backoff += earlier.backoff
	s.clockLoss = max(s.clockLoss, earlier.clockLoss)
	s.isSteady = s.isSteady && earlier.isSteady
	if earlier.linkEnds == nil {
		s.linkEnds = nil
	} else if s.linkEnds != nil {
		s.linkEnds = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.linkEnds, earlier.linkEnds))))
	}
}

// leaderDelayOf returns Pace.LeaderDelay. Only a system with the trait AnyNodeServes promises one: a share of the
// shortest election timeout that its nodes log. Its other timeouts limit that.
func leaderDelayOf(in history.Input) time.Duration {
	const longestMillis, percent = 1000, 35
	var timeouts []float64
	for _, e := range in.Events {
		if e.Name == run.EventRaftState {
			timeouts = append(timeouts, float64(e.Number("election_timeout_ms")))
		}
	}
	if !in.Traits().AnyNodeServes || len(timeouts) == 0 {
		return 0
	}
	return time.Duration(min(slices.Min(timeouts), longestMillis)) * time.Millisecond * percent / 100
}

// touchesClients reports whether a fault may affect a link of the clients.
func touchesClients(in history.Input, s run.Injection) bool {
	nodes := slices.Concat(in.FirstMembers(), in.Run.Nodes())
	client := func(machine string) bool { return !slices.Contains(nodes, machine) }
	for from, to := range s.Links {
		if slices.ContainsFunc(append([]string{from}, to...), client) {
			return true
		}
	}
	return len(s.Links) == 0
}

// longestStalls returns for how long each fault, by its position from 1, held up one goroutine without a break.
func longestStalls(delays []run.Delay) map[int]time.Duration {
	type goroutine struct {
		machine string
		number  int64
	}
	longest := map[int]time.Duration{}
	stalls := map[goroutine]facts.Span{}
	for _, d := range delays {
		stall := stalls[goroutine{d.Machine, d.Goroutine}]
		if d.T-stall.To > d.For { // it has run for longer than it now waits
			stall.From = d.T
		}
		stall.To = d.T + d.For
		stalls[goroutine{d.Machine, d.Goroutine}] = stall
		longest[d.Fault] = max(longest[d.Fault], stall.Length())
	}
	return longest
}

// of returns the pace of the messages that a node receives from its peers.
func (p Pace) of(node string) Pace {
	p.Slowdowns = slices.DeleteFunc(slices.Clone(p.Slowdowns), func(s slowdown) bool {
		return s.linkEnds != nil && !slices.Contains(s.linkEnds, node)
	})
	p.tree = treeOf(p.Slowdowns, 0)
	return p
}

// maxDuration returns the maximum true time that a limit may take under a slowdown, if its work needs some round trips.
func (s *slowdown) maxDuration(limit time.Duration, trips int) time.Duration {
	return time.Duration(float64(limit)/max(1-s.clockLoss, maxSlew)) + time.Duration(2*trips)*s.delay + s.backoff
}

// Latest returns when a limit that begins at a moment has ended at the latest. A limit that begins at never does not
// end. Once a slowdown is over, the cluster has either the whole limit or the time for a recovery.
func (p *Pace) Latest(from, limit time.Duration) time.Duration {
	if from >= facts.Never/2 {
		return facts.Never
	}
	extend := func(s *slowdown, end time.Duration) time.Duration {
		if s.From > end {
			return end
		}
		return min(from+s.maxDuration(limit, p.trips), s.To+max(limit, p.recovery))
	}
	for end := from + limit; ; { // a later end may meet further slowdowns
		later := greatest(p.tree, end, extend)
		if later == end {
			return end
		}
		end = later
	}
}

// Earliest returns when a limit must have begun so that it has ended at a moment.
func (p *Pace) Earliest(end, limit time.Duration) time.Duration {
	return end - greatest(p.tree, limit, func(s *slowdown, longest time.Duration) time.Duration {
		if s.From <= end && end < s.To+max(limit, p.recovery) {
			return s.maxDuration(limit, p.trips)
		}
		return longest
	})
}

// ExtraTime returns how much longer a call with some round trips may take during a period.
func (p *Pace) ExtraTime(period facts.Span, trips int) time.Duration {
	return greatest(p.tree, 0, func(s *slowdown, _ time.Duration) time.Duration { return s.extraTime(period, trips) })
}

func (s *slowdown) extraTime(period facts.Span, trips int) time.Duration {
	if takes := s.maxDuration(0, trips); s.From <= period.To && period.From <= s.To+takes {
		return takes
	}
	return 0
}

// mayDepose reports whether things are so slow at a moment that a leader may lose its followers. Unless the system
// promises otherwise, that is when the added time alone exceeds half of Bounds.Sync.
func (p *Pace) mayDepose(at time.Duration, b history.Bounds) bool {
	return b.Sync < 2*greatest(p.tree, 0, func(s *slowdown, _ time.Duration) time.Duration {
		if s.isSteady && s.delay <= p.LeaderDelay {
			return 0
		}
		return s.extraTime(facts.Span{From: at, To: at}, facts.WriteTrips)
	})
}

// Soonest returns when a node's timer that starts at a moment fires at the earliest.
func (p *Pace) Soonest(from, limit time.Duration) time.Duration {
	fast := greatest(p.tree, 0, func(s *slowdown, fast float64) float64 {
		if s.From <= from+limit && from <= s.To {
			return s.clockGain
		}
		return fast
	})
	return from + time.Duration(float64(limit)/(1+fast+maxSlew))
}

// Sync returns the time in which a change at a moment must be replicated.
func (g *Groups) Sync(at time.Duration) time.Duration { return g.Latest(at, g.Bounds.Sync) - at }

// ReplicatedBefore returns the time before which all changes must have been replicated at a moment.
func (g *Groups) ReplicatedBefore(at time.Duration) time.Duration {
	return g.Earliest(at, g.Bounds.Sync)
}

// Due returns when an acknowledged write must have been replicated.
func (g *Groups) Due(write facts.Action) time.Duration {
	return g.Latest(write.Returned, g.Bounds.Sync)
}
