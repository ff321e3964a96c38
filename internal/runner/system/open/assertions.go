package open

import (
	"context"
	"fmt"
	"slices"

	"muster/internal/runner/assertions"
	"muster/internal/runner/system"
	"muster/model/run"
)

// Unreached returns lines of text about the assertions of the user's programs that runs have not reached. It returns ""
// if the programs have none that must be reached, or are all muster's own: a scenario is not meant to reach every path
// of the node.
func (s *System) Unreached(ctx context.Context, reached assertions.Coverage) string {
	if s.Server.Is(system.KindOwnNode) && s.Server.Next == nil {
		return ""
	}
	return s.unreached(ctx, reached, s.modules)
}

// UnreachedBySearch is like Unreached, but also covers muster's own node.
func (s *System) UnreachedBySearch(ctx context.Context, reached assertions.Coverage) string {
	m := s.modules
	if s.Server.Is(system.KindOwnNode) {
		m.node = s.Programs.Node().Guest()
	}
	return s.unreached(ctx, reached, m)
}

func (s *System) unreached(ctx context.Context, reached assertions.Coverage, m modules) string {
	if s.Programs == nil || !slices.ContainsFunc(s.Programs.Guests(), func(g run.Guest) bool { return g.Asserts }) {
		return reached.Report(nil)
	}
	// An interrupted command still reports.
	declared, err := assertions.Declared(context.WithoutCancel(ctx), m.node, m.next, m.server)
	if err != nil {
		return fmt.Sprintf("assertions: cannot list those that were never reached: %v\n", err) + reached.Report(nil)
	}
	return reached.Report(declared)
}
