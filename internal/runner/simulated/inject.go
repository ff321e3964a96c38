package simulated

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim"
)

// injected is the record of an injected fault, from which its evidence is computed. It must be plain data; see memory.
type injected struct {
	injection execution.Injection
	// ran is the number of target machines that were running. If the fault ends programs, paused ones count too.
	ran int
	// hits counts immediate effects: sockets reset, bits flipped, clocks strobed, unsynced bytes, members listed, files
	// copied or replaced, or goroutines delayed.
	hits int
	// longest is the longest delay of a goroutine, and until is when the last delay ends.
	longest run.Delay
	until   time.Duration
	// lifted is set while a flapping cut is lifted, and once it is healed.
	lifted bool
	// losses and allLosses describe what a crash did to files; see sim.Losses.
	losses, allLosses string
	// countBefore is the result of Stage.count at the injection, and enabled has Stage.enabled for each target.
	countBefore uint64
	enabled     []int
}

// On returns a stage that injects faults into an existing world. Apart from that, it supports only Blockage.
func On(world *sim.World) *Stage {
	s := New(&Programs{}, Options{})
	s.world, s.machines = world, world.Machines()
	s.nodes = len(s.machines)
	return s
}

// Inject injects a fault and returns the virtual time at which it took effect.
func (s *Stage) Inject(ctx context.Context, injection execution.Injection) (time.Duration, error) {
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
		endsPaused := m.Status() == sim.Paused && injection.Kind.NeedsBoot()
		if m.Status() == sim.Running || endsPaused {
			now.ran++
		}
		now.enabled = append(now.enabled, s.enabled[name])
	}
	now.countBefore, _ = s.count(now)
	s.injected[injection.Number] = now // programs may run during the injection
	if err := s.apply(ctx, now); err != nil {
		s.disarm(injection.Number)
		return 0, err
	}
	now.injection.Kept = nil // each step would keep a copy of all faults in force
	s.cancelCallFaults(injection.Undone)
	if injection.Kind.Has(run.DegradesLinks | run.HoldsPackets | run.AffectsQueries) {
		s.degrading = append(s.degrading, injection.Number)
	}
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

// apply does to the world what a fault declares. It refuses a set of effects that has no case here, in applyToLink or
// in applyToMachine.
func (s *Stage) apply(ctx context.Context, now *injected) error {
	switch fault := now.injection; {
	case fault.Kind.HasOnly(run.HealsNetwork):
		return s.heal(ctx, fault)
	case fault.Kind.HasOnly(run.BlocksPackets):
		s.cut(fault)
		return nil
	case fault.Kind.Has(run.AffectsLinks):
		for _, link := range fault.Links {
			if err := s.applyToLink(now, link); err != nil {
				return err
			}
		}
		return nil
	case fault.Kind.HasOnly(run.ChangesMembers):
		return s.changeMembers(now)
	case fault.Kind.HasOnly(run.Operates):
		return s.operate(fault)
	case fault.Kind.Fault().Names == run.NamesNobody:
		return execution.Refusal(fault.Kind)
	}
	var crashed []*sim.Machine
	for _, name := range now.injection.Machines {
		m := s.world.Machine(name)
		hadPower := m.Status() != sim.Crashed
		if err := s.applyToMachine(ctx, now, m); err != nil {
			return err
		}
		if err := s.reinject(ctx, now.injection.KeptOn(name), m); err != nil {
			return err
		}
		if hadPower && m.Status() == sim.Crashed {
			crashed = append(crashed, m)
		}
	}
	now.losses, now.allLosses = sim.Losses(crashed...)
	return nil
}
