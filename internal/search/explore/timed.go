package explore

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/storecase"
	"muster/model"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// A server changes its behaviour when one of its timers ends, and faults of random lengths seldom end near that moment.
// In the cases of this file, each fault ends just before a timer does, or just after.

// timer selects one of the times of a fitted case. It returns 0 if the system has no such timer.
type timer func(fit.Deadlines) time.Duration

func election(d fit.Deadlines) time.Duration  { return d.Election }
func lease(d fit.Deadlines) time.Duration     { return d.Lease }
func retention(d fit.Deadlines) time.Duration { return d.Retention }

// expiredRetention is when nothing is left of an instance whose client died as the fault began.
func expiredRetention(d fit.Deadlines) time.Duration {
	if d.Retention == 0 {
		return 0
	}
	return d.Lease + d.Retention
}

// elections is the time in which even a split vote has been resolved, and the new leader has done some work.
func elections(d fit.Deadlines) time.Duration { return 4 * d.Election }

// The ranges of the factors by which a fault is shorter or longer than its timer.
var justBelow, justAbove = [2]float64{0.8, 0.98}, [2]float64{1.05, 1.5}

// around draws a factor. Most are above 1, because more code runs after a timer has ended.
func around(random *rand.Rand) float64 {
	within := seeded.Pick(random, justBelow, justAbove, justAbove)
	return within[0] + (within[1]-within[0])*random.Float64()
}

// longestTimed limits the length of a fault, to keep the case affordable.
const longestTimed = 4 * time.Minute

// timedMix has clients that notice a lost or a lingering instance at every node, and few requests.
var timedMix = planned.with(map[string]int{
	"providers": 100, "writers": 100, "low rate": 40, "silences": 0, "watchers": 70, "shared services": 15, "rivals": 0,
	"sparse writes": 0, "leak check": 0, "long quiet": 0, "short lease": 50, "server defaults": 45,
})

// retainingMix also shortens the retention, where that is the clients' choice.
var retainingMix = timedMix.with(map[string]int{"short markers": 100})

// watchingMix has watchers, and markers that they must not miss.
var watchingMix = timedMix.with(map[string]int{"short markers": 0, "watched markers": 100, "watchers": 100})

// watchedRetention leaves a watcher the time to recover from a fault before a marker ends.
func watchedRetention(d fit.Deadlines) time.Duration { return d.Retention / 3 }

// drawRetention returns a case whose faults are sized by the retention.
func (s *Search) drawRetention(random *rand.Rand) (Case, bool) {
	if s.options.Space.has(markers) && random.IntN(3) == 0 {
		return drawTimed(watchingMix, watchedRetention)(s, random)
	}
	return drawTimed(retainingMix, retention, expiredRetention, expiredRetention)(s, random)
}

// drawTimed returns a function that draws a fitted case with a mix, for one of some timers.
func drawTimed(m mix, timers ...timer) func(*Search, *rand.Rand) (Case, bool) {
	return func(s *Search, random *rand.Rand) (Case, bool) {
		space := s.options.Space
		of := seeded.Pick(random, timers...)
		return s.timed(of, random, func(room time.Duration, random *rand.Rand) (Case, bool) {
			room /= time.Duration(space.system().Timers.Stretch())
			return space.drawFrom(m, random, func(c *Case) {
				c.endFaultsAfter(room)
				c.load().Stop = c.Until + seeded.Pick[time.Duration](random, -2, workAfter/time.Second)*time.Second
				space.maybeOneNode(c, random)
			})
		})
	}
}

// drawTimedStore is like drawTimed for the clients of a store, whose leases are short.
func (s *Search) drawTimedStore(random *rand.Rand) (Case, bool) {
	features := s.options.Space.storeFeatures()
	if features == nil {
		return Case{}, false
	}
	of := seeded.Pick[timer](random, election, elections)
	if features.Leases {
		of = seeded.Pick(random, of, lease, lease)
	}
	return s.timed(of, random, func(room time.Duration, random *rand.Rand) (Case, bool) {
		return s.options.Space.storeCase(random, func(random *rand.Rand) scenarios.Scenario {
			drawn := storecase.DrawFor(*features, room+6*time.Second, random)
			drawn.Load.OperationsPerSecond = min(drawn.Load.OperationsPerSecond, 15)
			if features.Leases {
				storecase.HoldLeases(&drawn)
			}
			return drawn
		})
	})
}

// timed returns a case whose faults are sized by a timer. draw returns a fitted case with some room for faults.
//
// The timer depends on the case's settings and clients, and the room on the timer. So a first draw finds the timer, and
// a second one with the same choices makes room for it.
func (s *Search) timed(
	of timer, random *rand.Rand, draw func(room time.Duration, random *rand.Rand) (Case, bool),
) (Case, bool) {
	const usualRoom, before = 12 * time.Second, 4 * time.Second
	space := s.options.Space
	choices := random.Uint64()
	factor := around(random)
	c, valid := draw(usualRoom, rand.New(rand.NewPCG(choices, 0)))
	length := func() time.Duration {
		return time.Duration(factor * float64(of(fit.DeadlinesOf(space.system(), c.Scenario)))).Round(time.Millisecond)
	}
	if !valid || length() == 0 || length() > longestTimed {
		return c, false
	}
	if needed := (before + length()).Round(time.Second) + time.Second; needed > usualRoom {
		c, valid = draw(needed, rand.New(rand.NewPCG(choices, 0)))
	}
	// From the end, for as long as another fault fits.
	var plan scenarios.Plan
	began := c.Until
	for end := c.Until; valid && length() > 0 && end-length() > c.from(); factor = around(random) {
		began = end - length()
		plan = slices.Concat(s.oneFault(&c, began, end, random), plan)
		end = plan[0].At - 2*time.Second - time.Duration(random.IntN(3000))*time.Millisecond
	}
	if len(plan) == 0 {
		return c, false
	}
	space.silenceAround(&c, began, random)
	c.Scenario.Plan = c.withBackground(plan)
	return c, true
}

// silenceAround lets one provider die some seconds before a time, and one just after it. Their leases then end during
// a fault that begins at that time, or just after it.
// Nothing is promised about the dead instances of a system that preserves them.
func (s Space) silenceAround(c *Case, at time.Duration, random *rand.Rand) {
	if c.load().Store != "" || !c.heartbeats() || s.system().Design.Preserves {
		return
	}
	load := c.load()
	load.Silences = []model.Silence{
		{Client: 1, From: max(load.WarmUp+2*time.Second, at-seconds(random, 1, 8))},
		{Client: 2, From: at + seconds(random, 0, 2)},
	}
	bounds := c.Scenario.Bounds.OrDefaults()
	if s.system().Promises(verdict.Expiry) && !slices.Contains(s.Ignored, verdict.Expiry) {
		c.expect(verdict.Expiry)
		// A new leader may restart the leases.
		expired := c.Until + bounds.Converge + bounds.RemovedAfter + bounds.ExpirySlack
		c.Scenario.Lasts = max(c.Scenario.Lasts, expired+rareObservations)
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
