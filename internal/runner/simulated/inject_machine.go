package simulated

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/sim"
	"muster/sim/disk"
	"muster/sim/machine"
	"muster/sim/network"
)

// applyToMachine does to one target what a fault declares. The faults of a disk accumulate until a repair.
func (s *Stage) applyToMachine(ctx context.Context, now *injected, m *sim.Machine) error {
	fault := now.injection
	name := m.Name()
	kept := fault.KeptOn(name)
	if isStopped(m, fault.Kind) {
		return nil
	}
	diskFaults := m.Disk().Faults()
	if fault.Survives != "" {
		crashing := diskFaults
		crashing.Survives = disk.Survival(fault.Survives)
		m.Disk().SetFaults(crashing)
		defer m.Disk().SetFaults(diskFaults)
	}
	switch fault.Kind.Effects() {
	case run.IgnoresQueries:
		s.setResolver(m, network.ResolverSilent)
	case run.FailsQueries:
		s.setResolver(m, network.ResolverFails)
	case run.FreezesRecords:
		s.setResolver(m, network.ResolverStale)

	case run.SetsClock:
		m.Clock().Offset(fault.Offset)
	case run.MovesClock:
		m.Clock().Jump(fault.Offset)
	case run.DriftsClock:
		return m.Clock().Drift(fault.Drift)
	case run.FreezesClock:
		m.Clock().Freeze()
	case run.StrobesClock:
		err := m.Clock().Strobe(fault.Offset, fault.Period/2)
		if m.Clock().Skew() != 0 {
			now.hits++
		}
		return err
	case run.ResetsClock:
		m.Clock().Reset()

	case run.CutsPower:
		return m.Crash()
	case run.CutsPower | run.DuringWrite:
		return s.crashWriting(now, m)
	case run.Kills:
		return m.Kill()
	case run.Terminates:
		return m.Terminate()
	case run.Boots, run.Boots | run.ChangesAddress, run.Boots | run.ChangesBuild:
		return s.bootAgain(ctx, fault, m)
	case run.Pauses:
		return m.Pause()
	case run.SlowsCPU:
		return m.SetSlowdown(1 / fault.Share)
	case run.Resumes:
		staysPaused := len(execution.Having(kept, run.Pauses)) > 0
		if err := m.SetSlowdown(0); err != nil || staysPaused || m.Status() != sim.Paused {
			return err
		}
		return m.Resume()
	case run.Preempts:
		s.armed[name] = append(s.armed[name], fault.Number)
		return m.Preempt(sim.Preemption{Share: fault.Share, Longest: fault.Delay, Sites: fault.Sites()})
	case run.DelaysGoroutine:
		s.armed[name] = append(s.armed[name], fault.Number)
		return m.DelayAt(strings.TrimSpace(fault.Site), fault.Delay)
	case run.StopsPreempting:
		delete(s.armed, name)
		return m.StopPreempting()
	case run.EnablesDefect:
		return s.setFailpoints(m, s.failpoints[name]+execution.FailpointsFile(fault))
	case run.DisablesDefects:
		return s.setFailpoints(m, execution.FailpointsFile(kept...))

	case run.FailsWrites | run.AtCall, run.FailsSends | run.AtCall:
		return s.atCall(machine.FailCall, fault, m)
	case run.LosesAnswers | run.AtCall:
		return s.atCall(machine.LoseAnswer, fault, m)
	case run.HoldsMessages | run.AtCall:
		return s.atCall(machine.HoldMessage, fault, m)
	case run.DelaysGoroutine | run.AtCall:
		return s.atCall(machine.StallCall, fault, m)
	case run.CutsPower | run.AtCall:
		return s.atCall(machine.CrashBeforeCall, fault, m)
	case run.CutsPower | run.AtCall | run.AfterCall:
		return s.atCall(machine.CrashAfterCall, fault, m)

	case run.IgnoresSyncs:
		diskFaults.SyncLies = 1
		return m.SetDiskFaults(diskFaults)
	case run.SlowsSyncs:
		diskFaults.SyncTakes = fault.Delay
		return m.SetDiskFaults(diskFaults)
	case run.FailsWrites:
		diskFaults.WriteFails = fault.Share
		diskFaults.SyncFails = fault.Share
		return m.SetDiskFaults(diskFaults)
	case run.FillsDisk:
		return m.SetDiskCapacity(max(m.Disk().Used()+fault.Room, 1)) // 0 would mean unlimited
	case run.FlipsBits:
		return s.rot(now, m)
	case run.RepairsDisk:
		if len(execution.Having(kept, run.FillsDisk)) > 0 {
			return m.SetDiskFaults(disk.Faults{})
		}
		return errors.Join(m.SetDiskCapacity(0), m.SetDiskFaults(disk.Faults{}))
	case run.CopiesData:
		saved, err := readData(m)
		s.backups[name] = saved
		now.hits += countFiles(saved)
		return err
	case run.Kills | run.ErasesData:
		return replaceData(now, m, s.installed[name])
	case run.Kills | run.RestoresData:
		return replaceData(now, m, s.backups[name])

	case run.FalsifiesMembers, run.CorrectsMembers:
		return s.switchMembers(now, m)
	default:
		return execution.Refusal(fault.Kind)
	}
	return nil
}

// isStopped reports whether a machine is already in a state to which a fault that stops it adds nothing.
func isStopped(m *sim.Machine, kind run.Kind) bool {
	switch {
	case kind.Has(run.CutsPower):
		return m.Status() == sim.Crashed
	case kind.HasOnly(run.Kills | run.Terminates):
		return !hasProgram(m)
	}
	return kind.Has(run.Pauses) && m.Status() != sim.Running
}

// reinject injects the faults again that a step has undone on a machine although they must stay; see Injection.Kept.
func (s *Stage) reinject(ctx context.Context, kept []execution.Injection, m *sim.Machine) error {
	// The step has not undone these. A disk that is filled again would have new room, and a node must not reload a file
	// without its defects.
	const spared = run.Pauses | run.FillsDisk | run.EnablesDefect | run.AtCall
	latest := map[run.Kind]int{} // each replaces the earlier ones of its kind
	for _, fault := range kept {
		latest[fault.Kind] = fault.Number
	}
	for _, fault := range kept {
		if fault.Kind.Has(spared) || fault.Number != latest[fault.Kind] {
			continue
		}
		if err := s.applyToMachine(ctx, &injected{injection: fault}, m); err != nil {
			return err
		}
	}
	if len(kept) == 0 || kept[0].Kind.Family() != run.ClockFamily {
		return nil
	}
	// A clock that drifts or is frozen keeps the error that it has gathered.
	skew, err := stage.GatheredOffset(kept, s.world.Now())
	m.Clock().Offset(skew)
	return err
}

// bootAgain boots a stopped machine. It kills a program that is still shutting down, as a supervisor does.
func (s *Stage) bootAgain(ctx context.Context, step execution.Injection, m *sim.Machine) error {
	if slices.Contains(step.Down, m.Name()) && hasProgram(m) {
		if err := m.Kill(); err != nil {
			return err
		}
	}
	if step.Kind.Has(run.ChangesAddress) {
		return s.move(m)
	}
	if !step.Kind.Has(run.ChangesBuild) {
		return m.Restart()
	}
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
}

// rot flips bits in a machine's data folder.
func (s *Stage) rot(now *injected, m *sim.Machine) error {
	prefix := dataFolder
	if now.injection.Files != "" {
		prefix += "/" + now.injection.Files
	} else if server := s.programs.nodes(); !server.system.Server.Is(system.AnyNode) {
		prefix += "/" + server.Checksummed
	}
	damage, err := m.RotDisk(now.injection.Bits, prefix)
	now.hits += len(damage)
	return err
}

// A torn crash waits up to awaitsWrites for an unsynced write. Syncs on a healthy disk take no time, so they are slowed
// to writeTakes meanwhile.
const (
	writeTakes   = 5 * time.Millisecond
	awaitsWrites = 2 * time.Second
)

// crashWriting cuts a machine's power during a write, or after awaitsWrites without one.
func (s *Stage) crashWriting(now *injected, m *sim.Machine) error {
	before := m.Disk().Faults()
	slow := before
	slow.SyncTakes = max(slow.SyncTakes, writeTakes)
	if err := m.SetDiskFaults(slow); err != nil {
		return err
	}
	var old int64 // bytes that may be in a file which a server never syncs
	if s.programs != nil && !s.programs.nodes().system.Server.Is(system.AnyNode) {
		old = m.Tearable()
	}
	end := s.world.Now() + awaitsWrites
	for s.world.Now() < end && m.Status() == sim.Running && m.Tearable() <= old {
		old = m.Tearable()
		if err := s.world.Run(time.Millisecond); err != nil {
			return err
		}
		s.reportExits() // the next step may end the fault that excuses the exits
	}
	now.hits += int(m.Tearable())
	return errors.Join(m.CrashWith(disk.BreakTail), m.SetDiskFaults(before))
}
