package explore

import (
	"math/rand/v2"
	"time"

	"muster/internal/base/pick"
	"muster/model/run"
	"muster/scenarios"
)

// A fault may leave damage that shows only later. The cases of this file pile up many faults before they look for it.

// worn is a checkup that keeps its frame.
var worn = checkup.with(planned.percents).with(map[string]int{
	"rivals": 0, "watchers": 30, "maintenance": 0, "batches": 20, "gRPC": 15, "logins": 0,
})

// drawWear returns a checkup after each node has had a fault that outlasts the timeouts of its peers. No node restarts,
// because that would repair its memory.
func (s Space) drawWear(random *rand.Rand) (Case, bool) {
	const turn = 20 * time.Second
	c, valid := s.drawFrom(worn, random, func(c *Case) { c.endFaultsAfter(3 * turn) })
	var plan scenarios.Plan
	nodes := random.Perm(3)
	for i, kind := range random.Perm(3) {
		node, end := scenarios.Node(nodes[i]+1), faultsFrom+time.Duration(i+1)*turn
		cut := pick.One(random, scenarios.Cut(node, scenarios.Others), scenarios.Cut(scenarios.Others, node))
		steps := [][2]scenarios.Fault{
			{scenarios.Pause(node), scenarios.Resume(node)},
			{scenarios.Isolate(node), scenarios.Heal()},
			{pick.One(random, cut, scenarios.Rejecting(cut)), scenarios.Heal()},
		}[kind]
		plan = append(plan, scenarios.At(end-seconds(random, 11, 18), steps[0]), scenarios.At(end, steps[1]))
	}
	c.Scenario.Plan = c.withBackground(plan)
	return c, valid
}

// crashLoop has writers that are slow enough for a log to rest between two crashes.
var crashLoop = backlog.with(map[string]int{"snapshots": 80, "low rate": 100, "watchers": 0})

// drawCrashLoop returns a case in which nodes stop again and again, often while they recover from the last time.
func (s Space) drawCrashLoop(random *rand.Rand) (Case, bool) {
	const crashes = 10
	var plan scenarios.Plan
	at, node := faultsFrom, scenarios.Node(1)
	for range crashes {
		node = pick.One(random, node, scenarios.Node(1+random.IntN(3)))
		at += time.Duration(1+random.IntN(pick.One(random, 100, 1000, 3000))) * time.Millisecond
		fault := pick.One(random, scenarios.Crash, scenarios.Kill, scenarios.TornCrash)(node)
		plan = append(plan, scenarios.At(at, fault))
		if fault.Kind == run.KindTornCrash {
			at += 2 * time.Second // it waits for a write
		}
		at += pick.One[time.Duration](random, 100, 2000, 5000) * time.Millisecond
		plan = append(plan, scenarios.At(at, scenarios.Restart(node)))
	}
	clients := crashLoop
	if !s.has(persistence) {
		clients = clients.with(map[string]int{"shared services": 100})
	}
	c, valid := s.drawFrom(clients, random, func(c *Case) { c.endFaultsAfter(at - faultsFrom) })
	c.load().OperationsPerSecond, c.load().ReadShare = pick.One(random, 2.0, 4), 0.2
	c.variety().Ballast = s.has(largeValues) && random.IntN(2) == 0 // an entry then spans sectors
	c.Background, c.Scenario.Plan = nil, plan
	return c, valid
}
