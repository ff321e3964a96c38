package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/sim/machine"
)

// Goroutine is a goroutine of a running program.
type Goroutine = machine.Goroutine

// Goroutines returns the goroutines of the machine's program, without the runtime's own goroutines and frames. It
// inspects a fork, so the world is unchanged.
func (m *Machine) Goroutines() (_ []Goroutine, err error) {
	if err := m.alive(); err != nil {
		return nil, m.fail("list the goroutines of", err)
	}
	fork, err := m.world.fork()
	if err != nil {
		return nil, m.fail("list the goroutines of", err)
	}
	defer func() { err = errors.Join(err, fork.Close()) }()
	copied := fork.Machine(m.name)
	copied.status = Running // also if it is paused
	found, err := fork.inspect([]*Machine{copied}, machine.AllGoroutines)
	if err != nil {
		return nil, m.fail("list the goroutines of", err)
	}
	return slices.DeleteFunc(found[0], func(g Goroutine) bool { return len(g.Stack) == 0 }), nil
}

// Stacks returns the machine's goroutines as in a stack trace of Go, with the time that each has waited. Those with the
// same state and stack form one group. Groups that run only the standard library come last.
func (m *Machine) Stacks() (string, error) {
	all, err := m.Goroutines()
	var keys []string
	groups := map[string][]Goroutine{}
	for _, g := range all {
		key := fmt.Sprint(g.State, g.Stack, g.Creator)
		if groups[key] = append(groups[key], g); len(groups[key]) == 1 {
			keys = append(keys, key)
		}
	}
	isOfLibrary := func(key string) bool {
		return !slices.ContainsFunc(groups[key][0].Stack, func(f Frame) bool { return !f.Standard() })
	}
	ofProgram := slices.DeleteFunc(slices.Clone(keys), isOfLibrary)
	ofLibrary := slices.DeleteFunc(keys, func(key string) bool { return !isOfLibrary(key) })
	var text strings.Builder
	for _, key := range append(ofProgram, ofLibrary...) {
		group, first := groups[key], groups[key][0]
		fmt.Fprintf(&text, "\n%s: goroutine %d", m.name, first.Number)
		if len(group) > 1 {
			fmt.Fprintf(&text, " and %d more", len(group)-1)
		}
		fmt.Fprintf(&text, " [%s, %s]:\n", first.State, waitsOf(group))
		for _, frame := range first.Stack {
			fmt.Fprintf(&text, "%s\n\t%s\n", frame.Function, frame.Site())
		}
		if first.IsDeeper {
			text.WriteString("...further frames elided...\n")
		}
		if first.Creator.Function != "" && !inRuntime(first.Creator) {
			fmt.Fprintf(&text, "created by %s\n\t%s\n", first.Creator.Function, first.Creator.Site())
		}
	}
	return strings.TrimPrefix(text.String(), "\n"), err
}

// waitsOf returns how long goroutines have waited, or the range of these times.
func waitsOf(group []Goroutine) string {
	var waits []time.Duration
	for _, g := range group {
		waits = append(waits, g.Waited.Round(time.Millisecond))
	}
	if shortest, longest := slices.Min(waits), slices.Max(waits); shortest != longest {
		return fmt.Sprintf("%v to %v", shortest, longest)
	}
	return waits[0].String()
}

// inspectionLasts limits the simulated time of an inspection. It takes none, unless the processor is slow or busy.
const inspectionLasts = time.Minute

// inspect returns the selected goroutines of each machine, without the runtime's frames.
func (w *World) inspect(machines []*Machine, selected machine.Inspection) ([][]Goroutine, error) {
	found := make([][]Goroutine, len(machines))
	for i, m := range machines {
		if m.status != Running || !m.begun {
			continue
		}
		m.process.Inspect(selected)
		m.told = true
		m.schedule()
		w.settle()
		for end := w.Now() + inspectionLasts; m.process != nil; {
			var done bool
			if found[i], done = m.process.Inspected(); done {
				break
			}
			if w.Now() >= end {
				return nil, fmt.Errorf("%s was still computing after %v", m.name, inspectionLasts)
			}
			if err := w.Run(time.Millisecond); err != nil {
				return nil, err
			}
		}
		for k := range found[i] {
			found[i][k].Stack = slices.DeleteFunc(found[i][k].Stack, inRuntime)
		}
	}
	return found, w.canceled()
}

func inRuntime(f Frame) bool {
	return strings.HasPrefix(f.File, "runtime/") || strings.HasPrefix(f.File, "internal/sync/")
}
