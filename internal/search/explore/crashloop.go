package explore

import (
	"math/rand/v2"
	"time"

	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// crashLoop has writers that are slow enough for a log to rest between two crashes.
var crashLoop = backlog.with(map[string]int{"snapshots": 80, "low rate": 100, "watchers": 0})

// drawCrashLoop returns a case in which nodes stop again and again, often while they recover from the last time.
func (s Space) drawCrashLoop(random *rand.Rand) (Case, bool) {
	const crashes = 10
	var plan scenarios.Plan
	at, node := faultsFrom, scenarios.Node(1)
	for range crashes {
		node = seeded.Pick(random, node, scenarios.Node(1+random.IntN(3)))
		at += time.Duration(1+random.IntN(seeded.Pick(random, 100, 1000, 3000))) * time.Millisecond
		fault := seeded.Pick(random, scenarios.Crash, scenarios.Kill, scenarios.TornCrash)(node)
		plan = append(plan, scenarios.At(at, fault))
		if fault.Kind == run.KindTornCrash {
			at += 2 * time.Second // it waits for a write
		}
		at += seeded.Pick[time.Duration](random, 100, 2000, 5000) * time.Millisecond
		plan = append(plan, scenarios.At(at, scenarios.Restart(node)))
	}
	clients := crashLoop
	if !s.has(persistence) {
		clients = clients.with(map[string]int{"shared services": 100})
	}
	c, valid := s.drawFrom(clients, random, func(c *Case) { c.endFaultsAfter(at - faultsFrom) })
	c.load().OperationsPerSecond, c.load().ReadShare = seeded.Pick(random, 2.0, 4), 0.2
	c.variety().Ballast = s.has(largeValues) && random.IntN(2) == 0 // an entry then spans sectors
	c.Background, c.Scenario.Plan = nil, plan
	return c, valid
}
