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

// whileSlowed returns the periods in which a condition holds for the faults in force that only slow things down.
func whileSlowed(in history.Input, holds func(from time.Duration, inForce []run.Injection) bool) (all []facts.Span) {
	var inForce []run.Injection
	beginning := map[time.Duration][]run.Injection{}
	moments := []time.Duration{0, facts.Never / 2}
	for _, s := range in.Plan.Injections {
		moments = append(moments, s.At, s.Until)
		if s.Skipped == "" && facts.Slows(s, in.Bounds.Sync) {
			beginning[s.At] = append(beginning[s.At], s)
		}
	}
	slices.Sort(moments)
	moments = slices.Compact(moments)
	for i, at := range moments[:len(moments)-1] {
		isOver := func(s run.Injection) bool { return 0 < s.Until && s.Until <= at }
		inForce = slices.DeleteFunc(append(inForce, beginning[at]...), isOver)
		if holds(at, inForce) {
			all = append(all, facts.Span{From: at, To: moments[i+1]})
		}
	}
	return facts.Joined(all)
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

// longestDelay returns the longest delay of one of those links. A run records only the longest delay between two zones,
// so that counts for every link.
func longestDelay(in history.Input, inForce []run.Injection, amongNodes bool) (longest time.Duration) {
	delays := map[[2]string]time.Duration{}
	for _, s := range inForce {
		for _, link := range linksOf(in, s, amongNodes) {
			delays[link] += s.Delay
			longest = max(longest, delays[link])
		}
	}
	return in.Run.ZoneDelay + longest
}

// PeersBehind returns the periods in which a link between nodes has at least a delay for every packet.
func PeersBehind(in history.Input, delay time.Duration) []facts.Span {
	return whileSlowed(in, func(_ time.Duration, inForce []run.Injection) bool {
		steady := slices.DeleteFunc(slices.Clone(inForce), func(s run.Injection) bool {
			return !s.Kind.Has(run.DelaysPackets)
		})
		return longestDelay(in, steady, true) >= delay
	})
}

// PeersLosing returns the periods in which a link between nodes loses some packets.
func PeersLosing(in history.Input) []facts.Span {
	return whileSlowed(in, func(_ time.Duration, inForce []run.Injection) bool {
		return slices.ContainsFunc(inForce, func(s run.Injection) bool {
			return s.Kind.Has(run.LosesPackets) && len(linksOf(in, s, true)) > 0
		})
	})
}

// LongTails returns the periods in which a fault between two nodes holds up some packets for at least a time, with a
// probability of lossRisk or more. The delay of a long-tail is only the mean of an exponential distribution.
func LongTails(in history.Input, nodes [2]string, limit time.Duration) []facts.Span {
	return whileSlowed(in, func(_ time.Duration, inForce []run.Injection) bool {
		return slices.ContainsFunc(inForce, func(s run.Injection) bool {
			between := slices.Contains(s.Links[nodes[0]], nodes[1]) || slices.Contains(s.Links[nodes[1]], nodes[0])
			if s.Kind.Has(run.HoldsMessages) {
				return between && s.Delay >= limit
			}
			return s.Kind.Has(run.DelaysSomePackets) && between &&
				s.Share*math.Exp(-float64(limit)/float64(s.Delay)) >= lossRisk
		})
	})
}

// ClientsBehind returns the periods in which some round trips on a link of the clients take at least a time.
func ClientsBehind(in history.Input, limit time.Duration, trips int) []facts.Span {
	return whileSlowed(in, func(_ time.Duration, inForce []run.Injection) bool {
		return limit > 0 && time.Duration(2*trips)*longestDelay(in, inForce, false) >= limit
	})
}

// DisksBehind returns the periods in which some disks have at least a delay, and the other running nodes are no
// majority.
func DisksBehind(in history.Input, delay time.Duration) []facts.Span {
	g := Of(in)
	return whileSlowed(in, func(from time.Duration, inForce []run.Injection) bool {
		var slow NodeSet
		for node, name := range g.Nodes {
			var own time.Duration
			for _, s := range inForce {
				if s.Kind.Has(run.SlowsSyncs) && slices.Contains(s.Machines, name) {
					own += s.Delay
				}
			}
			slow.Set(node, own >= delay)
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
