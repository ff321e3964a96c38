package simulated

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/machine"
)

// Programs are the guests that the machines of a run boot. They are built and compiled once and shared by all runs of a
// process.
type Programs struct {
	registry, workload sim.Program
	node               string        // from UseNode; empty for muster's node
	tags               string        // from RecordTags
	server             *Server       // from ServerPrograms or UseNode, or nil
	clients            guest.Program // from ServerPrograms
	guests             []run.Guest
	applications       []application // from UseApplication
	examining          string        // from Examining
	next               nextBuild
	idle               sync.Map // the results of idleUsage
}

// Tags are the build tags of muster's guests. Omitting gRPC's unused tracing saves a fifth of the code and memory.
var Tags = []string{"grpcnotrace"}

// BuildPrograms builds the node and the workload of the source tree at root as guests. It caches them under
// scenarios.BuildFolder, and builds only what has changed.
func BuildPrograms(ctx context.Context, root string) (*Programs, error) {
	return build(ctx, root, guest.Options{}, sim.Load, true)
}

// BuildClients is like BuildPrograms, but leaves out muster's node. Call UseNode before a run.
func BuildClients(ctx context.Context, root string) (*Programs, error) {
	return build(ctx, root, guest.Options{}, sim.Load, false)
}

// BuildSlowPrograms builds the same guests without restructuring, and compiles them with the caller's engine. They are
// the baseline for measuring optimizations. For plainLibrary, see guest.Options.PlainLibrary.
func BuildSlowPrograms(ctx context.Context, root string, engine *machine.Engine, plainLibrary bool) (*Programs, error) {
	how := guest.Options{AsCompiled: true, PlainLibrary: plainLibrary}
	return build(ctx, root, how, func(ctx context.Context, built guest.Program) (sim.Program, error) {
		return sim.LoadWith(ctx, engine, built)
	}, true)
}

// FindPrograms loads a run's guests from the cache of BuildPrograms without building. It fails if they have been
// replaced by builds of other sources.
func FindPrograms(ctx context.Context, root string, had []run.Guest) (*Programs, error) {
	p := &Programs{}
	folder, err := scenarios.BuildFolder(root)
	if err != nil {
		return nil, err
	}
	cache := filepath.Join(folder, "guests")
	find := func(ctx context.Context, cache, file, name string) (sim.Program, run.Guest, error) {
		i := slices.IndexFunc(had, func(g run.Guest) bool { return g.Name == name })
		if i < 0 {
			return sim.Program{}, run.Guest{}, fmt.Errorf("the run had no program %s", name)
		}
		found, err := guest.Find(cache, file, had[i].SHA256)
		if err != nil {
			return sim.Program{}, run.Guest{}, err
		}
		program, _, err := compile(ctx, found, sim.Load)
		return program, had[i], err
	}
	p.next.build = func(ctx context.Context) (sim.Program, run.Guest, error) {
		return find(ctx, filepath.Join(cache, "next"), "registry", nextGuest)
	}
	p.guests = make([]run.Guest, 2)
	if p.registry, p.guests[0], err = find(ctx, cache, "registry", "registry"); err == nil {
		p.workload, p.guests[1], err = find(ctx, cache, "workload", "workload")
	}
	if err != nil {
		return nil, err
	}
	return p, nil
}

// Guests returns the name, hash and size of the node, the workload and any applications.
func (p *Programs) Guests() []run.Guest { return slices.Concat(p.guests, p.applicationGuests()) }

// loader compiles a guest, like sim.Load.
type loader func(context.Context, guest.Program) (sim.Program, error)

// compile compiles a guest, and also returns its description for run.json.
func compile(ctx context.Context, built guest.Program, load loader) (sim.Program, run.Guest, error) {
	program, err := load(ctx, built)
	if err != nil {
		return sim.Program{}, run.Guest{}, fmt.Errorf("compiling the program %s: %w", built.Name, err)
	}
	return program, run.Guest{Name: built.Name, SHA256: built.SHA256, Size: built.Size, Asserts: program.Asserts()}, nil
}

// buildOwn builds and compiles one of muster's guests.
func buildOwn(ctx context.Context, options guest.Options, load loader) (sim.Program, run.Guest, error) {
	built, err := guest.Build(ctx, options)
	if err != nil {
		return sim.Program{}, run.Guest{}, err
	}
	return compile(ctx, built, load)
}

// build builds the workload and, if withNode is set, the node. how holds the options common to both.
func build(ctx context.Context, root string, how guest.Options, load loader, withNode bool) (*Programs, error) {
	folder, err := scenarios.BuildFolder(root)
	if err != nil {
		return nil, err
	}
	cache := filepath.Join(folder, "guests")
	how.Packed = scenarios.Packed(root)
	build := func(ctx context.Context, name, cache string, tags ...string) (sim.Program, run.Guest, error) {
		options := how
		options.Package, options.Dir, options.Cache, options.Tags = "./cmd/"+name, root, cache, append(tags, Tags...)
		return buildOwn(ctx, options, load)
	}
	p := &Programs{guests: []run.Guest{{}, {}}}
	p.next.build = func(ctx context.Context) (sim.Program, run.Guest, error) {
		return build(ctx, "registry", filepath.Join(cache, "next"), nextTag)
	}
	// Build both concurrently: linking and most later steps use only one processor.
	group, ctx := errgroup.WithContext(ctx)
	if withNode {
		group.Go(func() (err error) {
			p.registry, p.guests[0], err = build(ctx, "registry", cache)
			return err
		})
	}
	group.Go(func() (err error) {
		p.workload, p.guests[1], err = build(ctx, "workload", cache)
		return err
	})
	if err := group.Wait(); err != nil {
		return nil, err
	}
	return p, nil
}
