package system

import (
	"context"
	"fmt"
	"slices"

	"muster/internal/inspect/assertions"
	"muster/model/run"
)

// Unreached returns lines of text about the assertions of the system's programs that runs have not reached. It returns
// "" if the programs have none that must be reached.
func (s *System) Unreached(ctx context.Context, reached assertions.Coverage) string {
	if s.Programs == nil || !slices.ContainsFunc(s.Programs.Guests(), func(g run.Guest) bool { return g.Asserts }) {
		return reached.Report(nil)
	}
	m := s.modules
	// An interrupted command still reports.
	declared, err := assertions.Declared(context.WithoutCancel(ctx), m.node, m.next, m.server)
	if err != nil {
		return fmt.Sprintf("assertions: cannot list those that were never reached: %v\n", err) + reached.Report(nil)
	}
	return reached.Report(declared)
}
