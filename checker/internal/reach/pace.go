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
	for i := len(all) - 1; i > 0; i-- {
		for _, earlier := range all[:i] {
			if s := &all[i]; earlier.To > s.From {
				s.delay = s.delay + earlier.delay
				s.backoff = s.backoff + earlier.backoff
				s.clockLoss = max(s.clockLoss, earlier.clockLoss)
				s.isSteady = s.isSteady && earlier.isSteady
				if earlier.linkEnds == nil {
					s.linkEnds = nil
				} else if s.linkEnds != nil {
					s.linkEnds = slices.Concat(s.linkEnds, earlier.linkEnds)
				}
			}
		}
	}
	return Pace{all, in.Bounds.Converge, facts.WriteTrips + in.Bounds.ExtraTrips, leaderDelayOf(in)}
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
	return p
}

// maxDuration returns the maximum true time that a limit may take under a slowdown, if its work needs some round trips.
func (s slowdown) maxDuration(limit time.Duration, trips int) time.Duration {
	return time.Duration(float64(limit)/max(1-s.clockLoss, maxSlew)) + time.Duration(2*trips)*s.delay + s.backoff
}

// Latest returns when a limit that begins at a moment has ended at the latest. A limit that begins at never does not
// end. Once a slowdown is over, the cluster has either the whole limit or the time for a recovery.
func (p Pace) Latest(from, limit time.Duration) time.Duration {
	if from >= facts.Never/2 {
		return facts.Never
	}
	end := from + limit
	for _, s := range p.Slowdowns {
		if s.From <= end {
			end = max(end, min(from+s.maxDuration(limit, p.trips), s.To+max(limit, p.recovery)))
		}
	}
	return end
}

// Earliest returns when a limit must have begun so that it has ended at a moment.
func (p Pace) Earliest(end, limit time.Duration) time.Duration {
	from := end - limit
	for _, s := range p.Slowdowns {
		if s.From <= end && end < s.To+max(limit, p.recovery) {
			from = min(from, end-s.maxDuration(limit, p.trips))
		}
	}
	return from
}

// ExtraTime returns how much longer a call with some round trips may take during a period.
func (p Pace) ExtraTime(period facts.Span, trips int) (longest time.Duration) {
	for _, s := range p.Slowdowns {
		if takes := s.maxDuration(0, trips); s.From <= period.To && period.From <= s.To+takes {
			longest = max(longest, takes)
		}
	}
	return longest
}

// mayDepose reports whether things are so slow at a moment that a leader may lose its followers. Unless the system
// promises otherwise, that is when the added time alone exceeds half of Bounds.Sync.
func (p Pace) mayDepose(at time.Duration, b history.Bounds) bool {
	p.Slowdowns = slices.DeleteFunc(slices.Clone(p.Slowdowns), func(s slowdown) bool {
		return s.isSteady && s.delay <= p.LeaderDelay
	})
	return 2*p.ExtraTime(facts.Span{From: at, To: at}, facts.WriteTrips) > b.Sync
}

// Soonest returns when a node's timer that starts at a moment fires at the earliest.
func (p Pace) Soonest(from, limit time.Duration) time.Duration {
	fast := 0.0
	for _, s := range p.Slowdowns {
		if s.From <= from+limit && from <= s.To {
			fast = max(fast, s.clockGain)
		}
	}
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
