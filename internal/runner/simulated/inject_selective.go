package simulated

import (
	"context"
	"errors"
	"slices"

	"muster/internal/runner/stage"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/network"
)

// This file implements the steps that undo one fault while others of the same family stay; see Injection.Kept.

// undoOnly undoes a fault on a machine that has kept faults.
func (s *Stage) undoOnly(ctx context.Context, now *injected, m *sim.Machine) error {
	kept := now.injection.KeptOn(m.Name())
	has := func(kind run.Kind) bool {
		return slices.ContainsFunc(kept, func(k scenarios.Injection) bool { return k.Kind == kind })
	}
	without := func(kind run.Kind) []scenarios.Injection {
		return slices.DeleteFunc(slices.Clone(kept), func(k scenarios.Injection) bool { return k.Kind == kind })
	}
	switch kind := now.injection.Kind; {
	case kind == run.KindResume && has(run.KindPause):
		return errors.Join(m.SetSlowdown(0), s.keep(ctx, without(run.KindPause), m))
	case kind == run.KindDiskRepair && has(run.KindFullDisk): // injected again, it would leave new room
		return errors.Join(m.SetDiskFaults(disk.Faults{}), s.keep(ctx, without(run.KindFullDisk), m))
	case kind == run.KindFailpointOff: // the node must not reload a file without them
		var lines []string
		for _, fault := range kept {
			lines = append(lines, failpointLine(fault))
		}
		return s.setFailpoints(m, lines)
	}
	t, _ := translate(now.injection.Kind)
	if err := errors.Join(t.each(ctx, s, now, m), s.keep(ctx, kept, m)); err != nil {
		return err
	}
	if now.injection.Kind != run.KindClockReset {
		return nil
	}
	// A clock that drifts or is frozen keeps the error that it has gathered.
	skew, err := stage.GatheredOffset(kept, s.world.Now())
	m.Clock().Offset(skew)
	return err
}

// keep injects the faults again that a step has undone on a machine although they must stay. A fault that waits for a
// call is never undone by such a step.
func (s *Stage) keep(ctx context.Context, kept []scenarios.Injection, m *sim.Machine) error {
	for _, fault := range kept {
		if t, _ := translate(fault.Kind); fault.Call == "" {
			if err := t.each(ctx, s, &injected{injection: fault}, m); err != nil {
				return err
			}
		}
	}
	return nil
}

// healOnly undoes the network faults that a heal names. What it shares with a kept fault gets that fault again.
func (s *Stage) healOnly(ctx context.Context, heal scenarios.Injection) error {
	for _, number := range heal.Undone {
		fault := s.injected[number].injection
		switch t, _ := translate(fault.Kind); {
		case fault.Kind.Cuts():
			s.cutting = slices.DeleteFunc(s.cutting, func(other int) bool { return other == number })
			s.uncut(fault)
		case t.link != nil:
			for _, link := range fault.Links {
				s.restoreLink(link, fault.Kind, heal.Kept)
			}
		case fault.Call == "":
			for _, name := range fault.Machines {
				if err := s.restoreResolver(ctx, s.world.Machine(name), heal.KeptOn(name)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// restoreLink ends a fault of a kind on a link, and leaves those that are kept.
func (s *Stage) restoreLink(link scenarios.Link, kind run.Kind, kept []scenarios.Injection) {
	isElsewhere := func(k scenarios.Injection) bool { return !slices.Contains(k.Links, link) }
	kept = slices.DeleteFunc(slices.Clone(kept), isElsewhere)
	clogs := func(k scenarios.Injection) bool { return k.Kind == run.KindCloggedLink }
	if kind == run.KindCloggedLink {
		if !slices.ContainsFunc(kept, clogs) {
			s.world.Unclog(s.ends(link))
		}
		return
	}
	s.world.UnsetLink(s.ends(link))
	for _, distance := range s.distances {
		if distance.Link == link {
			s.separate(distance)
		}
	}
	for _, fault := range kept {
		if t, _ := translate(fault.Kind); t.link != nil && !clogs(fault) {
			t.link(s, &injected{injection: fault}, link)
		}
	}
}

// restoreResolver leaves a machine's DNS queries only to the kept faults.
func (s *Stage) restoreResolver(ctx context.Context, m *sim.Machine, kept []scenarios.Injection) error {
	kept = slices.DeleteFunc(kept, func(k scenarios.Injection) bool {
		t, _ := translate(k.Kind)
		return t.each == nil || k.Call != ""
	})
	if len(kept) == 0 {
		m.SetResolver(network.ResolverAnswers)
		return nil
	}
	last := kept[len(kept)-1:]
	if last[0].Kind == run.KindStaleResolver && m.Resolver() == network.ResolverStale {
		return nil // it must keep its old records
	}
	return s.keep(ctx, last, m)
}
