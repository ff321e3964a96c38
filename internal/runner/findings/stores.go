package findings

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/runner/system/storecase"
	"muster/model/run"
	"muster/model/seeded"
	consulserver "muster/registries/consul"
	etcdserver "muster/registries/etcd"
	natsserver "muster/registries/nats"
	"muster/registries/store"
	"muster/scenarios"
)

// storeSuffix distinguishes the name of a store from that of the registry with the same server.
const storeSuffix = "-store"

// Stores returns each server as a store with revisions, under random faults. Has is configured to avoid its known bugs
// where a setting can. Source documents the server's guarantees.
//
// The runs do not check that a client without a login is refused. A run is undecided if a server takes too long to exit
// after SIGTERM.
func Stores() []Finding {
	return []Finding{raftAsStore(), serfAsStore(), etcdAsStore(), natsAsStore(), consulAsStore()}
}

// withFeatures completes a store whose cases use some features. All cases have time for many faults.
func (f Finding) withFeatures(features store.Features, more ...run.Kind) Finding {
	return f.drawing(func(random *rand.Rand) scenarios.Scenario {
		return storecase.DrawFor(features, 40*time.Second, random, more...)
	})
}

// drawing completes a store whose cases come from draw.
func (f Finding) drawing(draw func(*rand.Rand) scenarios.Scenario) Finding {
	f.draw = draw
	sample := draw(rand.New(rand.NewPCG(1, 1)))
	sample.Draw = nil
	return f.in(sample)
}

// plan draws the faults that a store's scenario allows. They are optional, like the faults of a scenarios.Draw.
func (f Finding) plan(s scenarios.Scenario, random *rand.Rand) scenarios.Plan {
	p := scenarios.Planner{
		Random: random, Intensity: scenarios.Extreme, Nodes: s.Cluster.Nodes, Until: s.Draw.Until,
		Kinds: scenarios.Swarm(random, func(kind run.Kind) bool { return slices.Contains(s.Draw.Kinds, kind) }),
	}
	if !f.leaderless && s.Cluster.Nodes > 1 {
		p.Roles = []scenarios.Role{scenarios.Any, scenarios.Leader}
	}
	plan := p.Finish(s.Draw.From).With(f.preempting.Draw(random, p.Nodes, s.Draw.From, p.Until))
	for i := range plan {
		plan[i].Fault.Optional = !plan[i].Fault.Kind.Ends()
	}
	return plan
}

func natsAsStore() Finding {
	facts := natsserver.Registry{}.Facts()
	return Finding{
		Name: "nats-store", Source: "https://docs.nats.io/nats-concepts/jetstream",
		Has: Build{nats, "v" + facts.Versions[0], natsserver.SyncAlways}, ownsStorage: true,
	}.withFeatures(*facts.Store)
}

func etcdAsStore() Finding {
	facts := etcdserver.Registry{}.Facts()
	// A release ignores environment variables that it does not know, but refuses unknown flags.
	const snapshots = "ETCD_SNAPSHOT_COUNT=20 ETCD_SNAPSHOT_CATCHUP_ENTRIES=5"
	return Finding{
		Name: "etcd-store", Source: "https://etcd.io/docs/v3.6/learning/api_guarantees/",
		Has: Build{etcd, "v" + facts.Versions[0], snapshots}, ownsStorage: true,
	}.withFeatures(*facts.Store)
}

func raftAsStore() Finding {
	return Finding{
		Name: "raft", Source: "https://pkg.go.dev/github.com/hashicorp/raft",
		Has: Build{raft, "v1.7.3", noPipeline + ", " + frequentSnapshots},
	}.withFeatures(store.Features{
		Linearizable: true, Inspects: true, Transfers: true, RemovesFrom: 3, Checksums: true,
		WarmUp: 3 * time.Second, Converge: 40 * time.Second, ObserveInterval: 4 * time.Second,
	}, run.KindDiskErrors)
}

func consulAsStore() Finding {
	facts := consulserver.Registry{}.Facts()
	// Autopilot would remove failed servers, so that the rest may lose their majority, as documented.
	const settings = `autopilot { cleanup_dead_servers = false } ` +
		`raft_snapshot_threshold = 50 raft_snapshot_interval = "5s"`
	return Finding{
		Name: "consul-store", Source: "https://developer.hashicorp.com/consul/api-docs/features/consistency",
		Has: Build{consul, "v" + facts.Versions[0], settings}, ownsStorage: true,
	}.withFeatures(*facts.Store)
}

func serfAsStore() Finding {
	return Finding{
		Name: "serf", Source: "https://github.com/hashicorp/serf/blob/master/docs/internals/gossip.html.markdown",
		Has: Build{serf, "v0.11.0", ""}, leaderless: true,
	}.drawing(func(random *rand.Rand) scenarios.Scenario {
		s := tagging("", seeded.Pick(random, time.Minute, 4*time.Minute))
		s.Cluster.Nodes = seeded.Pick(random, 3, 3, 5)
		s.Load.OperationsPerSecond = seeded.Pick(random, 0.5, 2)
		storecase.AllowFaults(&s, random)
		return s
	})
}
