package live

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/fakeclock"
	"muster/model/run"
)

// sharedClock is the reason why a clock fault is skipped. muster's commands refuse such a scenario beforehand.
const sharedClock = "it shares the host's clock; only Java servers under libfaketime, and the nodes that muster " +
	"builds for clock faults, have their own"

// fakeClocks gives the nodes clocks of their own, if the plan has clock faults and their program can take one.
func (s *Stage) fakeClocks(nodes []string, faults []run.Kind) error {
	if !slices.ContainsFunc(faults, func(kind run.Kind) bool { return kind.Family() == run.ClockFamily }) {
		return nil
	}
	newClock := fakeclock.ForGo
	if s.options.Release.java() {
		library := fakeclock.FakeTimeLibrary()
		if library == "" {
			return nil
		}
		newClock = func(file string) (*fakeclock.Clock, error) { return fakeclock.ForJava(file, library) }
	}
	for _, name := range nodes {
		c, err := newClock(filepath.Join(s.mark.Folder, name+".clock"))
		if err != nil {
			return fmt.Errorf("the clock of %s: %w", name, err)
		}
		s.clocks[name] = c
		p := s.processes[name]
		p.environment = append(p.environment, c.Environment()...)
	}
	return nil
}

// hasClocks reports whether the nodes' program takes its time from Stage.clocks. A spare has not shown that yet, but
// runs the same program.
func (s *Stage) hasClocks() bool {
	return slices.ContainsFunc(sortedNames(s.clocks), func(name string) bool { return s.clocks[name].IsRead() })
}

// refreshClocks keeps the nodes' clocks up to date.
func (s *Stage) refreshClocks() (err error) {
	for _, c := range s.clocks {
		err = errors.Join(err, c.Refresh())
	}
	return err
}

// changeClocks applies a clock fault to its targets.
func (s *Stage) changeClocks(fault execution.Injection) (err error) {
	for _, name := range fault.Machines {
		if s.clocks[name] == nil || !s.hasClocks() {
			return fmt.Errorf("%w: %s: %s", execution.ErrUnsupported, name, sharedClock)
		}
	}
	for _, name := range fault.Machines {
		if kept := fault.KeptOn(name); len(kept) > 0 {
			err = errors.Join(err, s.clocks[name].Keep(kept, s.Now()))
		} else {
			err = errors.Join(err, s.clocks[name].Inject(fault.Kind, fault.Parameters))
		}
	}
	return err
}

// skewEvidence reports the skew of each target's clock.
func (s *Stage) skewEvidence(now *injected) (evidence execution.Evidence) {
	var texts []string
	for _, name := range now.injection.Machines {
		c := s.clocks[name]
		wasSeen := now.ran || s.processes[name].running()
		wasSeenWrong := wasSeen && c.WasWrong()
		evidence.HadEffect = evidence.HadEffect || wasSeenWrong
		texts = append(texts, fmt.Sprintf("the wall clock of %s was off by %v", name, c.Skew().Round(time.Millisecond)))
	}
	evidence.Text = strings.Join(texts, ", ")
	return evidence
}

// Clocks returns the wall clock skew of each node that has a clock of its own. Other processes share the host's clock.
func (s *Stage) Clocks() []run.ClockSample {
	if !s.hasClocks() {
		return nil
	}
	var samples []run.ClockSample
	for _, name := range sortedNames(s.clocks) {
		samples = append(samples, run.ClockSample{T: s.Now(), Machine: name, Offset: s.clocks[name].Skew()})
	}
	return samples
}
