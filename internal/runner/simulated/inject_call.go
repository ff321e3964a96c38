package simulated

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/machine"
)

// callFaults implements the faults of single system calls. Each has one target.
var callFaults = map[run.Kind]translation{
	run.KindFailCall:        atCall(machine.FailCall),
	run.KindFailSend:        atCall(machine.FailCall),
	run.KindStallCall:       atCall(machine.StallCall),
	run.KindCrashBeforeCall: atCall(machine.CrashBeforeCall),
	run.KindCrashAfterCall:  atCall(machine.CrashAfterCall),
}

// CallSites returns the call sites that a node has reached, also after Finish. It needs Options.CallSites.
func (s *Stage) CallSites(node string) []machine.ReachedSite {
	if s.world == nil || s.world.Machine(node) == nil {
		return nil
	}
	return s.world.Machine(node).Calls().Sites()
}

func atCall(action machine.CallAction) translation {
	return translation{evidence: called, each: func(_ context.Context, s *Stage, now *injected, m *sim.Machine) error {
		fault := machine.CallFault{Action: action, Stall: now.injection.Delay}
		fault.Site.Call, fault.Site.Function, fault.Site.Stack = now.injection.CallSite()
		m.Calls().Order(now.injection.Number, fault)
		if now.injection.Kind.Fault().Stops {
			return s.awaitCrash(now, m)
		}
		return nil
	}}
}

// awaitCrash runs the world until a machine loses power at a call. If the call does not come in time, it cuts the power
// anyway, so that the rest of the plan still applies.
func (s *Stage) awaitCrash(now *injected, m *sim.Machine) error {
	defer m.Calls().Cancel(now.injection.Number)
	end := s.world.Now() + cmp.Or(now.injection.Delay, awaitsWrites)
	for s.world.Now() < end && m.Status() == sim.Running {
		if err := s.world.Run(min(time.Millisecond, end-s.world.Now())); err != nil {
			return err
		}
		s.reportExits()
	}
	if _, crashed := m.Calls().Hit(now.injection.Number); crashed {
		return nil
	}
	return m.Crash()
}

// callHit reports whether a fault has occurred at a call.
func (s *Stage) callHit(injection scenarios.Injection) (machine.CallHit, bool) {
	if injection.Call == "" {
		return machine.CallHit{}, false
	}
	return s.world.Machine(injection.Machines[0]).Calls().Hit(injection.Number)
}

// cancelCallFaults cancels those of the numbered faults that still wait for their call.
func (s *Stage) cancelCallFaults(numbers []int) {
	for _, number := range numbers {
		if undone := s.injected[number]; undone != nil && undone.injection.Call != "" {
			s.world.Machine(undone.injection.Machines[0]).Calls().Cancel(number)
		}
	}
}

// called reports which call a fault has hit.
func called(s *Stage, now *injected) scenarios.Evidence {
	hit, found := s.callHit(now.injection)
	if !found {
		return scenarios.Evidence{Text: "there was no " + now.injection.Call}
	}
	evidence := scenarios.Evidence{HadEffect: true,
		Text: fmt.Sprintf("hit the %s at %.3f s", hit.Site, hit.At.Seconds())}
	if now.injection.Kind == run.KindStallCall {
		evidence.Until = hit.At + now.injection.Delay
	}
	return evidence
}
