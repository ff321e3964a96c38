package simulated

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"muster/internal/runner/execution"
	"muster/internal/runner/stage"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/trace"
)

// Clone returns a copy that shares the compiled code. UseNode and UseNext on one copy do not affect the other.
func (p *Programs) Clone() *Programs {
	return &Programs{
		registry: p.registry, workload: p.workload, node: p.node, tags: p.tags, server: p.server,
		clients: p.clients, guests: slices.Clone(p.guests), applications: slices.Clone(p.applications),
		examining: p.examining,
		next:      nextBuild{name: p.next.name, server: p.next.server, build: p.next.build},
	}
}

// UseNode replaces muster's node with another program, which the run folder records as name.
//
// The program gets --addr IP:PORT, --members IP:PORT,…, --data FOLDER and --insecure (no authentication), followed by
// the scenario's arguments. Roles such as the leader, and properties based on logs, need it to log the events of
// package model/run. An upgrade starts the same build again, unless UseNext names another.
func (p *Programs) UseNode(ctx context.Context, name string, node guest.Program) error {
	var err error
	if p.registry, p.guests[0], err = compile(ctx, node, sim.Load); err != nil {
		return err
	}
	p.node = name
	if p.nodes().system.Server.Is(system.AnyNode) {
		p.server = &Server{Port: nodePort, Scheme: "http", system: system.Node(system.Program{Package: name})}
	}
	program, built := p.registry, p.guests[0]
	p.next.build = func(context.Context) (sim.Program, run.Guest, error) { return program, built, nil }
	return nil
}

// UseOwnNode builds muster's node and its upgrade target from other sources, such as an earlier revision. Unlike a
// program from UseNode, it keeps the settings and tolerances of muster's node. Run folders do not record the sources.
func (p *Programs) UseOwnNode(ctx context.Context, from guest.Options) (err error) {
	p.next.build = func(ctx context.Context) (sim.Program, run.Guest, error) {
		next := from
		next.Tags = append([]string{nextTag}, from.Tags...)
		return buildOwn(ctx, next, sim.Load)
	}
	p.registry, p.guests[0], err = buildOwn(ctx, from, sim.Load)
	return err
}

// OwnNode reports whether the nodes run muster's own program.
func (p *Programs) OwnNode() bool { return p.nodes().system.Server.Is(system.KindOwnNode) }

// UseWorkload replaces the program that runs the clients. It gets --nodes NAME=URL,…, --load JSON and --seed NUMBER,
// and must print history records.
func (p *Programs) UseWorkload(ctx context.Context, workload guest.Program) (err error) {
	p.workload, p.guests[1], err = compile(ctx, workload, sim.Load)
	return err
}

// UseNext sets the program that nodes are upgraded to. The default is muster's node under another name. It gets the
// arguments described at UseNode.
func (p *Programs) UseNext(name string, node guest.Program) {
	p.next.name = name
	p.next.build = func(ctx context.Context) (sim.Program, run.Guest, error) { return compile(ctx, node, sim.Load) }
}

// RecordTags makes run folders record the comma-separated build tags of the programs given to UseNode and UseNext.
func (p *Programs) RecordTags(tags string) { p.tags = tags }

// nextGuest is the name of the upgrade target in run.json.
const nextGuest = "registry-next"

// nextTag is the build tag that makes muster's node an upgrade target.
const nextTag = "nextbuild"

// nextBuild is the upgrade target. It is built on first use and shared by all runs.
type nextBuild struct {
	name   string  // from UseNext; empty for muster's node
	server *Server // from UseNextServer, or nil
	build  func(context.Context) (sim.Program, run.Guest, error)

	mutex   sync.Mutex
	made    bool
	program sim.Program
	guest   run.Guest
}

// get returns the program, and builds it if necessary.
func (n *nextBuild) get(ctx context.Context) (sim.Program, run.Guest, error) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.made {
		return n.program, n.guest, nil
	}
	var err error
	if n.program, n.guest, err = n.build(ctx); err != nil {
		return sim.Program{}, run.Guest{}, fmt.Errorf("building the upgrade target: %w", err)
	}
	n.made, n.guest.Name = true, nextGuest
	return n.program, n.guest, nil
}

// optionTrace is the option in run.json that holds the trace level.
const optionTrace = "trace"

// TraceLevelOf returns a run's trace level.
func TraceLevelOf(r run.Run) trace.Level {
	level, err := trace.ParseLevel(r.Options[optionTrace])
	if err != nil {
		return trace.Normal
	}
	return level
}

// given returns the options and flags that a run records of its stage.
func (p *Programs) given(options Options) execution.Ending {
	given := map[string]string{optionTrace: options.Trace.String()}
	maps.Copy(given, p.nodes().Options)
	next := cmp.Or(p.next.server, &Server{})
	if hash := next.Options[run.OptionSystemHash]; hash != "" {
		given[run.OptionSystemHash] += "," + hash
	}
	shims := p.registry.Guest().Shims
	if next.Program.Shims != "" && next.Program.Shims != shims {
		shims = strings.TrimPrefix(shims+"; after an upgrade "+next.Program.Shims, "; ")
	}
	if shims != "" && !p.OwnNode() {
		given[run.OptionShims] = shims
	}
	ending := execution.Ending{Options: given, Flags: slices.Clone(p.nodes().Flags)}
	stage.Packages{Node: p.node, Next: p.next.name, Tags: p.tags}.Record(&ending)
	return ending
}
