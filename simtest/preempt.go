package simtest

import (
	"context"
	"slices"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/simulated"
	"muster/internal/search/cases"
	"muster/model/run"
	"muster/scenarios"
	"muster/simtest/simtestcore"
)

// Preempt switches preemption on until the test ends, for the given machines or else all that were booted so far. Their
// goroutines are then delayed at places that the seed chooses, which exposes races within a program. [World.Chaos] does
// the same in some seeds.
//
// If the test fails, shrinking replaces the preemption by the one or two delays that matter, and names their lines.
func (w *World) Preempt(machines ...*Machine) {
	w.Helper()
	w.Sim()
	names := w.namesOrAll("Preempt", machines)
	w.preempting = true
	phase := w.beginPhase(0, func(int) []cases.Fault {
		return []cases.Fault{{Fault: scenarios.Preempt(simtestcore.Roles(names...)...)}}
	})
	w.Go(func() { w.runPhase(phase) })
}

// CheckBlocked fails the test if goroutines of the given machines, or else of all, are blocked for good, and prints
// their stacks. Those are the ones that wait for something that no running goroutine can reach, and those that would
// wait for one lock throughout the next minute. Call it after all faults are over. It does not change the world.
func (w *World) CheckBlocked(machines ...*Machine) {
	w.Helper()
	world := w.Sim()
	names := w.namesOrAll("CheckBlocked", machines)
	found, err := simulated.On(world).Blockage(context.Background())
	if err != nil {
		w.Fatal(err)
	}
	chosen := func(name string) bool { return slices.Contains(names, name) }
	found.Machines = slices.DeleteFunc(found.Machines, func(name string) bool { return !chosen(name) })
	found.Blocked = slices.DeleteFunc(found.Blocked, func(b run.Blocked) bool {
		return !slices.ContainsFunc(b.Machines, chosen)
	})
	in := checker.Input{Run: run.Run{Blockage: found, Lasted: w.Now()}}
	in.Plan.Injections = slices.DeleteFunc(w.injector.Injections(), func(s run.Injection) bool {
		return w.preempting && s.Kind.Family() == run.SchedulingFamily // it never ends, and its delays are short
	})
	if v := simtestcore.JudgeOne(context.Background(), in, verdict.Unblocked); !v.AsExpected() {
		w.Error(violation(v))
	}
}

// namesOrAll returns the names of machines, or of all with a program if there are none.
func (w *World) namesOrAll(call string, machines []*Machine) []string {
	w.Helper()
	if len(w.machines) == 0 {
		w.Fatalf("%s needs a machine; call it after Boot or Cluster", call)
	} else if len(machines) == 0 {
		machines = w.machines
	}
	return namesOf(machines)
}
