// Package control repeats a failing case on a different program, to show whose fault the failure is.
package control

import (
	"context"
	"io"
	"path"
	"slices"

	"muster/internal/runner/rerun"
	"muster/internal/runner/system"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/changes"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/guest"
)

// Control is a different program, on which a failing case is repeated.
type Control struct {
	*open.System
	// Name can be the subject of a sentence.
	Name string
	// IsLastCommit is false for muster's own node.
	IsLastCommit bool
}

// Open builds the control of a simulated system: the last commit if the sources have edits, and otherwise muster's
// own node for a system with another. It returns nil if there is none, or if that would be the same program.
func Open(ctx context.Context, s *open.System, log io.Writer) (*Control, error) {
	control, err := find(ctx, s, log)
	if err != nil || control == nil || SameProgram(ctx, s, control.System) {
		return nil, err
	}
	return control, nil
}

func find(ctx context.Context, s *open.System, log io.Writer) (*Control, error) {
	if s.Edited(ctx) {
		base, err := s.OpenLastCommit(ctx, log)
		return &Control{base, "the last commit", true}, err
	}
	if !s.Server.Is(system.KindUsersNode) || s.Spec.HasApplications() {
		return nil, nil
	}
	own, err := open.New(ctx, source.Spec{}, log)
	if err == nil && own.Edited(ctx) {
		own, err = own.OpenLastCommit(ctx, log)
	}
	if err != nil || differInTags(ctx, s.Programs.Node().Guest(), own.Programs.Node().Guest()) {
		return nil, err
	}
	return &Control{own, "muster's own node", false}, nil
}

// differInTags reports whether two programs have the same main package, and the same code in all files that they
// share. muster's own node is built from the checkout, so it has every patch of a --node from there.
func differInTags(ctx context.Context, one, another guest.Program) bool {
	is, _ := one.Sources(ctx) // a program without sources is another one
	was, _ := another.Sources(ctx)
	mainOf := func(sources []guest.Source) string { return path.Dir(sources[len(sources)-1].Name) }
	if len(is) == 0 || len(was) == 0 || mainOf(is) != mainOf(was) {
		return false
	}
	return changes.OnlyComments(sharedWith(is, was), sharedWith(was, is))
}

// sharedWith returns the sources whose names the other program has too.
func sharedWith(other, sources []guest.Source) []guest.Source {
	names := map[string]bool{}
	for _, source := range other {
		names[source.Name] = true
	}
	return slices.DeleteFunc(slices.Clone(sources), func(source guest.Source) bool { return !names[source.Name] })
}

// SameProgram reports whether two simulated systems start the same code in the same way. Their sources may differ in
// comments. Such a system is no control and no base, although its runs may differ.
func SameProgram(ctx context.Context, s, other *open.System) bool {
	_, clients := s.Programs.ServerModules()
	_, otherClients := other.Programs.ServerModules()
	sameApplications := slices.EqualFunc(s.Programs.Applications(), other.Programs.Applications(),
		func(a, b sim.Program) bool { return sameCode(ctx, a.Guest(), b.Guest()) })
	return sameStart(s, other) && sameApplications && sameCode(ctx, clients, otherClients) &&
		sameCode(ctx, s.Programs.Node().Guest(), other.Programs.Node().Guest())
}

// sameStart reports whether the system files, if there are any, start their nodes in the same way.
func sameStart(s, other *open.System) bool {
	a, b := s.Spec.File(), other.Spec.File()
	return a == b || a != nil && b != nil && a.StartHash() == b.StartHash()
}

func sameCode(ctx context.Context, one, another guest.Program) bool {
	if one.SHA256 == another.SHA256 {
		return true
	}
	was, _ := another.Sources(ctx) // without sources, the hashes decide
	is, _ := one.Sources(ctx)
	return one.Shims+another.Shims == "" && changes.OnlyComments(was, is)
}

// RefusedFlag returns the flag of a scenario that has made a system's nodes exit, or "". made is the system's run of
// that scenario. Such a run says nothing about a failure.
func RefusedFlag(ctx context.Context, on *open.System, s scenarios.Scenario, made run.Run) (string, error) {
	if made.Ending().Kind != run.Exited {
		return "", nil
	}
	flag, _, err := on.Programs.Refusal(ctx, s)
	return flag, err
}

// Adapt returns a scenario as the control runs it. folder holds the failing run from which the scenario derives.
func (c *Control) Adapt(ctx context.Context, s scenarios.Scenario, folder run.Folder) scenarios.Scenario {
	if c.IsLastCommit {
		return WithMovedLines(ctx, c.System, s, folder)
	}
	// Another program lacks the call sites, and would pass because the faults at them never occur.
	s.Plan = slices.Clone(s.Plan)
	for i, step := range s.Plan {
		s.Plan[i].Fault.Call, _, _ = step.Fault.CallSite()
	}
	return s
}

// WithMovedLines returns a scenario whose faults name the lines of a system, instead of those of the other version
// that made the run in a folder.
func WithMovedLines(
	ctx context.Context, s *open.System, scenario scenarios.Scenario, folder run.Folder,
) scenarios.Scenario {
	record, _ := rerun.ReadFolder(folder) // without a record, the lines stay
	plan := record.Plan(ctx, s.Programs.Built())
	scenario.Plan = slices.Clone(scenario.Plan)
	for i := range scenario.Plan {
		plan.Aim(&scenario.Plan[i].Fault)
	}
	return scenario.WithoutStacks()
}
