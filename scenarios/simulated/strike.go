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

// translation implements one kind of fault on a simulated world. Exactly one of each, way and whole is set.
type translation struct {
	// each is called for every struck machine.
	each func(ctx context.Context, s *Stage, now *struck, m *sim.Machine) error
	// way is called for every struck direction between two machines.
	way func(s *Stage, now *struck, way scenarios.Way)
	// whole is called once.
	whole func(s *Stage, now *struck) error
	// evidence reports the fault's effect. If it is nil, the evidence is whether the programs were running.
	evidence func(s *Stage, now *struck) scenarios.Evidence
}

// translate returns the translation of a kind. All cuts share one, since they differ only in their ways. So do all
// membership changes.
func translate(kind run.Kind) (translation, bool) {
	switch {
	case kind.Cuts():
		return cut, true
	case kind.Family() == run.MembershipFamily:
		return changing, true
	}
	families := []map[run.Kind]translation{networkFaults, clockFaults, machineFaults, diskFaults, defectFaults}
	for _, family := range families {
		if t, known := family[kind]; known {
			return t, true
		}
	}
	return translation{}, false
}

// struck is the record of a strike, from which its evidence is computed. It must be plain data; see memory.
type struck struct {
	strike scenarios.Strike
	// ran is the number of struck machines that were running.
	ran int
	// hits counts immediate effects: sockets reset, bits flipped, clocks strobed, unsynced bytes or members listed.
	hits int
	// away is set while a flapping cut is lifted.
	away bool

	// The counters at the time of the strike: before has one entry per way, the others one per machine.
	before    []network.Counters
	questions []network.ResolverCounters
	disks     []disk.Counters
	enabled   []int
}

// On returns a stage that injects faults into an existing world. It supports nothing else.
func On(world *sim.World) *Stage {
	s := New(&Programs{}, Options{})
	s.world, s.machines = world, world.Machines()
	return s
}

// Strike injects a fault and returns the virtual time at which it took effect.
func (s *Stage) Strike(ctx context.Context, strike scenarios.Strike) (time.Duration, error) {
	if err := foreign.Takes(strike.Kind); err != nil && s.programs.other != nil {
		return 0, err
	}
	s.resume()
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

// do applies the translation of the strike's kind.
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

// Evidence returns the effect of a strike so far.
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

// hits returns an evidence function that formats struck.hits with text.
func hits(text string) func(*Stage, *struck) scenarios.Evidence {
	return func(_ *Stage, now *struck) scenarios.Evidence {
		return scenarios.Evidence{Bit: now.hits > 0, Text: fmt.Sprintf(text, now.hits)}
	}
}
