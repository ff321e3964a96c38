package simulated

import (
	"fmt"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim/machine"
)

// operationsFile is where the clients find the routine operations so far.
const operationsFile = "/operations"

// operate passes a routine operation to the clients, which report its effect.
func (s *Stage) operate(step execution.Injection) error {
	if len(s.operators) == 0 {
		return fmt.Errorf("%w: %s needs %s", execution.ErrUnsupported, step.Kind, run.NeedsOperator)
	}
	var all []execution.Injection
	for _, other := range s.injected {
		all = append(all, other.injection)
	}
	for _, name := range s.operators {
		m := s.world.Machine(name)
		if err := m.WriteFile(operationsFile, []byte(execution.OperationsFile(all))); err != nil {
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
}
