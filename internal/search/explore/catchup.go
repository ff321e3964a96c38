package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/runner/system/storecase"
	"muster/model/seeded"
	"muster/registries"
	"muster/scenarios"
)

// A node that has missed more than its leader's log holds gets a snapshot, which replaces its whole state below its
// subscribers and its timers. In the cases of this file the logs are short, and one node stays away for long enough.

// catchUpMix has subscribers at every node, and instances that come, change and go while a node is away.
var catchUpMix = planned.with(map[string]int{
	"providers": 100, "writers": 100, "watchers": 100, "silences": 0, "shared services": 30, "rivals": 0,
	"sparse writes": 50, "low rate": 0, "leak check": 0, "long quiet": 0, "late silence": 0, "no keepalives": 0,
	"short markers": 40, "short lease": 50, "long watches": 70,
})

// drawCatchUp returns such a case for the clients of a registry.
func (s *Search) drawCatchUp(random *rand.Rand) (Case, bool) {
	space := s.options.Space
	space.shortLog = true
	c, valid := space.drawFrom(catchUpMix, random, func(c *Case) {
		c.endFaultsAfter(space.catchUpTime(random))
		c.load().Stop = c.Until - seconds(random, 0, 5)
	})
	if valid {
		plan := space.catchUp(&c, random)
		space.silenceAround(&c, plan[0].At, random)
		c.Scenario.Plan = c.withBackground(plan)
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
		busy := space.catchUpTime(random)
		drawn := storecase.DrawFor(*features, busy, random)
		for drawn.Cluster.Nodes == 1 {
			drawn = storecase.DrawFor(*features, busy, random)
		}
		drawn.Load.WatchFor = 0
		return drawn
	})
	if valid {
		c.Scenario.Plan = space.catchUp(&c, random)
	}
	return c, valid
}

// shortensLog reports whether settings can make the nodes take snapshots within seconds. A node without such settings
// may take one only when it shuts down.
func (s Space) shortensLog() bool {
	compacts := func(r registries.Range) bool { return r.Compacts }
	return s.Configure == nil && slices.ContainsFunc(s.ranges(), compacts)
}

// catchUpTime draws the period of such a case's faults.
func (s Space) catchUpTime(random *rand.Rand) time.Duration {
	if s.shortensLog() {
		return seconds(random, 18, 24)
	}
	return seconds(random, 35, 55)
}

// catchUp returns the steps that keep a node from the others until shortly before the end of the case's faults. A node
// may then restart, during the transfer or just after it.
func (s Space) catchUp(c *Case, random *rand.Rand) scenarios.Plan {
	order := random.Perm(c.Scenario.Cluster.Nodes)
	behind := scenarios.Node(order[0] + 1)
	leaves := c.from() + seconds(random, 0, 3)
	returns := c.Until - 3*time.Second
	// After a silent cut, TCP would deliver the entries that were on their way.
	plan := scenarios.Plan{
		scenarios.At(leaves, scenarios.Rejecting(scenarios.Isolate(behind))), scenarios.At(returns, scenarios.Heal()),
	}
	// Without a short log the absence is long, and a leader that is cut off would pile up writes that it cannot commit.
	staysLong := !s.shortensLog() && s.has(persistence)
	if random.IntN(3) == 0 || staysLong {
		stop := seeded.Pick(random, scenarios.Kill, scenarios.Terminate)
		plan = scenarios.Plan{
			scenarios.At(leaves, stop(behind)), scenarios.At(returns, scenarios.Restart(behind)),
		}
	}
	if staysLong {
		// The others have time to shut down, and to elect a leader again.
		stops := returns - 18*time.Second
		for _, other := range order[1:] {
			node := scenarios.Node(other + 1)
			plan = plan.With(scenarios.Plan{
				scenarios.At(stops, scenarios.Terminate(node)),
				scenarios.At(stops+6*time.Second, scenarios.Restart(node)),
			})
		}
	}
	if random.IntN(2) == 0 {
		return plan
	}
	restarted := seeded.Pick(random, behind, behind, scenarios.Node(order[1]+1))
	at := returns + time.Duration(50+random.IntN(2500))*time.Millisecond
	stop := seeded.Pick(random, scenarios.Kill, scenarios.Crash)
	return append(plan, scenarios.At(at, stop(restarted)), scenarios.At(c.Until, scenarios.Restart(restarted)))
}
