package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/storecase"
	"muster/model/run"
	"muster/model/seeded"
	"muster/registries"
	"muster/registries/store"
	"muster/scenarios"
)

// No family uses a registry as a store, so a store has special cases for races, timers and snapshots.

// drawStoreBurst returns a case whose clients write as fast as they can, for a few seconds around one fault. A race
// shows only if many requests are in flight.
func (s *Search) drawStoreBurst(random *rand.Rand) (Case, bool) {
	c, valid := s.options.Space.storeCase(random, storecase.Burst)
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

// The ranges of the factors by which a fault is shorter or longer than its timer.
var justBelow, justAbove = [2]float64{0.8, 0.98}, [2]float64{1.05, 1.5}

// around draws a factor. Most are above 1, because more code runs after a timer has ended.
func around(random *rand.Rand) float64 {
	within := seeded.Pick(random, justBelow, justAbove, justAbove)
	return within[0] + (within[1]-within[0])*random.Float64()
}

// drawTimedStore returns a case in which each fault ends just before an election timeout or a lease does, or just
// after. A server changes its behaviour then, and faults of random lengths seldom end near that moment.
func (s *Search) drawTimedStore(random *rand.Rand) (Case, bool) {
	space := s.options.Space
	c, valid := space.storeCase(random, func(features store.Features, random *rand.Rand) scenarios.Scenario {
		drawn := storecase.DrawFor(features, seconds(random, 18, 24), random)
		drawn.Load.OperationsPerSecond = min(drawn.Load.OperationsPerSecond, 15)
		if features.Leases {
			storecase.HoldLeases(&drawn)
		}
		return drawn
	})
	if !valid {
		return c, false
	}
	deadlines := fit.DeadlinesOf(space.system(), c.Scenario)
	// After four timeouts even a split vote has been resolved, and the new leader has done some work.
	timer := seeded.Pick(random, 1, time.Duration(4)) * deadlines.Election
	if space.storeFeatures().Leases {
		timer = seeded.Pick(random, timer, deadlines.Lease, deadlines.Lease)
	}
	for end := c.Until; ; { // from the end, for as long as another fault fits
		length := time.Duration(around(random) * float64(timer)).Round(time.Millisecond)
		if length == 0 || end-length <= c.from() {
			return c, len(c.Scenario.Plan) > 0
		}
		c.Scenario.Plan = slices.Concat(s.oneFault(&c, end-length, end, random), c.Scenario.Plan)
		end = c.Scenario.Plan[0].At - 2*time.Second - time.Duration(random.IntN(3000))*time.Millisecond
	}
}

// oneFault returns the steps of a fault that lasts from one time to another.
func (s *Search) oneFault(c *Case, from, to time.Duration, random *rand.Rand) scenarios.Plan {
	// A shutdown may take this long.
	const grace = 8 * time.Second
	design := s.options.Space.system().Design
	target := scenarios.Node(1 + random.IntN(c.Scenario.Cluster.Nodes))
	// After another fault, no node may lead. Such a step is optional.
	if design.Leads && c.Scenario.Cluster.Nodes > 1 && random.IntN(4) > 0 {
		target = seeded.Pick(random, scenarios.Leader, scenarios.Leader, scenarios.Follower)
	}
	stopped := seeded.Pick(random, target, scenarios.Others)
	faults := []scenarios.Fault{scenarios.Pause(target), scenarios.Kill(stopped), scenarios.Crash(stopped)}
	if to-from > grace {
		faults = append(faults, scenarios.Terminate(target))
	}
	if c.Scenario.Cluster.Nodes > 1 {
		cut := seeded.Pick(random, scenarios.Cut(target, scenarios.Others), scenarios.Cut(scenarios.Others, target))
		faults = append(faults, scenarios.Isolate(target), scenarios.Rejecting(scenarios.Isolate(target)), cut)
	}
	// A sync that begins at any time in this period hangs. It ends after the whole delay.
	window := min(4*time.Second, (to-from)/2).Truncate(time.Millisecond)
	storesData := design.Persistent || design.Disk
	if storesData && !c.Volatile {
		hung := scenarios.SlowDisk(target, to-from)
		faults = append(faults, hung, hung)
	}
	fault := seeded.Pick(random, faults...)
	fault.Optional = true
	remedy := scenarios.Undo(fault.Kind)
	if fault.Kind == run.KindSlowDisk {
		to = from
		from = max(c.from(), from-window)
	}
	return scenarios.Plan{scenarios.At(from, fault), scenarios.At(to, remedy)}
}

// drawStoreCatchUp returns a case in which a node misses more than the short log of its leader holds. It then gets a
// snapshot, which replaces its whole state below its watches and its timers.
func (s *Search) drawStoreCatchUp(random *rand.Rand) (Case, bool) {
	space := s.options.Space
	space.shortLog = true
	c, valid := space.storeCase(random, func(features store.Features, random *rand.Rand) scenarios.Scenario {
		features.RemovesFrom = 0
		busy := space.catchUpTime(random)
		drawn := storecase.DrawFor(features, busy, random)
		for drawn.Cluster.Nodes == 1 {
			drawn = storecase.DrawFor(features, busy, random)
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

// catchUpTime draws the period of the faults for drawStoreCatchUp.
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
