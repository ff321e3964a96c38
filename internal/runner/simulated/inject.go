package simulated

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/network"
	"muster/sim/worldview"
)

// translation implements one kind of fault on a simulated world. Exactly one of each, link and whole is set.
type translation struct {
	// each is called for every target machine.
	each func(ctx context.Context, s *Stage, now *injected, m *sim.Machine) error
	// link is called for every affected directed link.
	link func(s *Stage, now *injected, link scenarios.Link)
	// whole is called once.
	whole func(s *Stage, now *injected) error
	// evidence reports the fault's effect. If it is nil, the evidence is whether the programs were running.
	evidence func(s *Stage, now *injected) scenarios.Evidence
}

// translate returns the translation of a kind. All cuts share one, since they differ only in their links. So do all
// changes of the members.
func translate(kind run.Kind) (translation, bool) {
	switch {
	case kind.Cuts():
		return cut, true
	case kind == run.KindWrongMembers || kind == run.KindRightMembers:
		return misleading, true
	case kind.Family() == run.MembershipFamily:
		return changing, true
	case kind.IsOperation():
		return operating, true
	}
	families := []map[run.Kind]translation{
		networkFaults, clockFaults, machineFaults, schedulingFaults, diskFaults, dataFaults, defectFaults, callFaults,
	}
	for _, family := range families {
		if t, known := family[kind]; known {
			return t, true
		}
	}
	return translation{}, false
}

// injected is the record of an injected fault, from which its evidence is computed. It must be plain data; see memory.
type injected struct {
	injection scenarios.Injection
	// ran is the number of target machines that were running. If the fault ends programs, paused ones count too.
	ran int
	// hits counts immediate effects: sockets reset, bits flipped, clocks strobed, unsynced bytes, members listed, files
	// copied or replaced, or goroutines delayed.
	hits int
	// longest is the longest delay of a goroutine, and until is when the last delay ends.
	longest run.Delay
	until   time.Duration
	// lifted is set while a flapping cut is lifted.
	lifted bool
	// losses and allLosses describe what a crash did to files; see worldview.Losses.
	losses, allLosses string

	// The counters at the time of the injection: before has one entry per link, the other slices one per machine.
	before    []network.Counters
	questions []network.ResolverCounters
	disks     []disk.Counters
	enabled   []int
}

// On returns a stage that injects faults into an existing world. Apart from that, it supports only Blockage.
func On(world *sim.World) *Stage {
	s := New(&Programs{}, Options{})
	s.world, s.machines = world, world.Machines()
	s.nodes = len(s.machines)
	return s
}

// Inject injects a fault and returns the virtual time at which it took effect.
func (s *Stage) Inject(ctx context.Context, injection scenarios.Injection) (time.Duration, error) {
	if err := s.programs.takes(injection.Kind); err != nil {
		return 0, err
	}
	if err := s.requireBackups(injection); err != nil {
		return 0, err
	}
	s.resume(ctx)
	s.endStartup(s.startup.earliest)
	now := &injected{injection: injection}
	for _, name := range injection.Machines {
		m := s.world.Machine(name)
		if m == nil {
			return 0, fmt.Errorf("%s: there is no machine %s", injection.Kind, name)
		}
		ends := injection.Kind.Fault().Stops && injection.Kind != run.KindPause
		if m.Status() == sim.Running || m.Status() == sim.Paused && ends {
			now.ran++
		}
		now.disks = append(now.disks, m.Disk().Counters())
		now.questions = append(now.questions, m.ResolverCounters())
		now.enabled = append(now.enabled, s.enabled[name])
	}
	for _, link := range injection.Links {
		now.before = append(now.before, s.world.Counters(s.ends(link)))
	}
	s.injected[injection.Number] = now // programs may run during the injection
	if err := s.do(ctx, now); err != nil {
		s.disarm(injection.Number)
		return 0, err
	}
	s.cancelCallFaults(injection.Undone)
	if hit, found := s.callHit(injection); found {
		return hit.At, nil
	}
	return s.world.Now(), nil
}

// disarm forgets a fault that could not be injected.
func (s *Stage) disarm(number int) {
	for _, name := range s.injected[number].injection.Machines {
		s.armed[name] = slices.DeleteFunc(s.armed[name], func(other int) bool { return other == number })
	}
	delete(s.injected, number)
}

// do applies the translation of the fault's kind.
func (s *Stage) do(ctx context.Context, now *injected) error {
	t, known := translate(now.injection.Kind)
	switch {
	case !known:
		return fmt.Errorf("%w: unknown kind of fault %q", scenarios.ErrUnsupported, now.injection.Kind)
	case len(now.injection.Kept) > 0 && now.injection.Kind == run.KindHeal:
		return s.healOnly(ctx, now.injection)
	case t.whole != nil:
		return t.whole(s, now)
	case t.link != nil:
		for _, link := range now.injection.Links {
			t.link(s, now, link)
		}
		return nil
	}
	var crashed []*sim.Machine
	for _, name := range now.injection.Machines {
		m := s.world.Machine(name)
		hadPower := m.Status() != sim.Crashed
		if err := endShutdown(now.injection, m); err != nil {
			return err
		}
		if len(now.injection.KeptOn(name)) > 0 {
			if err := s.undoOnly(ctx, now, m); err != nil {
				return err
			}
		} else if err := t.each(ctx, s, now, m); err != nil {
			return err
		}
		if hadPower && m.Status() == sim.Crashed {
			crashed = append(crashed, m)
		}
	}
	now.losses, now.allLosses = worldview.Losses(crashed...)
	return nil
}

func (s *Stage) ends(link scenarios.Link) (from, to *sim.Machine) {
	return s.world.Machine(link.From), s.world.Machine(link.To)
}

// Evidence returns the effect of a fault so far.
func (s *Stage) Evidence(number int) scenarios.Evidence {
	now, known := s.injected[number]
	if !known {
		return scenarios.Evidence{Text: "not injected"}
	}
	evidence := ranEvidence(now)
	if t, _ := translate(now.injection.Kind); t.evidence != nil {
		evidence = t.evidence(s, now)
	}
	evidence.Losses = now.losses
	evidence.AllLosses = now.allLosses
	return evidence
}

// ranEvidence reports how many of a fault's targets were running.
func ranEvidence(now *injected) scenarios.Evidence {
	return scenarios.Evidence{
		HadEffect: now.ran > 0,
		Text:      fmt.Sprintf("%d of %d programs were running", now.ran, len(now.injection.Machines)),
	}
}

// hits returns an evidence function that formats injected.hits with text.
func hits(text string) func(*Stage, *injected) scenarios.Evidence {
	return func(_ *Stage, now *injected) scenarios.Evidence {
		return scenarios.Evidence{HadEffect: now.hits > 0, Text: fmt.Sprintf(text, now.hits)}
	}
}

// shortBacklog is how long the delays of a fault may go on after the step that undoes it, and still count as part of
// the recovery. It is half of the default time to converge.
const shortBacklog = 10 * time.Second

// outlasting notes in the evidence of a fault until when the delays that it has begun can last, unless that is soon.
func (s *Stage) outlasting(evidence scenarios.Evidence, until time.Duration) scenarios.Evidence {
	if evidence.HadEffect && until > s.world.Now()+shortBacklog {
		evidence.Until = until
	}
	return evidence
}
