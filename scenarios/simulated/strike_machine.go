package simulated

import (
	"context"
	"errors"
	"time"

	"muster/model/run"
	"muster/sim"
	"muster/sim/disk"
)

// ofMachines ends, stops and starts programs.
var ofMachines = map[run.Kind]translation{
	run.KindCrash:     {each: simply((*sim.Machine).Crash)},
	run.KindTornCrash: {each: crashWriting, evidence: hits("%d bytes were being written")},
	run.KindKill:      {each: simply((*sim.Machine).Kill)},
	run.KindTerminate: {each: simply((*sim.Machine).Terminate)},
	run.KindRestart:   {each: simply(func(m *sim.Machine) error { return m.Restart() })},
	run.KindMove: {each: func(_ context.Context, s *Stage, _ *struck, m *sim.Machine) error {
		return s.move(m)
	}},
	run.KindUpgrade: {each: func(ctx context.Context, s *Stage, _ *struck, m *sim.Machine) error {
		next, _, err := s.programs.next.get(ctx)
		if err != nil {
			return err
		}
		return m.RestartWith(next, m.Arguments()...)
	}},
	run.KindPause: {each: simply((*sim.Machine).Pause)},
	run.KindSlowCPU: {each: func(_ context.Context, _ *Stage, now *struck, m *sim.Machine) error {
		return m.SetSlowdown(1 / now.strike.Share)
	}},
	run.KindResume: {each: func(_ context.Context, _ *Stage, _ *struck, m *sim.Machine) error {
		if err := m.SetSlowdown(0); err != nil || m.Status() != sim.Paused {
			return err
		}
		return m.Resume()
	}},
}

// simply strikes machines with a function that needs nothing else.
func simply(do func(*sim.Machine) error) func(context.Context, *Stage, *struck, *sim.Machine) error {
	return func(_ context.Context, _ *Stage, _ *struck, m *sim.Machine) error { return do(m) }
}

// A torn crash waits for a write: writes and their syncs take no time on a disk that is not slow, so it is made a
// little slow meanwhile.
const (
	writeTakes   = 5 * time.Millisecond
	awaitsWrites = 2 * time.Second
)

// crashWriting takes a machine's power away while it writes, or after a while in which it did not.
func crashWriting(_ context.Context, s *Stage, now *struck, m *sim.Machine) error {
	before := m.Disk().Faults()
	slow := before
	slow.SyncTakes = max(slow.SyncTakes, writeTakes)
	if err := m.SetDiskFaults(slow); err != nil {
		return err
	}
	for end := s.world.Now() + awaitsWrites; s.world.Now() < end && m.Disk().Unsynced() == 0; {
		if err := s.world.Run(time.Millisecond); err != nil {
			return err
		}
	}
	now.hits += int(m.Disk().Unsynced())
	return errors.Join(m.CrashWith(disk.GarbleTail), m.SetDiskFaults(before))
}
