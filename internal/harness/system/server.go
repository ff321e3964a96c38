package system

import (
	"context"
	"errors"
	"fmt"
	"io"

	"muster/internal/harness/programs"
	"muster/internal/host/progress"
	"muster/internal/stage/clients"
	"muster/internal/stage/released"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/guest"
	"muster/sim/guest/release"
)

// openServer builds a third-party server and its clients for simulated machines.
func openServer(ctx context.Context, spec Spec, root string, log io.Writer) (*System, error) {
	spec, err := spec.Resolve() // a stored run may name a file that is gone, or a version that this build does not know
	if err != nil {
		return nil, err
	}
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
		return nil, errors.New("the clients of hunts and known bugs are built from muster's sources, which this " +
			"installation lacks; run muster in a checkout, or as a tool of your module")
	}
	built, err := finding.Programs(ctx, build, root, cache, log)
	if err != nil {
		return nil, err
	}
	return Simulated(spec, built), nil
}

func openRegistry(ctx context.Context, spec Spec, root, cache string, log io.Writer) (_ *System, err error) {
	registry, version := spec.Driver()
	if spec.file == nil && spec.next == nil {
		built, err := simulated.RegistryPrograms(ctx, registry, version, root, cache, log)
		if err != nil {
			return nil, err
		}
		return Simulated(spec, built), nil
	}
	var m modules
	if m.server, err = spec.buildServer(ctx, cache, log); err != nil {
		return nil, err
	}
	if spec.next != nil {
		if m.next, err = spec.next.buildServer(ctx, cache, log); err != nil {
			return nil, fmt.Errorf("--node-next: %w", err)
		}
	}
	options := guest.Options{Dir: root, Cache: cache, Notes: log, Tags: append(spec.fileTags(), simulated.Tags...)}
	if m.clients, err = clients.Guest(ctx, registry.Facts(), options); err != nil {
		return nil, spec.inAdapter(err)
	}
	return withServers(ctx, spec, m)
}

// buildServer builds the server of a resolved registry.
func (s Spec) buildServer(ctx context.Context, cache string, log io.Writer) (guest.Program, error) {
	if s.file != nil {
		return buildNode(ctx, s.System+": server", s.file.Server, s.file.Tags, io.Discard)
	}
	registry, version := s.Driver()
	return release.Build(ctx, released.Server(registry.Facts(), version), cache, log)
}

// withServers returns the system of a registry whose modules are built.
func withServers(ctx context.Context, spec Spec, m modules) (*System, error) {
	server := simulated.RegistryServer(spec.Driver())
	server.Program = m.server
	built, err := simulated.ServerPrograms(ctx, server, m.clients)
	if err != nil {
		return nil, err
	}
	if spec.next != nil {
		next := simulated.RegistryServer(spec.next.Driver())
		next.Program = m.next
		built.UseNextServer(spec.Next, next)
	}
	system := Simulated(spec, built)
	system.modules = m
	return system, nil
}
