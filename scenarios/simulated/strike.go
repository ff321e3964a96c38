package simulated

import (
	"context"
	"fmt"
	"time"

	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/foreign"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/network"
)

// translation is how a kind of fault is struck on a simulated world. One of each, way and whole is set.
type translation struct {
	// each befalls every machine that is struck.
	each func(ctx context.Context, s *Stage, now *struck, m *sim.Machine) error
	// way befalls every way between two machines that the strike is about.
	way func(s *Stage, now *struck, way scenarios.Way)
	// whole befalls all of it at once.
	whole func(s *Stage, now *struck) error
	// evidence returns what came of it; nil: whether the programs were running that it struck.
	evidence func(s *Stage, now *struck) scenarios.Evidence
}

// translate returns the translation of a kind. All cuts have the same one, since the strike's ways say where they cut,
// and so have all changes of the cluster.
func translate(kind run.Kind) (translation, bool) {
	switch {
	case kind.Cuts():
		return cut, true
	case kind.Family() == run.MembershipFamily:
		return changing, true
	}
	for _, family := range []map[run.Kind]translation{ofNetworks, ofClocks, ofMachines, ofDisks, ofDefects} {
		if t, known := family[kind]; known {
			return t, true
		}
	}
	return translation{}, false
}

// struck is what the stage knows of a strike, to say later whether it had any effect. It is plain data, as all that the
// stage remembers.
type struck struct {
	strike scenarios.Strike
	// before is what had been counted on each of the strike's ways when it struck.
	before []network.Counters
	// ran is how many of the machines were running when it struck.
	ran int
	// hits is how many things it hit at once: ends of connections that were reset, bits that were turned over,
	// clocks that jumped, bytes that were being written, members that were listed.
	hits int
	// questions is what had become, when it struck, of those that each of the machines asked its resolver.
	questions []network.ResolverCounters
	// disks is what had been counted on each of the machines' disks when it struck.
	disks []disk.Counters
	// enabled is how often each of the machines had said that it switched a failpoint on when it struck.
	enabled []int
}

// On returns a stage for striking faults on a world that somebody else has made. It does nothing else.
func On(world *sim.World) *Stage {
	s := New(&Programs{}, Options{})
	s.world, s.machines = world, world.Machines()
	return s
}

// Strike strikes a fault.
func (s *Stage) Strike(ctx context.Context, strike scenarios.Strike) (time.Duration, error) {
	if err := foreign.Takes(strike.Kind); err != nil && s.programs.other != nil {
		return 0, err
	}
	s.goOn()
	now := &struck{strike: strike}
	for _, name := range strike.Machines {
		m := s.world.Machine(name)
		if m == nil {
			return 0, fmt.Errorf("%s: there is no machine %s", strike.Kind, name)
		}
		if m.Status() == sim.Running {
			now.ran++
		}
		now.disks = append(now.disks, m.Disk().Counters())
		now.questions = append(now.questions, m.ResolverCounters())
		now.enabled = append(now.enabled, s.enabled[name])
	}
	for _, way := range strike.Ways {
		now.before = append(now.before, s.world.Counters(s.ends(way)))
	}
	if err := s.do(ctx, now); err != nil {
		return 0, err
	}
	s.struck[strike.Number] = now
	return s.world.Now(), nil
}

// do strikes by the translation of the strike's kind.
func (s *Stage) do(ctx context.Context, now *struck) error {
	t, known := translate(now.strike.Kind)
	switch {
	case !known:
		return fmt.Errorf("%w: it does not know %q", scenarios.ErrUnsupported, now.strike.Kind)
	case t.whole != nil:
		return t.whole(s, now)
	case t.way != nil:
		for _, way := range now.strike.Ways {
			t.way(s, now, way)
		}
		return nil
	}
	for _, name := range now.strike.Machines {
		if err := t.each(ctx, s, now, s.world.Machine(name)); err != nil {
			return err
		}
	}
	return nil
}

func (s *Stage) ends(way scenarios.Way) (from, to *sim.Machine) {
	return s.world.Machine(way.From), s.world.Machine(way.To)
}

// Evidence reports whether a strike had any effect so far.
func (s *Stage) Evidence(number int) scenarios.Evidence {
	now, known := s.struck[number]
	if !known {
		return scenarios.Evidence{Text: "it was not struck"}
	}
	if t, _ := translate(now.strike.Kind); t.evidence != nil {
		return t.evidence(s, now)
	}
	return scenarios.Evidence{
		Bit: now.ran > 0, Text: fmt.Sprintf("%d of %d programs were running", now.ran, len(now.strike.Machines)),
	}
}

// hits is evidence of so many things that a strike hit at once.
func hits(text string) func(*Stage, *struck) scenarios.Evidence {
	return func(_ *Stage, now *struck) scenarios.Evidence {
		return scenarios.Evidence{Bit: now.hits > 0, Text: fmt.Sprintf(text, now.hits)}
	}
}
