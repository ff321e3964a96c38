package simtest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	executor "muster/internal/runner/execution"
	"muster/internal/search/cases"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/simtest/simtestcore"
)

// runPhase injects and undoes the faults of a phase, each at its time. It returns false if the test ends first.
//
// A fault that does not fit is skipped, because the test or its programs may have changed since it was saved.
func (w *World) runPhase(phase cases.Phase) bool {
	w.Helper()
	times := []time.Duration{phase.Lasts}
	for _, f := range phase.Faults {
		times = append(times, f.At, f.Until)
	}
	slices.Sort(times)
	times = slices.Compact(times)
	var inForce []cases.Fault
	var own sync.WaitGroup
	for i, at := range times {
		// A fault that waits must not delay the next step.
		latest := phase.Began + at + min((times[min(i+1, len(times)-1)]-at)/2, awaitsWrite)
		if !w.until("chaos", phase.Began+at, nil) {
			return false
		}
		w.undo(slices.DeleteFunc(slices.Clone(inForce), func(f cases.Fault) bool { return f.Until != at }))
		for _, f := range phase.Faults {
			if f.At != at {
				continue
			}
			var err error
			if !f.Kind.Known() {
				err = w.injectOwn(f, &own)
			} else if err = w.spareStopped(&f); err == nil {
				err = w.injectAny(f.Fault, latest)
			}
			if err != nil {
				w.record.SkippedFaults++
				w.note(fmt.Sprintf("%s was skipped: %v", f.Kind, err))
			} else if f.Kind.Lasts() && f.Until > 0 {
				inForce = append(inForce, f)
			}
		}
	}
	own.Wait()
	return w.until("chaos", w.Now(), nil)
}

// spareStopped removes the machines that are not running from a fault that would stop them.
func (w *World) spareStopped(f *cases.Fault) error {
	if !f.Kind.Stops() {
		return nil
	}
	running := slices.DeleteFunc(slices.Clone(f.On), func(role scenarios.Role) bool {
		m := w.program(string(role))
		return m == nil || m.machine.Status() != sim.Running
	})
	if len(running) == 0 {
		return fmt.Errorf("no program is running on %s", strings.Join(f.Machines(), ", "))
	}
	f.On = running
	return nil
}

// undo ends faults, with one step for each remedy. Restarts come last, so that programs find their disks repaired.
func (w *World) undo(faults []cases.Fault) {
	w.Helper()
	var steps []scenarios.Fault
	var stopped []*Machine
	for _, f := range faults {
		remedy := f.Kind.UndoneBy()[0]
		for _, name := range f.Machines() {
			m := w.program(name)
			if m == nil || slices.Contains(stopped, m) {
				continue
			}
			exitedOnDisk := f.Kind.MayCauseExit() && m.hasExited() && (m.hasFailed() || m.isExcused())
			if (remedy.HasOnly(run.Boots) || exitedOnDisk) && m.makeWay(f.Kind) {
				stopped = append(stopped, m)
			}
		}
		i := slices.IndexFunc(steps, func(step scenarios.Fault) bool { return step.Kind == remedy })
		if i < 0 {
			i, steps = len(steps), append(steps, scenarios.Fault{Kind: remedy})
		}
		for _, role := range f.On {
			if !remedy.Has(run.HealsNetwork) && !slices.Contains(steps[i].On, role) {
				steps[i].On = append(steps[i].On, role)
			}
		}
	}
	steps = slices.DeleteFunc(steps, func(step scenarios.Fault) bool { return step.Kind.HasOnly(run.Boots) })
	if len(stopped) > 0 {
		steps = append(steps, scenarios.Restart(simtestcore.Roles(namesOf(stopped)...)...))
	}
	for _, step := range steps {
		w.must(step, "", nil)
	}
}

// makeWay prepares for the restart that undoes a kind of fault, and reports whether the machine needs that. A program
// that has ignored its termination is killed, as a supervisor would do.
func (m *Machine) makeWay(kind run.Kind) bool {
	m.world.Helper()
	if status := m.machine.Status(); status != sim.Running && status != sim.Paused {
		return true
	} else if !kind.Has(run.Terminates) || m.expected != m.machine.BootNumber() {
		return false // the test has restarted it
	}
	m.world.must(scenarios.Kill(m.role()), "kill "+m.Name()+", which has not shut down", nil)
	return true
}

// injectOwn starts a fault that was added to a cluster.
func (w *World) injectOwn(f cases.Fault, running *sync.WaitGroup) error {
	machines := f.Machines()
	i := slices.IndexFunc(w.clusters, func(c *Cluster) bool {
		return c.ownFault(f.Kind) != nil && len(machines) > 0 && slices.Contains(c.Names(), machines[0])
	})
	if i < 0 {
		return fmt.Errorf("no cluster of %q has such a fault", machines)
	}
	text := fmt.Sprintf("inject %s on %s", f.Kind, strings.Join(machines, ", "))
	w.note(text)
	number := w.injector.Note(run.Injection{At: w.Now(), Until: w.Now(), Kind: f.Kind, Text: text, Machines: machines})
	w.stage.evidence[number] = executor.Evidence{Text: "its function has not returned"}
	inject, what := w.clusters[i].ownFault(f.Kind), fmt.Sprintf("fault %09d", number)
	running.Add(1)
	w.Go(func() {
		defer running.Done()
		if w.scheduler.wait(turn{what: what}) != nil {
			return
		}
		evidence := executor.Evidence{HadEffect: true, Text: "its function has succeeded"}
		if err := inject(); err != nil {
			evidence = executor.Evidence{Text: err.Error()}
		}
		if w.scheduler.wait(turn{what: what}) == nil {
			w.stage.evidence[number] = evidence
		}
	})
	return nil
}
