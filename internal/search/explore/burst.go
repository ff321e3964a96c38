package explore

import (
	"math/rand/v2"
	"time"

	"muster/internal/runner/system/storecase"
	"muster/model/seeded"
	"muster/scenarios"
)

// A race shows only if many requests are in flight. The cases of this file afford that, because their clients work for
// just a few seconds, around one fault.

// drawBurst returns a case in which rivals at all nodes write and read the same instances as fast as they can.
func (s *Search) drawBurst(random *rand.Rand) (Case, bool) {
	space := s.options.Space
	c, valid := space.drawFrom(contest.with(map[string]int{"watchers": 40}), random, func(c *Case) {
		c.endFaultsAfter(4 * time.Second)
		c.load().Stop = c.Until
		space.maybeOneNode(c, random)
	})
	if !valid || c.variety().Rivals == 0 {
		return c, false
	}
	c.variety().Rivals = 9
	c.variety().RivalPace = c.stretched(seeded.Pick[time.Duration](random, 50, 100) * time.Millisecond)
	c.Scenario.Plan = c.withBackground(s.burstFault(&c, random))
	return c, true
}

// drawStoreBurst is like drawBurst for the clients of a store.
func (s *Search) drawStoreBurst(random *rand.Rand) (Case, bool) {
	features := s.options.Space.storeFeatures()
	if features == nil {
		return Case{}, false
	}
	c, valid := s.options.Space.storeCase(random, func(random *rand.Rand) scenarios.Scenario {
		return storecase.Burst(*features, random)
	})
	if !valid {
		return c, false
	}
	// Otherwise a sync takes no time, and no fault meets one.
	if delay := seeded.Pick[time.Duration](random, 0, 2, 10, 30) * time.Millisecond; delay > 0 {
		c.Background = scenarios.Plan{scenarios.At(c.from(), scenarios.SlowDisk(scenarios.Others, delay))}
	}
	c.Scenario.Plan = c.withBackground(s.burstFault(&c, random))
	return s.options.Space.preempt(c, random), true
}

// burstFault returns the steps of one fault that ends with the case's faults. It may only make a node slow, so that its
// requests overlap with whole operations at the others. Its connections may then also break again and again, because
// one break seldom comes between a request's effect and its answer.
func (s *Search) burstFault(c *Case, random *rand.Rand) scenarios.Plan {
	if c.Scenario.Cluster.Nodes > 1 && random.IntN(2) == 0 {
		node := scenarios.Node(1 + random.IntN(c.Scenario.Cluster.Nodes))
		delay := seeded.Pick[time.Duration](random, 40, 80, 150) * time.Millisecond
		plan := scenarios.Plan{scenarios.At(c.from(), scenarios.SlowLink(node, scenarios.Others, delay))}
		if random.IntN(2) == 0 {
			reset := scenarios.ResetConnections(scenarios.Side(node), scenarios.Side(scenarios.Others))
			pause := 12 * delay // enough to connect again, and to send a request
			for at := c.from() + pause; at < c.Until; at += pause {
				plan = append(plan, scenarios.At(at, reset))
			}
		}
		return append(plan, scenarios.At(c.Until, scenarios.Heal()))
	}
	room := (c.Until - c.from()).Milliseconds()
	length := time.Duration(room/8+random.Int64N(room*3/4)) * time.Millisecond
	return s.oneFault(c, c.Until-length, c.Until, random)
}
