// Package control finds a different program on which a failing case can be repeated.
package control

import (
	"context"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"muster/internal/harness/system"
	"muster/internal/inspect/changes"
	"muster/internal/stage/rerun"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/guest"
)

// Control is a different program, on which a failing case is repeated.
type Control struct {
	*system.System
	// Name can be the subject of a sentence.
	Name string
	// IsLastCommit is false for muster's own node.
	IsLastCommit bool
}

// Open builds the control of a simulated system: the last commit if the sources have edits, and otherwise muster's
// own node for a system with another. It returns nil if that would be the same program, or cannot be built.
func Open(ctx context.Context, s *system.System, log io.Writer) *Control {
	control, err := open(ctx, s, log)
	if err != nil && ctx.Err() == nil {
		fmt.Fprintf(log, "there is no control: %v\n", err)
	}
	if err != nil || control == nil || SameProgram(ctx, s, control.System) {
		return nil
	}
	return control
}

func open(ctx context.Context, s *system.System, log io.Writer) (*Control, error) {
	if s.Edited(ctx) {
		base, err := s.OpenLastCommit(ctx, log)
		return &Control{base, "the last commit", true}, err
	}
	if s.Spec.Node == "" {
		return nil, nil
	}
	own, err := system.Open(ctx, system.Spec{}, log)
	if err == nil && own.Edited(ctx) {
		own, err = own.OpenLastCommit(ctx, log)
	}
	return &Control{own, "muster's own node", false}, err
}

// SameProgram reports whether two simulated systems start the same code in the same way. Their hashes may still
// differ, by comments or by the failpoints of muster's node.
func SameProgram(ctx context.Context, s, other *system.System) bool {
	if a, b := s.Spec.File(), other.Spec.File(); a != nil && b != nil && a.StartHash() != b.StartHash() {
		return false
	}
	one, another := s.Programs.Node().Guest(), other.Programs.Node().Guest()
	if one.SHA256 == another.SHA256 {
		return true
	}
	was, _ := another.Sources(ctx) // without sources, the hashes decide
	is, _ := one.Sources(ctx)
	if len(was) == 0 || len(is) == 0 || one.Shims+another.Shims != "" || !maps.Equal(stdImports(was), stdImports(is)) {
		return false
	}
	found, err := changes.Between(was, is, nil)
	return err == nil && found.None()
}

// stdImports returns the standard packages that the files of each name import. Other packages are among the sources.
func stdImports(sources []guest.Source) map[[2]string]bool {
	all := map[[2]string]bool{}
	for _, source := range sources {
		file, err := parser.ParseFile(token.NewFileSet(), source.Path, nil, parser.ImportsOnly)
		if err != nil {
			continue // changes.Between fails too
		}
		for _, spec := range file.Imports {
			if top, _, _ := strings.Cut(spec.Path.Value, "/"); !strings.Contains(top, ".") && top != `"muster` {
				all[[2]string{path.Base(source.Name), spec.Path.Value}] = true
			}
		}
	}
	return all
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
	ctx context.Context, s *system.System, scenario scenarios.Scenario, folder run.Folder,
) scenarios.Scenario {
	record, _ := rerun.ReadFolder(folder) // without a record, the lines stay
	plan := record.Plan(ctx, s.Programs.Built())
	scenario.Plan = slices.Clone(scenario.Plan)
	for i := range scenario.Plan {
		fault := &scenario.Plan[i].Fault
		plan.Aim(fault)
		if call, function, stack := fault.CallSite(); stack != "" { // it is a hash of lines
			fault.Call = call + " in " + function
		}
	}
	return scenario
}
