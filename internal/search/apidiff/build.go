package apidiff

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"time"

	"muster/internal/runner/simulated"
	"muster/model/api"
	"muster/scenarios"
	"muster/sim"
)

// ages are the times for which the clusters of a build run before they are forked. Each has its own seed. They spread
// the phases of the nodes' periodic tasks, which run every 5 s or 60 s.
var ages = [...]time.Duration{
	10 * time.Second, 26250 * time.Millisecond, 42500 * time.Millisecond, 58750 * time.Millisecond,
}

// trial selects the circumstances in which sequences run.
type trial struct {
	// boot is an index into ages, and seed the seed of the fork.
	boot int
	seed uint64
	// delay precedes the first request.
	delay time.Duration
	// stepped makes the hits those since the fork.
	stepped bool
}

// build is one side of a comparison. It is safe for concurrent use.
type build struct {
	programs *simulated.Programs
	cluster  scenarios.Cluster
	// skew changes the seeds and shifts the time of all trials, as an edit may. Only tests set it.
	skew uint64

	mutex sync.Mutex
	// booted holds the clusters by their trial's boot and stepped.
	booted map[trial]*booted
}

// booted is a cluster that is ready for requests.
type booted struct {
	snapshot *sim.Snapshot
	nodes    []netip.AddrPort
}

// clientMachine names the machine of all clients.
const clientMachine = "client"

// lenientChecks keeps health checks from changing persistent instances. Nothing answers at their addresses, and the
// checks would notice that at random times. Switching the checks off would also stop the expiry of ephemeral instances.
var lenientChecks = sequenceOf(api.Step{Settle: 1000, Request: &api.Request{
	Method: "PUT", Path: "/nacos/v1/ns/operator/switches",
	Query: api.Values{"entry": "healthCheckTimes", "value": "1000000"},
}})

// boot returns a trial's cluster, and boots it on first use.
func (b *build) boot(ctx context.Context, t trial) (_ *booted, err error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	key := trial{boot: t.boot, stepped: t.stepped}
	if ready := b.booted[key]; ready != nil {
		return ready, nil
	}
	programs := b.programs
	if t.stepped {
		programs = programs.WithSteps()
	}
	age := ages[t.boot] + time.Duration(b.skew%5000)*time.Millisecond
	world, nodes, err := programs.BootNodes(ctx, b.cluster, uint64(t.boot)+b.skew, age)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, world.Close()) }()
	if _, err := world.Join(clientMachine); err != nil {
		return nil, err
	}
	if _, err := run(world, nodes, 0, []named{lenientChecks}); err != nil {
		return nil, err
	}
	snapshot, err := world.Snapshot()
	if err != nil {
		return nil, err
	}
	if b.booted == nil {
		b.booted = map[trial]*booted{}
	}
	b.booted[key] = &booted{snapshot, nodes}
	return b.booted[key], nil
}

// play runs sequences side by side on a fork of a booted cluster.
func (b *build) play(ctx context.Context, t trial, group []named) (_ *transcript, err error) {
	ready, err := b.boot(ctx, t)
	if err != nil {
		return nil, err
	}
	world, err := ready.snapshot.Fork(t.seed + b.skew)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, world.Close()) }()
	world.SetContext(ctx)
	played, err := run(world, ready.nodes, t.delay, group)
	if err != nil {
		return nil, err
	}
	played.hits = world.Hits(b.programs.Node())
	if t.stepped {
		played.hits = hitsAfter(world.Steps(b.programs.Node()), ready.snapshot.Now())
	}
	return played, nil
}

// hitsAfter returns the first hit of each probe after a time.
func hitsAfter(steps []sim.ProbeStep, after time.Duration) (hits []sim.Hit) {
	reached := map[int32]bool{}
	for _, step := range steps {
		for _, probe := range step.Probes {
			if step.At > after && !reached[probe] {
				reached[probe] = true
				hits = append(hits, sim.Hit{Probe: int(probe), Machine: step.Machine, At: step.At})
			}
		}
	}
	return hits
}

func (b *build) close() {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, ready := range b.booted {
		ready.snapshot.Close()
	}
	b.booted = nil
}
