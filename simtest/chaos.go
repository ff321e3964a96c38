package simtest

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"muster/internal/search/cases"
	"muster/model/run"
	"muster/simtest/simtestcore"
)

// ChaosOption is an argument of [World.Chaos]: a *Cluster, a *Machine, or the result of [Only], [Except], [Minority] or
// [LongOutages].
type ChaosOption interface{ configure(*chaosSettings) }

type chaosSettings struct {
	clusters       []*Cluster
	singles        []*Machine
	only, except   []run.Kind
	minority, long bool
}

type chaosOption func(*chaosSettings)

func (o chaosOption) configure(s *chaosSettings) { o(s) }
func (c *Cluster) configure(s *chaosSettings)    { s.clusters = append(s.clusters, c) }
func (m *Machine) configure(s *chaosSettings)    { s.singles = append(s.singles, m) }

// Only limits chaos to some kinds of faults, such as "crash" and "partition", or families: "network", "machine",
// "clock", "disk" and "scheduling".
//
//	network     isolate, partition, cut, clogged-link, slow-link, long-tail, lossy-link, reset-connections
//	machine     crash, torn-crash, kill, terminate, pause, slow-cpu
//	clock       clock-offset, clock-drift, clock-jump, clock-freeze, clock-strobe
//	disk        slow-disk, disk-errors, full-disk
//	scheduling  preempt
func Only(kinds ...run.Kind) ChaosOption {
	return chaosOption(func(s *chaosSettings) { s.only = append(s.only, kinds...) })
}

// Except leaves out kinds or families of faults; see [Only].
func Except(kinds ...run.Kind) ChaosOption {
	return chaosOption(func(s *chaosSettings) { s.except = append(s.except, kinds...) })
}

// Minority leaves a majority of each cluster without faults at all times, apart from preemption. It does not limit the
// faults of machines that are given one by one.
func Minority() ChaosOption { return chaosOption(func(s *chaosSettings) { s.minority = true }) }

// LongOutages stretches the faults, so that each lasts for a good part of the phase: minutes in a phase of five.
// Without it, only some seeds do so, and only in a phase of 100 seconds or more.
func LongOutages() ChaosOption { return chaosOption(func(s *chaosSettings) { s.long = true }) }

// Chaos injects faults for the duration d, and undoes them all before it returns. The seed chooses a few kinds, and
// their times, targets and strength. Up to three are in force at a time, and they may stop all machines.
//
// The targets are the clusters and machines among the options, or else all machines with a program. A program that
// exits while its disk fails or is full is restarted after the repair. Any other exit fails the test as usual.
//
// If the test fails, its faults are shrunk and saved; see [Run].
//
// Undoing its faults may also heal the test's own cuts. A program that still runs when a terminate ends is killed. If
// a program takes long to shut down after a disk error, use Except("disk-errors", "full-disk").
func (w *World) Chaos(d time.Duration, options ...ChaosOption) {
	w.Helper()
	w.Sim()
	space, err := w.space(d, options)
	if err != nil {
		w.Fatalf("chaos for %v: %v", d, err)
	}
	phase := w.beginPhase(d, func(number int) []cases.Fault {
		return w.execution.draw.Faults(number, space, w.stream(fmt.Sprint("chaos/", number)))
	})
	if !w.runPhase(phase) {
		w.Fatalf("chaos for %v: %v", d, errOver)
	}
}

// beginPhase records and returns the next phase of faults: the one that was given, or else a new one.
func (w *World) beginPhase(lasts time.Duration, draw func(number int) []cases.Fault) cases.Phase {
	phase, actual := cases.Phase{Lasts: lasts}, &w.record.Actual
	if number, given := len(actual.Phases), w.execution.given.Phases; number < len(given) {
		phase = given[number]
		phase.Faults = slices.Clone(phase.Faults)
	} else {
		phase.Faults = draw(number)
	}
	phase.Began = w.Now()
	actual.Phases = append(actual.Phases, phase)
	w.drive(phase.Began + phase.Lasts)
	return phase
}

// space returns what the options of Chaos allow.
func (w *World) space(d time.Duration, options []ChaosOption) (simtestcore.Space, error) {
	var s chaosSettings
	for _, option := range options {
		option.configure(&s)
	}
	if len(s.clusters)+len(s.singles) == 0 {
		s.clusters = w.clusters
		s.singles = slices.DeleteFunc(slices.Clone(w.machines), func(m *Machine) bool {
			return slices.ContainsFunc(w.clusters, func(c *Cluster) bool { return slices.Contains(c.machines, m) })
		})
	}
	space := simtestcore.Space{Lasts: d, Programs: namesOf(w.machines), Clients: w.callers(), Long: s.long}
	kinds, targets := simtestcore.Kinds(), len(s.singles)
	for _, c := range s.clusters {
		group := simtestcore.Group{Machines: c.Names(), MaxAffected: len(c.machines), SparesDisks: c.isDependency}
		if s.minority {
			group.MaxAffected = (len(c.machines) - 1) / 2
		}
		for _, f := range c.own {
			group.Own = append(group.Own, f.kind)
		}
		space.Groups, kinds = append(space.Groups, group), append(kinds, group.Own...)
		targets += group.MaxAffected
	}
	if len(s.singles) > 0 {
		space.Groups = append(space.Groups, simtestcore.Group{Machines: namesOf(s.singles),
			MaxAffected: len(s.singles)})
	}
	if w.preempting { // the end of a drawn preemption would end that too
		s.except = append(s.except, run.KindPreempt)
	}
	only, onlyErr := simtestcore.Select(kinds, s.only)
	except, exceptErr := simtestcore.Select(kinds, s.except)
	space.Kinds = slices.DeleteFunc(kinds, func(kind run.Kind) bool {
		return len(only) > 0 && !slices.Contains(only, kind) || slices.Contains(except, kind)
	})
	switch err := errors.Join(onlyErr, exceptErr); {
	case d <= 0:
		return space, errors.New("the duration must be positive")
	case len(w.machines) == 0:
		return space, errors.New("there is no machine; call Boot or Cluster first")
	case s.minority && (len(s.clusters) == 0 || targets == 0):
		return space, errors.New("a minority needs a cluster of at least 3 machines; see World.Cluster and World.Group")
	case err == nil && len(space.Kinds) == 0:
		return space, errors.New("the options leave no kind of fault")
	default:
		return space, err
	}
}

// callers returns the machines of Clients, or else that of the default client.
func (w *World) callers() (names []string) {
	for _, l := range w.loads {
		names = append(names, l.names...)
	}
	if len(names) == 0 {
		return []string{w.Client.machine.Name()}
	}
	return names
}
