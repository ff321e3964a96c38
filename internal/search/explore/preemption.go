package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker"
	"muster/internal/search"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// preempt draws whether and where a case has preemption on top of its faults.
func (s Space) preempt(c Case, random *rand.Rand) Case {
	if !c.allows(run.KindPreempt) {
		return c
	}
	if steps := s.Preempting.Draw(random, c.Scenario.Cluster.Nodes, c.from(), c.Until); len(steps) > 0 {
		c.Scenario.Plan = c.Scenario.Plan.With(steps)
		c.contend(random)
	}
	return c
}

// preemptAlone returns the case with preemption of all nodes in place of its faults. A short case gets more time,
// because a site is slow only in some seconds.
func preemptAlone(c Case, random *rand.Rand) Case {
	c.forgetPlan()
	s := &c.Scenario
	if c.Allowed == nil && !c.slow() {
		const more = 20 * time.Second
		c.Until += more
		*s = s.Delayed(c.from(), more)
	}
	s.Cluster.Spares, c.Background, s.Plan = 0, nil, scenarios.Plan{
		scenarios.At(c.from(), scenarios.Preempt(scenarios.Others)),
		scenarios.At(c.Until, scenarios.PreemptOff(scenarios.Victims)),
	}
	c.contend(random)
	return c
}

// contend makes the clients busy, and lets them act in lockstep. A delay shows a race only if a rival request arrives
// during it.
func (c *Case) contend(random *rand.Rand) {
	switch load := &c.Scenario.Load; {
	case c.Allowed != nil: // its load is busy already
	case c.Fuzz:
		load.Lockstep = time.Second / 2
	case c.shares():
		load.Variety.Pace, load.Lockstep = time.Second/2, seeded.Pick(random, time.Second/4, time.Second/2)
	case c.provides():
		load.OperationsPerSecond = max(load.OperationsPerSecond, 6/c.stretched(time.Second).Seconds())
		load.Lockstep = seeded.Pick(random, time.Second/4, time.Second/2)
	default:
		load.OperationsPerSecond = max(load.OperationsPerSecond, min(60, 2*c.highestRate()))
		load.Lockstep = seeded.Pick(random, time.Second/20, time.Second/10)
		load.ReadShare = max(load.ReadShare, 0.5) // a wrong state may last only until the next write
	}
}

// maxDelays limits the delays that the corpus keeps of a run, which has thousands.
const maxDelays = 32

// sampleDelays returns delays of a run during which a node could be stopped, each at another site. Every site has the
// same chance, however often it was reached.
func sampleDelays(in checker.Input, from, until time.Duration) []Moment {
	nodes, random := in.Run.Nodes(), rand.New(rand.NewPCG(in.Run.Seed, uint64(len(in.Delays))))
	var all []Moment
	for _, d := range in.Delays {
		m := Moment{At: d.T, For: d.For, Node: slices.Index(nodes, d.Machine) + 1, Label: d.Site()}
		if m.Node == 0 || m.At < from || m.At+m.For+search.JustAfter >= until ||
			leaving(in.Plan, d.Machine, m.At+m.For) {
			continue
		}
		all = append(all, m)
	}
	sample := oneForEachLabel(all, random)
	return sample[:min(len(sample), maxDelays)]
}

// oneForEachLabel draws one of the moments with each label, and returns them in random order.
func oneForEachLabel(all []Moment, random *rand.Rand) (sample []Moment) {
	index, seen := map[string]int{}, map[string]int{}
	for _, m := range all {
		if seen[m.Label]++; seen[m.Label] == 1 {
			index[m.Label], sample = len(sample), append(sample, m)
		} else if random.IntN(seen[m.Label]) == 0 {
			sample[index[m.Label]] = m
		}
	}
	random.Shuffle(len(sample), func(i, j int) { sample[i], sample[j] = sample[j], sample[i] })
	return sample
}

// aimAtDelay returns a variation in which a node crashes or is killed while one of its goroutines is delayed, or false
// if that is impossible. The fault comes late in the delay, when the other goroutines have got furthest.
func (s *Search) aimAtDelay(parent Case, m Moment, random *rand.Rand) (branch, bool) {
	kind, at := seeded.Pick(random, run.KindCrash, run.KindKill), m.At+m.For-m.For/8
	p := s.planner(parent.before(m.At), random)
	if !parent.allows(kind) || !p.Inject(at, kind, scenarios.Node(m.Node)) {
		return branch{}, false
	}
	p.of.Aim = fmt.Sprintf("a %s while a goroutine was delayed at %s", kind, m.Label)
	return p.branch(parent, m.At, at.Truncate(time.Millisecond)+time.Millisecond)
}
