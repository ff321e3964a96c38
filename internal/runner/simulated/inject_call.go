package simulated

import (
	"cmp"
	"fmt"
	"time"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/machine"
)

// CallSites returns the call sites that a node has reached, also after Finish. It needs Options.CallSites.
func (s *Stage) CallSites(node string) []machine.ReachedSite {
	if s.world == nil || s.world.Machine(node) == nil {
		return nil
	}
	return s.world.Machine(node).Calls().Sites()
}

// Sites returns the call sites that the first nodes have reached, and then the clients' kinds of message. It works
// after Finish too, and needs Options.CallSites.
func (s *Stage) Sites(nodes int) (sites []scenarios.Site) {
	for number := 1; number <= nodes; number++ {
		for _, reached := range s.CallSites(scenarios.NodeName(number)) {
			site := scenarios.Site{Node: number, Call: reached.String(), Times: reached.Times}
			site.TearableTimes = reached.TearableTimes
			for _, frame := range s.programs.registry.Stack(reached.CallSite) {
				site.Stack = append(site.Stack, scenarios.Frame(frame))
			}
			sites = append(sites, site)
		}
	}
	for _, clients := range s.machines[s.nodes:] {
		for _, reached := range clients.Calls().Sites() {
			site := scenarios.Site{Call: reached.Call, Times: reached.Times}
			if (scenarios.Parameters{Call: site.Call}).Message() != "" {
				sites = append(sites, site)
			}
		}
	}
	return sites
}

// atCall orders an action at the system calls of a machine that match the fault.
func (s *Stage) atCall(action machine.CallAction, fault execution.Injection, m *sim.Machine) error {
	order := machine.CallFault{Action: action, Delay: fault.Delay, Share: fault.Share}
	order.Site.Call, order.Site.Function, order.Site.Stack = fault.CallSite()
	order.Site.Call = cmp.Or(fault.Message(), order.Site.Call)
	m.Calls().Order(fault.Number, order)
	if fault.Kind.Has(run.CutsPower) {
		return s.awaitCrash(fault, m)
	}
	return nil
}

// awaitCrash runs the world until a machine loses power at a call. If the call does not come in time, it cuts the power
// anyway, so that the rest of the plan still applies.
func (s *Stage) awaitCrash(fault execution.Injection, m *sim.Machine) error {
	defer m.Calls().Cancel(fault.Number)
	end := s.world.Now() + cmp.Or(fault.Delay, awaitsWrites)
	for s.world.Now() < end && m.Status() == sim.Running {
		if err := s.world.Run(min(time.Millisecond, end-s.world.Now())); err != nil {
			return err
		}
		s.reportExits()
	}
	if _, crashed := m.Calls().Hit(fault.Number); crashed {
		return nil
	}
	return m.Crash()
}

// callHit reports whether a fault has occurred at a call.
func (s *Stage) callHit(injection execution.Injection) (machine.CallHit, bool) {
	if injection.Call == "" {
		return machine.CallHit{}, false
	}
	return s.world.Machine(injection.Machines[0]).Calls().Hit(injection.Number)
}

// cancelCallFaults cancels those of the numbered faults that still wait for calls.
func (s *Stage) cancelCallFaults(numbers []int) {
	for _, number := range numbers {
		if undone := s.injected[number]; undone != nil && undone.injection.Call != "" {
			s.world.CancelCallFaults(number)
		}
	}
}

// callEvidence reports which call a fault has hit.
func (s *Stage) callEvidence(fault execution.Injection) execution.Evidence {
	hit, found := s.callHit(fault)
	if !found {
		return execution.Evidence{Text: "there was no " + fault.Call}
	}
	evidence := execution.Evidence{HadEffect: true,
		Text: fmt.Sprintf("hit the %s at %.3f s", hit.Site, hit.At.Seconds())}
	if fault.Kind.Has(run.DelaysGoroutine) {
		evidence.Until = hit.At + fault.Delay
	}
	return evidence
}

// messageEvidence reports how many messages a fault has hit, and on which links.
func (s *Stage) messageEvidence(fault execution.Injection) execution.Evidence {
	hits := s.world.MessageHits(fault.Number)
	what := "answers lost"
	if fault.Kind.Has(run.HoldsMessages) {
		what = "messages held back"
	}
	evidence := execution.Evidence{
		HadEffect: hits.Count > 0, Text: fmt.Sprintf("%d %s", hits.Count, what), Until: hits.Until,
	}
	for _, link := range hits.Links {
		evidence.Links = append(evidence.Links, execution.Link{From: link.From.Name(), To: link.To.Name()})
	}
	return evidence
}
