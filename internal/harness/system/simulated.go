package system

import (
	"context"
	"fmt"
	"io"

	"muster/internal/harness/programs"
	"muster/internal/host/progress"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/guest"
)

// modules are the guests that replace muster's own: a node and its next version, or a server and its clients.
type modules struct{ node, next, server, clients guest.Program }

// Simulated returns the system that runs programs which are already built.
func Simulated(spec Spec, built *simulated.Programs) *System {
	server, clients := built.ServerModules()
	return &System{
		Spec: spec, Programs: built, modules: modules{server: server, clients: clients}, edits: new(edits),
		NewStage: func(options simulated.Options) scenarios.Stage { return simulated.New(built, options) },
		Made: func(ctx context.Context, r run.Run, j scenarios.Job, options simulated.Options) bool {
			return built.Repeats(ctx, r, j.Scenario, options)
		},
	}
}

// Reopen returns the system of a simulated run. It prefers the very guests that the run used, if they are muster's own
// and still cached. Otherwise it builds the current sources, like Open.
func Reopen(ctx context.Context, r run.Run, log io.Writer) (*System, error) {
	spec := Of(r)
	if !spec.ThirdParty() && spec.Next == "" && !spec.HasApplications() {
		root, err := scenarios.ModuleRoot(".")
		if err != nil {
			return nil, err
		}
		if cached, err := simulated.FindPrograms(ctx, root, r.Guests); err == nil {
			return Simulated(spec, cached), nil
		}
	}
	return Open(ctx, spec, log)
}

func openSimulated(ctx context.Context, spec Spec, log io.Writer) (*System, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	if spec.Registry+spec.System+spec.Finding != "" {
		return openServer(ctx, spec, root, log)
	}
	// The user's packages come first: they are quicker to build and more likely to fail.
	var own modules
	if own.node, err = buildNode(ctx, "--node", spec.Node, spec.Tags, log); err != nil {
		return nil, err
	}
	if own.next, err = buildNode(ctx, "--node-next", spec.Next, spec.Tags, log); err != nil {
		return nil, err
	}
	stop := progress.IfSlow(log, "building and loading the programs for simulated machines …")
	build := simulated.BuildPrograms
	if spec.Node != "" {
		build = simulated.BuildClients
	}
	built, err := build(ctx, root)
	stop()
	if err != nil {
		return nil, err
	}
	return withNodes(ctx, spec, built, own)
}

// buildNode builds the package that a flag names, if any.
func buildNode(ctx context.Context, flag, pack string, tags []string, log io.Writer) (built guest.Program, err error) {
	if pack == "" {
		return built, nil
	}
	if err = programs.Check(ctx, log, tags, pack); err == nil {
		built, err = programs.Guest(ctx, log, pack, tags...)
	}
	if err != nil {
		return built, fmt.Errorf("%s: %w", flag, err)
	}
	return built, nil
}

// withNodes replaces muster's node in built with the spec's packages.
func withNodes(ctx context.Context, spec Spec, built *simulated.Programs, m modules) (*System, error) {
	if spec.Node != "" {
		if err := built.UseNode(ctx, spec.Node, m.node); err != nil {
			return nil, fmt.Errorf("--node %s: %w", spec.Node, err)
		}
	}
	if spec.Next != "" {
		built.UseNext(spec.Next, m.next)
	}
	built.RecordTags(spec.tagList())
	system := Simulated(spec, built)
	system.modules = m
	return system, nil
}
