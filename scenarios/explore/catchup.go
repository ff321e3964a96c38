package explore

import (
	"math/rand/v2"
	"time"

	"muster/internal/base/pick"
	"muster/internal/system/storecase"
	"muster/scenarios"
)

// A node that has missed more than its leader's log holds gets a snapshot, which replaces its whole state below its
// subscribers and its timers. In the cases of this file the logs are short, and one node stays away for long enough.

// catchUpMix has subscribers at every node, and instances that come, change and go while a node is away.
var catchUpMix = planned.with(map[string]int{
	"providers": 100, "writers": 100, "watchers": 100, "silences": 50, "shared services": 30, "rivals": 0,
	"sparse writes": 50, "low rate": 0, "leak check": 0, "long quiet": 0, "late silence": 0, "no keepalives": 0,
	"server defaults": 0,
})

// drawCatchUp returns such a case for the clients of a registry.
func (s *Search) drawCatchUp(random *rand.Rand) (Case, bool) {
	space := s.options.Space
	space.shortLog = true
	c, valid := space.drawFrom(catchUpMix, random, func(c *Case) {
		c.endFaultsAfter(seconds(random, 14, 24))
		c.load().Stop = c.Until - seconds(random, 0, 5)
	})
	if valid {
		c.Scenario.Plan = c.withBackground(c.catchUp(random))
	}
	return c, valid
}

// drawStoreCatchUp returns such a case for the clients of a store. Their watches stay at their nodes.
func (s *Search) drawStoreCatchUp(random *rand.Rand) (Case, bool) {
	space := s.options.Space
	space.shortLog = true
	features := space.storeFeatures()
	if features == nil {
		return Case{}, false
	}
	features.RemovesFrom = 0
	c, valid := space.storeCase(random, func(random *rand.Rand) scenarios.Scenario {
		drawn := storecase.DrawFor(*features, 16*time.Second, random)
		for drawn.Cluster.Nodes == 1 {
			drawn = storecase.DrawFor(*features, 16*time.Second, random)
		}
		drawn.Load.WatchFor = 0
		return drawn
	})
	if valid {
		c.Scenario.Plan = c.catchUp(random)
	}
	return c, valid
}

// catchUp returns the steps that keep a node from the others until shortly before the end of the case's faults. A node
// may then restart, during the transfer or just after it.
func (c *Case) catchUp(random *rand.Rand) scenarios.Plan {
	order := random.Perm(c.Scenario.Cluster.Nodes)
	behind := scenarios.Node(order[0] + 1)
	leaves := c.from() + seconds(random, 0, 2)
	returns := c.Until - 3*time.Second
	// After a silent cut, TCP would deliver the entries that were on their way.
	plan := scenarios.Plan{
		scenarios.At(leaves, scenarios.Rejecting(scenarios.Isolate(behind))), scenarios.At(returns, scenarios.Heal()),
	}
	if random.IntN(4) == 0 {
		plan = scenarios.Plan{
			scenarios.At(leaves, scenarios.Kill(behind)), scenarios.At(returns, scenarios.Restart(behind)),
		}
	}
	if random.IntN(2) == 0 {
		return plan
	}
	restarted := pick.One(random, behind, behind, scenarios.Node(order[1]+1))
	at := returns + time.Duration(50+random.IntN(2500))*time.Millisecond
	stop := pick.One(random, scenarios.Kill, scenarios.Crash)
	return append(plan, scenarios.At(at, stop(restarted)), scenarios.At(c.Until, scenarios.Restart(restarted)))
}
