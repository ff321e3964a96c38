package simulated

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"muster/internal/runner/stage"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/network"
)

func (s *Stage) ends(link scenarios.Link) (from, to *sim.Machine) {
	return s.world.Machine(link.From), s.world.Machine(link.To)
}

// applyToLink does to one directed link what a fault other than a cut declares. Changes accumulate until a heal.
func (s *Stage) applyToLink(now *injected, link scenarios.Link) error {
	switch from, to := s.ends(link); now.injection.Kind.Effects() {
	case run.ResetsConnections:
		now.hits += s.world.Reset(from, to)
	case run.HoldsPackets:
		s.world.Clog(from, to)
	default:
		settings := s.world.Link(from, to)
		if err := stage.DegradeLink(&settings, now.injection); err != nil {
			return err
		}
		s.world.SetLink(from, to, settings)
		if !slices.Contains(s.changed, link) {
			s.changed = append(s.changed, link)
		}
	}
	return nil
}

// separate gives a link without faults the delay between its zones.
func (s *Stage) separate(distance scenarios.Distance) {
	from, to := s.ends(distance.Link)
	link := s.world.Link(from, to)
	link.Latency.Min += distance.Delay
	link.Latency.Mean += distance.Delay
	s.world.SetLink(from, to, link)
}

// setResolver sets how a machine's DNS queries are answered.
func (s *Stage) setResolver(m *sim.Machine, mode network.ResolverMode) {
	if !slices.Contains(s.machines, m) { // it was booted after On, and the heal must find it
		s.machines = append(s.machines, m)
	}
	m.SetResolver(mode)
}

// cut stops packets on the links of a fault.
func (s *Stage) cut(injection scenarios.Injection) {
	for _, link := range injection.Links {
		switch from, to := s.ends(link); {
		case injection.HalfOpen:
			s.world.CutDialed(from, to, uint16(injection.Port), injection.Rejects)
		case injection.UDP:
			s.world.CutDatagrams(from, to, uint16(injection.Port), injection.Rejects)
		case injection.Port != 0:
			s.world.CutPort(from, to, uint16(injection.Port), injection.Rejects)
		case injection.Rejects:
			s.world.Reject(from, to)
		default:
			s.world.Cut(from, to)
		}
	}
}

// Toggle lifts or restores a flapping cut. Links that another cut covers stay cut.
func (s *Stage) Toggle(ctx context.Context, number int, active bool) error {
	s.resume(ctx)
	now := s.injected[number]
	if now == nil || !slices.Contains(s.cutting, number) {
		return fmt.Errorf("cannot toggle fault %d: it is not an active cut", number)
	}
	now.lifted = !active
	if active {
		s.cut(now.injection)
		return nil
	}
	s.uncut(now.injection)
	return nil
}

// uncut lets packets pass on the links of a cut that is lifted or over, except where another cut covers them.
func (s *Stage) uncut(injection scenarios.Injection) {
	for _, link := range injection.Links {
		s.world.Uncut(s.ends(link))
	}
	for _, other := range s.cutting {
		if !s.injected[other].lifted {
			s.cut(s.injected[other].injection)
		}
	}
}

// heal undoes all faults of the network, unless the step keeps some.
func (s *Stage) heal(ctx context.Context, step scenarios.Injection) error {
	if len(step.Kept) > 0 {
		return s.healOnly(ctx, step)
	}
	s.world.Heal()
	for _, m := range s.machines {
		if m.Resolver() != network.ResolverAnswers {
			m.SetResolver(network.ResolverAnswers)
		}
	}
	s.resetLinks(s.changed...)
	s.cutting = nil
	s.changed = nil
	return nil
}

// resetLinks leaves links no other delay or loss than that between their zones.
func (s *Stage) resetLinks(links ...scenarios.Link) {
	for _, link := range links {
		s.world.UnsetLink(s.ends(link))
	}
	for _, distance := range s.distances {
		if slices.Contains(links, distance.Link) {
			s.separate(distance)
		}
	}
}

// healOnly undoes the network faults that a heal names. What they share with a kept fault gets that fault again.
func (s *Stage) healOnly(ctx context.Context, heal scenarios.Injection) (err error) {
	for _, number := range heal.Undone {
		switch fault := s.injected[number].injection; {
		case fault.Kind.Cuts():
			s.cutting = slices.DeleteFunc(s.cutting, func(other int) bool { return other == number })
			s.uncut(fault)
		case fault.Kind.Has(run.AffectsLinks):
			for _, link := range fault.Links {
				err = errors.Join(err, s.restoreLink(link, fault.Kind, heal.Kept))
			}
		case fault.Kind.Has(run.AffectsQueries):
			for _, name := range fault.Machines {
				err = errors.Join(err, s.restoreResolver(ctx, s.world.Machine(name), heal.KeptOn(name)))
			}
		}
	}
	return err
}

// restoreLink ends a fault of a kind on a link, and leaves those that are kept.
func (s *Stage) restoreLink(link scenarios.Link, kind run.Kind, kept []scenarios.Injection) (err error) {
	isElsewhere := func(k scenarios.Injection) bool { return !slices.Contains(k.Links, link) }
	kept = slices.DeleteFunc(slices.Clone(kept), isElsewhere)
	if kind.Has(run.HoldsPackets) {
		if len(scenarios.Having(kept, run.HoldsPackets)) == 0 {
			s.world.Unclog(s.ends(link))
		}
		return nil
	}
	s.resetLinks(link)
	for _, fault := range scenarios.Having(kept, run.DegradesLinks) {
		err = errors.Join(err, s.applyToLink(&injected{injection: fault}, link))
	}
	return err
}

// restoreResolver leaves a machine's DNS queries only to the kept faults.
func (s *Stage) restoreResolver(ctx context.Context, m *sim.Machine, kept []scenarios.Injection) error {
	kept = scenarios.Having(kept, run.AffectsQueries)
	if len(kept) == 0 {
		m.SetResolver(network.ResolverAnswers)
		return nil
	}
	last := kept[len(kept)-1]
	if last.Kind.Has(run.FreezesRecords) && m.Resolver() == network.ResolverStale {
		return nil // it must keep its old records
	}
	return s.applyToMachine(ctx, &injected{injection: last}, m)
}
