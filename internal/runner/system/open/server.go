package open

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"muster/internal/runner/clients"
	"muster/internal/runner/programs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/source"
	"muster/model/progress"
	"muster/scenarios"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// openServer builds a third-party server and its clients for simulated machines.
func openServer(ctx context.Context, spec source.Resolved, root string, log io.Writer) (*System, error) {
	cache, err := programs.Cache()
	if err != nil {
		return nil, err
	}
	defer progress.IfSlow(log, "loading the server for simulated machines; a first build takes a few minutes …")()
	finding, build, ok := spec.Bug()
	switch {
	case !ok:
		return openRegistry(ctx, spec, root, cache, log)
	case scenarios.Packed(root):
		return nil, errors.New("the clients of stores and known bugs are built from muster's sources, which this " +
			"installation lacks; run muster in a checkout, or as a tool of your module")
	}
	built, err := finding.Programs(ctx, build, root, cache, log)
	if err != nil {
		return nil, err
	}
	return Simulated(spec, built), nil
}

func openRegistry(ctx context.Context, spec source.Resolved, root, cache string, log io.Writer) (_ *System, err error) {
	server := spec.Server
	var m modules
	if m.server, err = buildServer(ctx, server, cache, log); err != nil {
		return nil, err
	}
	if server.Next != nil {
		if m.next, err = buildServer(ctx, *server.Next, cache, log); err != nil {
			return nil, fmt.Errorf("--node-next: %w", err)
		}
	}
	tags := slices.Concat(server.Program.Tags, simulated.Tags)
	options := guest.Options{Dir: root, Cache: cache, Notes: log, Tags: tags}
	if m.clients, err = clients.Guest(ctx, server.Driver.Facts(), options); err != nil {
		return nil, inAdapter(spec, err)
	}
	return withServers(ctx, spec, m)
}

// buildServer builds the server of a registry.
func buildServer(ctx context.Context, server system.Server, cache string, log io.Writer) (guest.Program, error) {
	if !server.Is(system.KindBuiltIn) {
		return buildGuest(ctx, server.Program, io.Discard)
	}
	return release.Build(ctx, programs.ReleasedServer(server.Driver.Facts(), server.Version), cache, log)
}

// inAdapter explains an error from building the clients.
func inAdapter(spec source.Resolved, err error) error {
	if err == nil || spec.Clients.Adapter == "" {
		return err
	}
	return fmt.Errorf("%s: adapter: %w\nAn adapter is a package with "+
		"func Connect(registries.Options) (registries.Adapter, error); see docs/reference/system-files.md",
		spec.System, err)
}

// withServers returns the system of a registry whose modules are built.
func withServers(ctx context.Context, spec source.Resolved, m modules) (*System, error) {
	server := simulated.RegistryServer(spec.Server.Driver, spec.Server.Version)
	server.Program = m.server
	built, err := simulated.ServerPrograms(ctx, server, m.clients)
	if err != nil {
		return nil, err
	}
	if spec.Server.Next != nil {
		next := simulated.RegistryServer(spec.Server.Next.Driver, spec.Server.Next.Version)
		next.Program = m.next
		built.UseNextServer(spec.Next, next)
	}
	s := Simulated(spec, built)
	s.modules = m
	return s, nil
}
