package simulated

import (
	"fmt"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim/machine"
)

// operationsFile is where the clients find the routine operations so far.
const operationsFile = "/operations"

// operating passes routine operations to the clients, which report their effect.
var operating = translation{whole: func(s *Stage, now *injected) error {
	if len(s.operators) == 0 {
		return fmt.Errorf("%w: %s needs %s", scenarios.ErrUnsupported, now.injection.Kind, run.NeedsOperator)
	}
	var all []scenarios.Injection
	for _, other := range s.injected {
		all = append(all, other.injection)
	}
	for _, name := range s.operators {
		m := s.world.Machine(name)
		if err := m.WriteFile(operationsFile, []byte(scenarios.OperationsFile(all))); err != nil {
			return err
		}
		if !hasProgram(m) {
			continue
		}
		if err := m.Signal(machine.User2); err != nil {
			return err
		}
	}
	return nil
}}
