package simulated

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/model/run"
	"muster/sim"
	"muster/sim/network"
)

func (s *Stage) ends(link execution.Link) (from, to *sim.Machine) {
	return s.world.Machine(link.From), s.world.Machine(link.To)
}

// applyToLink does to one directed link what a fault other than a cut declares. Changes accumulate until a heal.
func (s *Stage) applyToLink(now *injected, link execution.Link) error {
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
func (s *Stage) separate(distance execution.Distance) {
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

// linkCut is one way in which a link is cut, and the number of the faults that do so.
type linkCut struct {
	manner cutManner
	faults int
}

// cutManner holds the parameters of a cut that say which packets it stops, and how.
type cutManner struct {
	port                   uint16
	halfOpen, udp, rejects bool
}

func mannerOf(cut execution.Injection) cutManner {
	return cutManner{uint16(cut.Port), cut.HalfOpen, cut.UDP, cut.Rejects}
}

func keyOf(link execution.Link) string { return link.From + " " + link.To }

// cut stops packets on the links of a fault.
func (s *Stage) cut(fault execution.Injection) {
	manner := mannerOf(fault)
	for _, link := range fault.Links {
		cuts := s.cuts[keyOf(link)]
		if i := slices.IndexFunc(cuts, func(c linkCut) bool { return c.manner == manner }); i >= 0 {
			cuts[i].faults++
		} else {
			s.cuts[keyOf(link)] = append(cuts, linkCut{manner, 1})
		}
		s.cutLink(link, manner)
	}
}

func (s *Stage) cutLink(link execution.Link, m cutManner) {
	switch from, to := s.ends(link); {
	case m.halfOpen:
		s.world.CutDialed(from, to, m.port, m.rejects)
	case m.udp:
		s.world.CutDatagrams(from, to, m.port, m.rejects)
	case m.port != 0:
		s.world.CutPort(from, to, m.port, m.rejects)
	case m.rejects:
		s.world.Reject(from, to)
	default:
		s.world.Cut(from, to)
	}
}

// Toggle lifts or restores a flapping cut. Links that another cut covers stay cut.
func (s *Stage) Toggle(ctx context.Context, number int, active bool) error {
	s.resume(ctx)
	now := s.injected[number]
	if now == nil || !now.injection.Kind.Cuts() {
		return fmt.Errorf("cannot toggle fault %d: it is not an active cut", number)
	}
	if !active {
		s.uncut(now)
	} else if now.lifted {
		now.lifted = false
		s.cut(now.injection)
	}
	return nil
}

// uncut lets packets pass on the links of a cut that is lifted or over, except where another cut covers them.
func (s *Stage) uncut(now *injected) {
	if now.lifted {
		return
	}
	now.lifted = true
	manner := mannerOf(now.injection)
	for _, link := range now.injection.Links {
		cuts := s.cuts[keyOf(link)]
		i := slices.IndexFunc(cuts, func(c linkCut) bool { return c.manner == manner })
		if i < 0 {
			continue
		}
		if cuts[i].faults--; cuts[i].faults > 0 {
			continue
		}
		cuts = slices.Delete(cuts, i, i+1)
		s.cuts[keyOf(link)] = cuts
		s.world.Uncut(s.ends(link)) // it ends all of them
		for _, other := range cuts {
			s.cutLink(link, other.manner)
		}
	}
}

// heal undoes all faults of the network, unless the step names one.
func (s *Stage) heal(ctx context.Context, step execution.Injection) error {
	if step.Undoes != "" {
		return s.healOnly(ctx, step)
	}
	s.world.Heal()
	for _, m := range s.machines {
		if m.Resolver() != network.ResolverAnswers {
			m.SetResolver(network.ResolverAnswers)
		}
	}
	s.resetLinks(s.changed...)
	clear(s.cuts)
	s.degrading = nil
	s.changed = nil
	return nil
}

// resetLinks leaves links no other delay or loss than that between their zones.
func (s *Stage) resetLinks(links ...execution.Link) {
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
func (s *Stage) healOnly(ctx context.Context, heal execution.Injection) (err error) {
	s.degrading = slices.DeleteFunc(s.degrading, func(number int) bool { return slices.Contains(heal.Undone, number) })
	for _, number := range heal.Undone {
		switch fault := s.injected[number].injection; {
		case fault.Kind.Cuts():
			s.uncut(s.injected[number])
		case fault.Kind.Has(run.AffectsLinks):
			for _, link := range fault.Links {
				err = errors.Join(err, s.restoreLink(link, fault.Kind))
			}
		case fault.Kind.Has(run.AffectsQueries):
			for _, name := range fault.Machines {
				err = errors.Join(err, s.restoreResolver(ctx, s.world.Machine(name)))
			}
		}
	}
	return err
}

// restoreLink ends a fault of a kind on a link, and leaves those that are kept.
func (s *Stage) restoreLink(link execution.Link, kind run.Kind) (err error) {
	from, to := s.ends(link)
	if kind.Has(run.HoldsPackets) {
		clogs := func(number int) bool {
			kept := &s.injected[number].injection
			return kept.Kind.Has(run.HoldsPackets) && slices.Contains(kept.Links, link)
		}
		if !slices.ContainsFunc(s.degrading, clogs) {
			s.world.Unclog(from, to)
		}
		return nil
	}
	s.resetLinks(link)
	sound := s.world.Link(from, to)
	settings := sound
	for _, number := range s.degrading {
		kept := &s.injected[number].injection
		if slices.Contains(kept.Links, link) && kept.Kind.Has(run.DegradesLinks) {
			err = errors.Join(err, stage.DegradeLink(&settings, *kept))
		}
	}
	if settings != sound {
		s.world.SetLink(from, to, settings)
	}
	return err
}

// restoreResolver leaves a machine's DNS queries only to the kept faults.
func (s *Stage) restoreResolver(ctx context.Context, m *sim.Machine) error {
	for _, number := range slices.Backward(s.degrading) {
		switch last := s.injected[number].injection; {
		case !last.Kind.Has(run.AffectsQueries) || !slices.Contains(last.Machines, m.Name()):
		case last.Kind.Has(run.FreezesRecords) && m.Resolver() == network.ResolverStale:
			return nil // it must keep its old records
		default:
			return s.applyToMachine(ctx, &injected{injection: last}, m)
		}
	}
	m.SetResolver(network.ResolverAnswers)
	return nil
}
