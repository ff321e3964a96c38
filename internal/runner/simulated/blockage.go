package simulated

import (
	"cmp"
	"context"
	"slices"
	"time"

	"muster/model/run"
	"muster/sim"
)

// patience is how long a goroutine must wait for one lock to count as deadlocked. A program may hold a lock across a
// request, and after a cut TCP can take as long as the cut lasted to deliver the request.
const patience = time.Minute

// Blockage returns the goroutines of the running nodes that are blocked for good. It looks at a fork, so the run does
// not change. On a stage from On, all machines are nodes.
func (s *Stage) Blockage(ctx context.Context) (*run.Blockage, error) {
	s.resume(ctx)
	return blockageOf(s.machines[:s.nodes], s.world.Blocked)
}

// blockageOf examines the running nodes with their world's Blocked or BlockedInPlace.
func blockageOf(
	nodes []*sim.Machine, blocked func(time.Duration, ...*sim.Machine) ([]sim.Blocked, error),
) (*run.Blockage, error) {
	found := &run.Blockage{Patience: patience}
	var running []*sim.Machine
	for _, m := range nodes {
		if m.Status() == sim.Running {
			running, found.Machines = append(running, m), append(found.Machines, m.Name())
		}
	}
	if len(running) == 0 {
		return found, nil
	}
	goroutines, err := blocked(patience, running...)
	if err != nil {
		return nil, err
	}
	found.Blocked = groupBlocked(goroutines)
	return found, nil
}

// groupBlocked groups goroutines with the same stack. Deadlocks come first, and otherwise the groups are in source
// order.
func groupBlocked(goroutines []sim.Blocked) (groups []run.Blocked) {
	for _, g := range goroutines {
		one := run.Blocked{Reason: g.Reason, Unreachable: g.Leaked}
		for _, frame := range g.Stack {
			one.Stack = append(one.Stack, run.Frame(frame))
		}
		at := slices.IndexFunc(groups, func(other run.Blocked) bool {
			return other.Reason == one.Reason && other.Unreachable == one.Unreachable &&
				slices.Equal(other.Stack, one.Stack)
		})
		if at < 0 {
			one.Caller = run.Frame(g.Caller())
			at, groups = len(groups), append(groups, one)
		}
		groups[at].Goroutines++
		if !slices.Contains(groups[at].Machines, g.Machine) {
			groups[at].Machines = append(groups[at].Machines, g.Machine)
		}
	}
	slices.SortStableFunc(groups, func(a, b run.Blocked) int {
		switch {
		case a.Deadlocked() == b.Deadlocked():
			return cmp.Or(cmp.Compare(a.Caller.File, b.Caller.File), cmp.Compare(a.Caller.Line, b.Caller.Line))
		case a.Deadlocked():
			return -1
		}
		return 1
	})
	return groups
}
