package simulated

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"golang.org/x/sync/errgroup"

	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/machine"
)

// Programs are the guests that the machines of a run boot. They are built and compiled once and shared by all runs of a
// process.
type Programs struct {
	registry, workload sim.Program
	node               string              // what UseNode was told; empty: the registry is ours
	server             *Server             // what runs in the place of a registry; nil: a registry does
	other              registries.Registry // the server, if it is a registry that people run
	guests             []run.Guest
	next               nextBuild
}

// Tags are the build tags of our own guests. Nobody asks guests for grpc's own traces; without them there is a fifth
// less to compile and to hold in memory.
var Tags = []string{"grpcnotrace"}

// settings is the environment of our own guests. Twice as much garbage as usual may lie around, which costs a machine
// some megabytes and saves a tenth of the processor time of a loaded one; with more than that the processor's caches
// lose what the collector wins.
var settings = []string{"GOGC=200"}

// BuildPrograms builds the node and the workload of the source tree at root as guests, into the folder guests of
// scenarios.BuildFolder. If nothing has changed since the last time, that takes about a second.
func BuildPrograms(ctx context.Context, root string) (*Programs, error) {
	return build(ctx, root, guest.Options{}, sim.Load)
}

// BuildSlowPrograms builds the same guests as the Go compiler makes them, and compiles them with an engine of the
// caller's. They do the same and take longer: by them it is measured what making guests fast brings. With plainLibrary
// they lack what the standard library's overlay has for speed, too; these do the same as far as nothing depends on when
// garbage is collected (guest.Options).
func BuildSlowPrograms(ctx context.Context, root string, engine *machine.Engine, plainLibrary bool) (*Programs, error) {
	how := guest.Options{AsCompiled: true, PlainLibrary: plainLibrary}
	return build(ctx, root, how, func(ctx context.Context, built guest.Program) (sim.Program, error) {
		return sim.LoadWith(ctx, engine, built)
	})
}

// FindPrograms finds the guests that a run had, as BuildPrograms left them, so that nothing needs to be built. It fails
// if they have been built again since from other sources.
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
			return sim.Program{}, run.Guest{}, fmt.Errorf("the run had no guest %s", name)
		}
		found, err := guest.Find(cache, file, had[i].SHA256)
		if err != nil {
			return sim.Program{}, run.Guest{}, err
		}
		program, _, err := compile(ctx, found, sim.Load)
		program.Env = settings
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

// Guests returns the programs as run folders name them.
func (p *Programs) Guests() []run.Guest { return slices.Clone(p.guests) }

// loader compiles a guest: sim.Load, or the same with an engine of the caller's.
type loader func(context.Context, guest.Program) (sim.Program, error)

// compile compiles a guest, and returns it as run folders name it, too.
func compile(ctx context.Context, built guest.Program, load loader) (sim.Program, run.Guest, error) {
	program, err := load(ctx, built)
	if err != nil {
		return sim.Program{}, run.Guest{}, fmt.Errorf("compiling the guest %s: %w", built.Name, err)
	}
	return program, run.Guest{Name: built.Name, SHA256: built.SHA256, Size: built.Size}, nil
}

// build builds as the options say, in which only that is set which is the same for all guests.
func build(ctx context.Context, root string, how guest.Options, load loader) (*Programs, error) {
	folder, err := scenarios.BuildFolder(root)
	if err != nil {
		return nil, err
	}
	cache := filepath.Join(folder, "guests")
	how.Packed = scenarios.Packed(root)
	build := func(ctx context.Context, name, cache string, tags ...string) (sim.Program, run.Guest, error) {
		options := how
		options.Package, options.Dir, options.Cache, options.Tags = "./cmd/"+name, root, cache, append(tags, Tags...)
		built, err := guest.Build(ctx, options)
		if err != nil {
			return sim.Program{}, run.Guest{}, err
		}
		program, named, err := compile(ctx, built, load)
		program.Env = settings
		return program, named, err
	}
	p := &Programs{guests: []run.Guest{{}, {}}}
	p.next.build = func(ctx context.Context) (sim.Program, run.Guest, error) {
		return build(ctx, "registry", filepath.Join(cache, "next"), "nextbuild")
	}
	// Side by side: linking, and much of what follows it, keeps one processor busy.
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() (err error) {
		p.registry, p.guests[0], err = build(ctx, "registry", cache)
		return err
	})
	group.Go(func() (err error) {
		p.workload, p.guests[1], err = build(ctx, "workload", cache)
		return err
	})
	if err := group.Wait(); err != nil {
		return nil, err
	}
	return p, nil
}
