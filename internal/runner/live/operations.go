package live

import (
	"fmt"
	"path/filepath"
	"syscall"

	"muster/internal/runner/execution"
)

// operationsFile is where the clients find the routine operations so far.
func (s *Stage) operationsFile() string { return filepath.Join(s.mark.Folder, "operations") }

// operate passes a routine operation to the clients, which report its effect.
func (s *Stage) operate(injection execution.Injection) error {
	s.operations = append(s.operations, injection)
	if err := replaceFile(s.operationsFile(), execution.OperationsFile(s.operations)); err != nil {
		return fmt.Errorf("%s: %w", injection.Kind, err)
	}
	for _, name := range s.workloads {
		if err := s.processes[name].notify(syscall.SIGUSR2, "perform an operation"); err != nil {
			return err
		}
	}
	return nil
}
