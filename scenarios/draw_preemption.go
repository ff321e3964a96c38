package scenarios

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
	"muster/model/seeded"
)

// Preempting says which runs of a search or a store have preemption.
type Preempting string

// The choices.
const (
	// PreemptSome draws preemption for one run in three.
	PreemptSome Preempting = ""
	PreemptAll  Preempting = "preempt"
	PreemptNone Preempting = "no-preempt"
)

// Flags returns the flags of muster that make this choice.
func (p Preempting) Flags() []string {
	return map[Preempting][]string{PreemptAll: {"--preempt"}, PreemptNone: {"--preempt=false"}}[p]
}

// Draw returns the steps that switch preemption on and off between two times, or nil for a run without it.
//
// A race needs many tries, and most need a failover or a restart as well. So preemption is not one of a Planner's
// short faults. It is drawn separately, usually for all nodes and all of the time, and added with [Plan.With].
func (p Preempting) Draw(random *rand.Rand, nodes int, from, until time.Duration) Plan {
	if p == PreemptNone || p == PreemptSome && random.IntN(3) > 0 {
		return nil
	}
	fault := Preempt(Others)
	if count := seeded.Pick(random, 1, nodes/2+1, nodes, nodes, nodes); count < nodes {
		// Nodes are named by number, because another role fails if no node is running.
		fault.On = nil
		for _, index := range slices.Sorted(slices.Values(random.Perm(nodes)[:count])) {
			fault.On = append(fault.On, Node(index+1))
		}
	}
	// Short delays leave the timing almost normal. Long delays outlast timeouts.
	fault.Delay = seeded.Pick(random, 0, 0, 0, 0, 10*time.Millisecond, time.Second)
	if third := (until - from) / 3; third > 0 && random.IntN(4) == 0 {
		from += time.Duration(random.Int64N(int64(third))).Truncate(time.Millisecond)
		until -= time.Duration(random.Int64N(int64(third))).Truncate(time.Millisecond)
	}
	return Plan{At(from, fault), At(until, PreemptOff(Victims))}
}

// With returns a copy of the plan with more steps, all in order of time. At equal times the plan's own steps come
// first.
func (p Plan) With(more Plan) Plan {
	merged := slices.Concat(p, more)
	slices.SortStableFunc(merged, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	return merged
}

// SplitPreemption separates the steps that switch preemption on and off from the other steps.
func (p Plan) SplitPreemption() (preemption, others Plan) {
	for _, step := range p {
		if step.Fault.Kind.Has(run.Preempts | run.StopsPreempting) {
			preemption = append(preemption, step)
		} else {
			others = append(others, step)
		}
	}
	return preemption, others
}
