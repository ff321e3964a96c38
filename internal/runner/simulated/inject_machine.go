package simulated

import (
	"context"
	"errors"
	"slices"
	"time"

	"muster/internal/runner/system"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/disk"
)

// machineFaults implements the faults of machines and their programs.
var machineFaults = map[run.Kind]translation{
	run.KindCrash:     {each: simply((*sim.Machine).Crash)},
	run.KindTornCrash: {each: crashWriting, evidence: hits("%d bytes were being written")},
	run.KindKill:      {each: simply((*sim.Machine).Kill)},
	run.KindTerminate: {each: simply((*sim.Machine).Terminate)},
	run.KindRestart:   {each: simply(func(m *sim.Machine) error { return m.Restart() })},
	run.KindMove: {each: func(_ context.Context, s *Stage, _ *injected, m *sim.Machine) error {
		return s.move(m)
	}},
	run.KindUpgrade: {each: func(ctx context.Context, s *Stage, _ *injected, m *sim.Machine) error {
		next, _, err := s.programs.next.get(ctx)
		if err != nil {
			return err
		}
		next.MemoryLimit = s.limit
		if l, own := s.upgrades[m.Name()]; own {
			s.upgraded[m.Name()] = true
			return errors.Join(l.install(m), m.RestartWith(l.program(next), l.arguments...))
		}
		next.Env = slices.Concat(next.Env, s.defects)
		return m.RestartWith(next, m.Arguments()...)
	}},
	run.KindPause: {each: simply((*sim.Machine).Pause)},
	run.KindSlowCPU: {each: func(_ context.Context, _ *Stage, now *injected, m *sim.Machine) error {
		return m.SetSlowdown(1 / now.injection.Share)
	}, evidence: starved},
	run.KindResume: {each: func(_ context.Context, _ *Stage, _ *injected, m *sim.Machine) error {
		if err := m.SetSlowdown(0); err != nil || m.Status() != sim.Paused {
			return err
		}
		return m.Resume()
	}},
}

// endShutdown kills a program that is still shutting down when a step boots its machine, as a supervisor does.
func endShutdown(step scenarios.Injection, m *sim.Machine) error {
	boots := slices.Contains(step.Kind.Undoes(), run.KindTerminate) && slices.Contains(step.Down, m.Name())
	if boots && hasProgram(m) {
		return m.Kill()
	}
	return nil
}

// starved is the evidence of a slow processor. Its effect lasts until the slowed computations are over.
func starved(s *Stage, now *injected) scenarios.Evidence {
	evidence := ranEvidence(now)
	for _, name := range now.injection.Machines {
		evidence.Until = max(evidence.Until, s.world.Machine(name).BusyUntil())
	}
	return evidence
}

// simply adapts a method of sim.Machine to translation.each.
func simply(do func(*sim.Machine) error) func(context.Context, *Stage, *injected, *sim.Machine) error {
	return func(_ context.Context, _ *Stage, _ *injected, m *sim.Machine) error { return do(m) }
}

// A torn crash waits up to awaitsWrites for an unsynced write. Syncs on a healthy disk take no time, so they are slowed
// to writeTakes meanwhile.
const (
	writeTakes   = 5 * time.Millisecond
	awaitsWrites = 2 * time.Second
)

// crashWriting cuts a machine's power during a write, or after awaitsWrites without one.
func crashWriting(_ context.Context, s *Stage, now *injected, m *sim.Machine) error {
	before := m.Disk().Faults()
	slow := before
	slow.SyncTakes = max(slow.SyncTakes, writeTakes)
	if err := m.SetDiskFaults(slow); err != nil {
		return err
	}
	var old int64 // bytes that may be in a file which a server never syncs
	if s.programs != nil && !s.programs.nodes().system.Server.Is(system.AnyNode) {
		old = m.Disk().Tearable()
	}
	for end := s.world.Now() + awaitsWrites; s.world.Now() < end && m.Disk().Tearable() <= old; {
		old = m.Disk().Tearable()
		if err := s.world.Run(time.Millisecond); err != nil {
			return err
		}
		s.reportExits() // the next step may end the fault that excuses the exits
	}
	now.hits += int(m.Disk().Tearable())
	return errors.Join(m.CrashWith(disk.BreakTail), m.SetDiskFaults(before))
}
