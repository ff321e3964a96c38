package run

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/model/words"
	"muster/sim"
)

// The values of Simulation.Blocked.
const (
	reportBlocked = "report"
	failBlocked   = "fail"
	ignoreBlocked = "ignore"
)

// BlockedModes lists the values of Simulation.Blocked, the default first.
var BlockedModes = []string{failBlocked, reportBlocked, ignoreBlocked}

// stacksShown limits the stacks of blocked goroutines that are printed.
const stacksShown = 20

// reportDelays prints the effect of each fault that delays goroutines, and describes those that had none.
func (s Simulation) reportDelays(stage *simulated.Stage, faults []fault) (idle []string) {
	for i, f := range faults {
		if !f.kind.Has(run.Preempts) && !f.kind.HasOnly(run.DelaysGoroutine) {
			continue
		}
		switch evidence := stage.Evidence(i + 1); {
		case !evidence.HadEffect:
			idle = append(idle, fmt.Sprintf("%s at %v had no effect: %s", f.text, f.at, evidence.Text))
		case f.kind.Has(run.Preempts) && !s.Delays:
			fmt.Fprintf(s.Stderr, "%s: %s; --delays lists each delay\n", f.text, evidence.Text)
		default:
			fmt.Fprintf(s.Stderr, "%s: %s\n", f.text, evidence.Text)
		}
	}
	return idle
}

func isAlive(m *sim.Machine) bool { return m.Status() == sim.Running || m.Status() == sim.Paused }

// reportRunning names the programs that have not exited, and prints their goroutines if that was requested.
func (s Simulation) reportRunning(world *sim.World) {
	var names []string
	for _, m := range world.Machines() {
		if !isAlive(m) {
			continue
		}
		names = append(names, m.Name())
		if s.Goroutines {
			stacks, err := m.Stacks()
			if err != nil {
				stacks = fmt.Sprintf("warning: %v\n", err)
			}
			fmt.Fprintln(s.Stderr, stacks)
		}
	}
	hint := "; --goroutines prints the stacks"
	if s.Goroutines {
		hint = ""
	}
	if len(names) > 0 {
		fmt.Fprintf(s.Stderr, "%s %s still running at the end (--for %v)%s\n",
			words.SomeOf(names), words.Were(len(names)), s.Limit, hint)
	}
}

// reportBlocked prints the goroutines that are blocked for good, and returns them if they count against the run.
func (s Simulation) reportBlocked(ctx context.Context, stage *simulated.Stage) ([]run.Blocked, error) {
	if s.Blocked == ignoreBlocked {
		return nil, nil
	}
	found, err := stage.Blockage(ctx)
	switch {
	case err != nil && (s.Blocked == failBlocked || ctx.Err() != nil):
		return nil, err
	case err != nil:
		fmt.Fprintf(s.Stderr, "warning: %v\n", err)
		return nil, nil
	}
	for _, b := range found.Blocked[:min(len(found.Blocked), stacksShown)] {
		proof := "no goroutine that can run refers to what they wait for"
		if !b.Unreachable {
			proof = fmt.Sprintf("they still waited for the lock %v after the end", found.Patience)
		}
		fmt.Fprintf(s.Stderr, "%s\n  %s\n    %s\n", b, proof, strings.ReplaceAll(b.Traceback(), "\n", "\n    "))
	}
	if more := len(found.Blocked) - stacksShown; more > 0 {
		fmt.Fprintf(s.Stderr, "stacks of blocked goroutines that are not shown: %d\n", more)
	}
	if s.Blocked != failBlocked {
		return nil, nil
	}
	return found.Blocked, nil
}

// remainingFault returns a fault that is in force at the end of the run, and may keep a program from releasing a lock.
func remainingFault(faults []fault) (_ fault, found bool) {
	for i, f := range faults {
		undoes := func(later fault) bool { return slices.Contains(later.kind.Undoes(), f.kind) }
		obstructs := f.kind.Lasts() && f.kind.Family() != run.SchedulingFamily
		if obstructs && !slices.ContainsFunc(faults[i+1:], undoes) {
			return f, true
		}
	}
	return fault{}, false
}

// conclude returns the error for the programs that have failed and the goroutines that are blocked, or nil. As with the
// property unblocked, waiting for a lock proves nothing while a fault is in force.
func (s Simulation) conclude(failed, idle []string, blocked []run.Blocked, faults []fault) error {
	remaining, hasFault := remainingFault(faults)
	if at := slices.IndexFunc(blocked, func(b run.Blocked) bool { return b.Unreachable || !hasFault }); at >= 0 {
		failed = append(failed, blocked[at].String())
	}
	switch {
	case len(failed) > 0:
		return exit.Unexpectedf("failed: %s", strings.Join(failed, ", "))
	case len(blocked) > 0:
		return exit.Failedf("undecided: goroutines kept waiting for a lock, but %s was still in force; undo it with --at",
			remaining.text)
	case len(idle) > 0:
		return exit.Failedf("undecided: %s", strings.Join(idle, "; "))
	}
	return nil
}
