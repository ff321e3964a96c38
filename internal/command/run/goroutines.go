package run

import (
	"context"
	"fmt"
	"strings"

	"muster/internal/base/words"
	"muster/model/run"
	"muster/scenarios/simulated"
	"muster/sim"
)

// The values of Simulation.Blocked.
const (
	reportBlocked = "report"
	failBlocked   = "fail"
	ignoreBlocked = "ignore"
)

// BlockedModes lists the values of Simulation.Blocked, the default first.
var BlockedModes = []string{reportBlocked, failBlocked, ignoreBlocked}

// stacksShown limits the stacks of blocked goroutines that are printed.
const stacksShown = 20

// reportDelays prints the effect of each fault that delays goroutines.
func (s Simulation) reportDelays(stage *simulated.Stage, faults []fault) {
	for i, f := range faults {
		if f.kind != run.KindPreempt && f.kind != run.KindDelay || f.at > s.Limit {
			continue
		}
		switch evidence := stage.Evidence(i + 1); {
		case !evidence.Bit:
			fmt.Fprintf(s.Stderr, "warning: %s at %v had no effect: %s\n", f.text, f.at, evidence.Text)
		case f.kind == run.KindPreempt && !s.Delays:
			fmt.Fprintf(s.Stderr, "%s: %s; --delays lists each delay\n", f.text, evidence.Text)
		default:
			fmt.Fprintf(s.Stderr, "%s: %s\n", f.text, evidence.Text)
		}
	}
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
			s.printGoroutines(m)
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

// printGoroutines prints each distinct stack of a program once.
func (s Simulation) printGoroutines(m *sim.Machine) {
	all, err := m.Goroutines()
	if err != nil {
		fmt.Fprintf(s.Stderr, "warning: %v\n", err)
	}
	var stacks []string
	numbers := map[string][]int64{}
	for _, g := range all {
		stack := "[" + g.State + "]:"
		for _, frame := range g.Stack {
			stack += fmt.Sprintf("\n    %s\n    \t%s", frame.Function, frame.Site())
		}
		if numbers[stack] = append(numbers[stack], g.Number); len(numbers[stack]) == 1 {
			stacks = append(stacks, stack)
		}
	}
	for _, stack := range stacks {
		more := ""
		if n := len(numbers[stack]); n > 1 {
			more = fmt.Sprintf(" and %d more", n-1)
		}
		fmt.Fprintf(s.Stderr, "%s: goroutine %d%s %s\n", m.Name(), numbers[stack][0], more, stack)
	}
}

// reportBlocked prints the goroutines that are blocked for good, and returns the ones that fail the run.
//
// By default no goroutine fails the run. A program may leak by design, and a lock may be held because a fault is still
// active.
func (s Simulation) reportBlocked(ctx context.Context, stage *simulated.Stage) (failed []string, err error) {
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
	switch {
	case len(found.Blocked) == 0:
	case s.Blocked == failBlocked:
		return []string{found.Blocked[0].String()}, nil
	default:
		fmt.Fprintln(s.Stderr, "warning: goroutines are blocked for good; with --blocked fail, that fails the run")
	}
	return nil, nil
}
