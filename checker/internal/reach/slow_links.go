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

// This file says when links, disks and goroutines are too slow for a fixed timeout. Unlike Pace, it adds up only the
// delays of one link.

// whileSlowed returns the periods in which a condition holds. Before it asks, it calls count with 1 for each fault that
// has begun and only slows things down, and with -1 for each of those that has ended.
func whileSlowed(
	in history.Input, count func(s run.Injection, n int), holds func(from time.Duration) bool,
) (all []facts.Span) {
	changes := map[time.Duration][]Change{}
	moments := []time.Duration{0, facts.Never / 2}
	for _, s := range in.Plan.Injections {
		moments = append(moments, s.At, s.Until)
		if s.Skipped != "" || !facts.Slows(s, in.Bounds.Sync) || 0 < s.Until && s.Until <= s.At {
			continue
		}
		for _, change := range whileInForce(s, func(n int) { count(s, n) }) {
			changes[change.At] = append(changes[change.At], change)
		}
	}
	slices.Sort(moments)
	moments = slices.Compact(moments)
	for i, at := range moments[:len(moments)-1] {
		for _, change := range changes[at] {
			change.Apply()
		}
		if holds(at) {
			all = append(all, facts.Span{From: at, To: moments[i+1]})
		}
	}
	return facts.Joined(all)
}

// whileAny returns the periods in which a fault is in force that only slows things down, and matches.
func whileAny(in history.Input, matches func(run.Injection) bool) []facts.Span {
	inForce := 0
	count := func(s run.Injection, n int) {
		if matches(s) {
			inForce += n
		}
	}
	return whileSlowed(in, count, func(time.Duration) bool { return inForce > 0 })
}

// linksOf returns the links that a fault affects: those between two nodes, or those between a node and the clients.
func linksOf(in history.Input, s run.Injection, amongNodes bool) (links [][2]string) {
	nodes := slices.Concat(in.FirstMembers(), in.Run.Nodes())
	for from, targets := range s.Links {
		for _, to := range targets {
			if amongNodes == (slices.Contains(nodes, from) && slices.Contains(nodes, to)) {
				links = append(links, [2]string{from, to})
			}
		}
	}
	return links
}

// SparesPeers reports whether a fault is known to affect only links of the clients.
func SparesPeers(in history.Input, s run.Injection) bool {
	return len(s.Links) > 0 && len(linksOf(in, s, true)) == 0
}

// whileDelayed returns the periods in which a condition holds for the longest delay of one of those links, by the
// faults that match. A run records only the longest delay between two zones, so that counts for every link.
func whileDelayed(
	in history.Input, amongNodes bool, matches func(run.Kind) bool, holds func(delay time.Duration) bool,
) []facts.Span {
	delays := map[[2]string]time.Duration{}
	count := func(s run.Injection, n int) {
		if !matches(s.Kind) {
			return
		}
		for _, link := range linksOf(in, s, amongNodes) {
			delays[link] += time.Duration(n) * s.Delay
		}
	}
	return whileSlowed(in, count, func(time.Duration) bool {
		var longest time.Duration
		for _, delay := range delays {
			longest = max(longest, delay)
		}
		return holds(in.Run.ZoneDelay + longest)
	})
}

// PeersBehind returns the periods in which a link between nodes has at least a delay for every packet.
func PeersBehind(in history.Input, delay time.Duration) []facts.Span {
	isSteady := func(kind run.Kind) bool { return kind.Has(run.DelaysPackets) }
	return whileDelayed(in, true, isSteady, func(longest time.Duration) bool { return longest >= delay })
}

// PeersLosing returns the periods in which a link between nodes loses some packets.
func PeersLosing(in history.Input) []facts.Span {
	return whileAny(in, func(s run.Injection) bool {
		return s.Kind.Has(run.LosesPackets) && len(linksOf(in, s, true)) > 0
	})
}

// LongTails returns the periods in which a fault between two nodes holds up some packets for at least a time, with a
// probability of lossRisk or more. The delay of a long-tail is only the mean of an exponential distribution.
func LongTails(in history.Input, nodes [2]string, limit time.Duration) []facts.Span {
	return whileAny(in, func(s run.Injection) bool {
		between := slices.Contains(s.Links[nodes[0]], nodes[1]) || slices.Contains(s.Links[nodes[1]], nodes[0])
		if s.Kind.Has(run.HoldsMessages) {
			return between && s.Delay >= limit
		}
		return s.Kind.Has(run.DelaysSomePackets) && between &&
			s.Share*math.Exp(-float64(limit)/float64(s.Delay)) >= lossRisk
	})
}

// ClientsBehind returns the periods in which some round trips on a link of the clients take at least a time.
func ClientsBehind(in history.Input, limit time.Duration, trips int) []facts.Span {
	return whileDelayed(in, false, func(run.Kind) bool { return true }, func(longest time.Duration) bool {
		return limit > 0 && time.Duration(2*trips)*longest >= limit
	})
}

// DisksBehind returns the periods in which some disks have at least a delay, and the other running nodes are no
// majority.
func DisksBehind(in history.Input, delay time.Duration) []facts.Span {
	g := Of(in)
	delays := map[string]time.Duration{}
	count := func(s run.Injection, n int) {
		for _, name := range s.Machines {
			if s.Kind.Has(run.SlowsSyncs) {
				delays[name] += time.Duration(n) * s.Delay
			}
		}
	}
	return whileSlowed(in, count, func(from time.Duration) bool {
		var slow NodeSet
		for node, name := range g.Nodes {
			slow.Set(node, delays[name] >= delay)
		}
		e := &g.Epochs[g.At(from)]
		return !slow.Empty() && !e.IsMajority(e.RunningNodes.Minus(slow))
	})
}

// LongStalls returns the periods in which the recorded stalls of goroutines can hold up one change for at least a time.
func LongStalls(in history.Input, limit time.Duration) (all []facts.Span) {
	stalls := longestStalls(in.Delays)
	for i, s := range in.Plan.Injections {
		if stalledSteps*stalls[i+1] >= limit {
			all = append(all, facts.Span{From: s.At, To: cmp.Or(s.Until, facts.Never/2)})
		}
	}
	return facts.Joined(all)
}
