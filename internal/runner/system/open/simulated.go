package open

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"muster/internal/runner/execution"
	"muster/internal/runner/programs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/source"
	"muster/model/progress"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/guest"
	"muster/sim/machine"
)

// modules are the guests that replace muster's own: a node and its next version, or a server and its clients.
type modules struct{ node, next, server, clients guest.Program }

// Simulated returns the system that runs programs which are already built.
func Simulated(spec source.Resolved, built *simulated.Programs) *System {
	server, clients := built.ServerModules()
	return &System{
		Resolved: spec, Programs: built, edits: new(edits),
		modules:  modules{server: server, clients: clients},
		NewStage: func(options simulated.Options) execution.Stage { return simulated.New(built, options) },
		Made: func(ctx context.Context, r run.Run, j scenarios.Job, options simulated.Options) bool {
			return built.Repeats(ctx, r, j.Scenario, options)
		},
	}
}

// WithPrograms returns a copy of a simulated system that runs other programs, which must make the same runs.
func (s *System) WithPrograms(built *simulated.Programs) *System {
	other := *s
	other.Programs = built
	other.NewStage = Simulated(s.Resolved, built).NewStage
	return &other
}

// Again returns the system of a simulated run. It prefers the very guests that the run used, if they are muster's own
// and still cached, and fails if those can no longer run. Otherwise it builds the current sources, like New.
func Again(ctx context.Context, r run.Run, log io.Writer) (*System, error) {
	spec, err := source.Of(r).Resolve() // it may name a file that is gone, or a version that this build does not know
	if err != nil {
		return nil, err
	}
	isOnlyOwn := spec.Server.Is(system.KindOwnNode) && spec.Next == "" && !spec.HasApplications()
	if isOnlyOwn {
		root, err := scenarios.ModuleRoot(".")
		if err != nil {
			return nil, err
		}
		switch cached, err := simulated.FindPrograms(ctx, root, r.Guests); {
		case err == nil:
			return Simulated(spec, cached), nil
		case errors.Is(err, machine.ErrUnknownCall):
			err := fmt.Errorf("the run's programs are too old for this muster; run the scenario again (%s)", r.Replay)
			return nil, simulated.NameRelease(err, r)
		}
	}
	return Build(ctx, spec, log)
}

func openSimulated(ctx context.Context, spec source.Resolved, log io.Writer) (*System, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	if !spec.Server.Is(system.AnyNode) {
		return openServer(ctx, spec, root, log)
	}
	// The user's packages come first: they are quicker to build and more likely to fail.
	var own modules
	if own.node, err = buildGuest(ctx, spec.Server.Program, log); err != nil {
		return nil, err
	}
	if own.next, err = buildGuest(ctx, nextProgram(spec.Server), log); err != nil {
		return nil, err
	}
	stop := progress.IfSlow(log, "building and loading the programs for simulated machines …")
	buildOwn := simulated.BuildPrograms
	if spec.Server.Program.Package != "" {
		buildOwn = simulated.BuildClients
	}
	built, err := buildOwn(ctx, root)
	stop()
	if err != nil {
		return nil, err
	}
	return withNodes(ctx, spec, built, own)
}

// nextProgram returns the package that nodes are upgraded to, if any.
func nextProgram(server system.Server) system.Program {
	return cmp.Or(server.Next, &system.Server{}).Program
}

// buildGuest builds a user's program for simulated machines, if there is one.
func buildGuest(ctx context.Context, p system.Program, log io.Writer) (built guest.Program, err error) {
	if p.Package == "" {
		return built, nil
	}
	if err = programs.Check(ctx, log, p.Tags, p.Package); err == nil {
		built, err = programs.Guest(ctx, log, p.Package, p.Tags...)
	}
	if err != nil {
		return built, fmt.Errorf("%s: %w", p.Origin, err)
	}
	return built, nil
}

// withNodes replaces muster's node in built with the spec's packages.
func withNodes(ctx context.Context, spec source.Resolved, built *simulated.Programs, m modules) (*System, error) {
	if node := spec.Server.Program.Package; node != "" {
		if err := built.UseNode(ctx, node, m.node); err != nil {
			return nil, fmt.Errorf("--node %s: %w", node, err)
		}
	}
	if spec.Next != "" {
		built.UseNext(spec.Next, m.next)
	}
	built.RecordTags(spec.TagList())
	s := Simulated(spec, built)
	s.modules = m
	return s, nil
}

// addApplications builds the applications' packages for simulated machines.
func (s *System) addApplications(ctx context.Context, log io.Writer) error {
	packages := s.Spec.Packages()
	for _, pack := range slices.Sorted(maps.Keys(packages)) {
		built, err := buildGuest(ctx, system.Program{Package: packages[pack], Origin: "the application"}, log)
		if err == nil {
			err = s.Programs.UseApplication(ctx, pack, built)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
