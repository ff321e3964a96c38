package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// After a write of unknown outcome a client leaves its instance alone, and the checkers allow more states. So under
// random faults, little changes while nodes are apart. In the cases of this file, clients pause during the failover.

// split has providers that roam between the nodes, and are in several services.
var split = planned.with(map[string]int{
	"shared services": 100, "roaming": 75, "retries": 0, "gRPC": 10, "consumers": 30, "watchers": 30, "operators": 50,
	"providers": 0, "writers": 0, "rivals": 0, "servers": 0, "sparse writes": 0, "maintenance": 0, "low rate": 0,
	"long quiet": 0, "leak check": 0, "logins": 0, "extremes": 0, "long timeouts": 0,
})

// drawSplit returns a case in which the clients write while one node is cut off, paused or down. They stop about when
// it returns, so that no later write repairs a wrong merge.
func (s Space) drawSplit(random *rand.Rand) (Case, bool) {
	at := faultsFrom + seconds(random, 4, 8)
	c, valid := s.drawFrom(split, random, func(c *Case) {
		c.Until = at + downBefore + seconds(random, 5, 25)
		c.load().Stop = c.Until + seconds(random, -1, 2)
	})
	v, node := c.variety(), scenarios.Node(1+random.IntN(c.Scenario.Cluster.Nodes))
	v.QuietFrom, v.QuietFor, v.Pace = at-time.Second, downBefore, time.Second/2
	c.Scenario.Plan = c.withBackground(absence(node, at, c.Until, random))
	return c, valid && c.shares()
}

// absence returns the steps that take a node away for a period. Most cut it off, so that it still serves clients.
func absence(node scenarios.Role, from, to time.Duration, random *rand.Rand) scenarios.Plan {
	fault, remedy := scenarios.Isolate(node), scenarios.Heal()
	switch random.IntN(6) {
	case 0:
		fault, remedy = scenarios.Pause(node), scenarios.Resume(node)
	case 1:
		fault, remedy = scenarios.Kill(node), scenarios.Restart(node)
	case 2, 3:
		fault = scenarios.Rejecting(fault)
	}
	return scenarios.Plan{scenarios.At(from, fault), scenarios.At(to, remedy)}
}

// backlog has only persistent writers.
var backlog = planned.with(map[string]int{
	"writers": 100, "snapshots": 30, "short timeouts": 100, "gRPC": 0, "roaming": 0, "watchers": 20,
	"providers": 0, "shared services": 0, "rivals": 0, "servers": 0, "sparse writes": 0, "maintenance": 0,
	"low rate": 0, "leak check": 0, "logins": 0, "latency": 0,
})

// drawBacklog returns a case in which a node misses hundreds of writes, and so gets messages of the largest size. Then
// another node restarts, which may make it the leader.
func (s Space) drawBacklog(random *rand.Rand) (Case, bool) {
	const returns = faultsFrom + 9*time.Second
	if random.IntN(4) > 0 { // drawn limits would make the messages small
		s.lacks = append(slices.Clip(s.lacks), limitsFlag)
	}
	c, valid := s.drawFrom(backlog, random, func(c *Case) {
		c.Until = returns + seconds(random, 3, 5)
		c.load().Stop = returns + time.Second
	})
	c.load().OperationsPerSecond, c.load().ReadShare = 40, 0.1
	c.variety().Ballast = s.has(largeValues) && random.IntN(4) > 0
	order := random.Perm(c.Scenario.Cluster.Nodes)
	behind, other := scenarios.Node(order[0]+1), scenarios.Node(order[1]+1)
	c.Scenario.Plan = c.withBackground(scenarios.Plan{
		scenarios.At(faultsFrom, scenarios.Rejecting(scenarios.Isolate(behind))),
		scenarios.At(returns, scenarios.Heal()),
		scenarios.At(c.Until-2*time.Second, scenarios.Crash(other)), scenarios.At(c.Until, scenarios.Restart(other)),
	})
	// A registry may shorten its log only when it shuts down.
	if s.isRegistry() && random.IntN(3) > 0 {
		c.Scenario.Plan = c.Scenario.Plan.With(scenarios.Plan{
			scenarios.At(returns-time.Second, scenarios.Terminate(other, scenarios.Node(order[2]+1))),
			scenarios.At(returns, scenarios.Restart(scenarios.Victims)),
		})
	}
	return c, valid
}

// drawRestarts returns a case in which clients use the whole API. After they have stopped, all nodes restart, together
// or in turn.
func (s Space) drawRestarts(random *rand.Rand) (Case, bool) {
	stop, down := faultsFrom+seconds(random, 12, 20), seconds(random, 1, 4)
	pace := seeded.Pick(random, 0, down+seconds(random, 2, 6))
	first := stop + seconds(random, 2, 6)
	c, valid := s.drawFrom(wholeAPI, random, func(c *Case) {
		c.Until, c.load().Stop = first+time.Duration(c.Scenario.Cluster.Nodes-1)*pace+down, stop
	})
	c.Background, c.Resets = nil, false
	kind := seeded.Pick(random, run.KindCrash, run.KindKill)
	if s.isRegistry() && random.IntN(3) == 0 { // it may write snapshots and indexes only then
		kind = run.KindTerminate
	}
	for i := range c.Scenario.Cluster.Nodes {
		at, node := first+time.Duration(i)*pace, scenarios.Node(i+1)
		c.Scenario.Plan = c.Scenario.Plan.With(scenarios.Plan{
			scenarios.At(at, scenarios.Fault{Kind: kind, On: scenarios.Side(node)}),
			scenarios.At(at+down, scenarios.Restart(node)),
		})
	}
	return c, valid
}
