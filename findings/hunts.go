package findings

import (
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker"
	"muster/internal/base/pick"
	"muster/model"
	"muster/model/run"
	natsserver "muster/registries/nats"
	"muster/scenarios"
)

// Hunts returns a search for unknown bugs for each server, named after the server. Has is a recent release, configured
// to avoid its known bugs where a setting can. Source documents the server's guarantees.
//
// Hunts do not check that a client without a login is refused. A run is undecided if a server takes too long to exit
// after SIGTERM.
func Hunts() []Finding {
	return []Finding{natsHunt(), etcdHunt(), raftHunt(), serfHunt(), consulHunt()}
}

// The faults that every server must survive. Lying disks and torn writes are not among them.
var (
	networkFaults = []run.Kind{
		run.KindIsolate, run.KindPartition, run.KindCut, run.KindCloggedLink, run.KindReset,
		run.KindSlowLink, run.KindLongTail, run.KindLossyLink,
	}
	machineFaults = []run.Kind{run.KindCrash, run.KindKill, run.KindTerminate, run.KindPause, run.KindSlowDisk}
)

// hunt completes a hunt whose vary function draws the cluster and the load. It allows the kinds of faults that all
// hunts use, and the kinds in more.
func (f Finding) hunt(s scenarios.Scenario, more ...run.Kind) Finding {
	s.Claim = "The server keeps its guarantees under random faults."
	s.Expect = s.Expect.With(holding(checker.Stored, checker.Running, checker.Unblocked))
	vary := f.vary
	f.vary = func(s *scenarios.Scenario, random *rand.Rand) {
		vary(s, random)
		kinds := append(slices.Concat(machineFaults, more), run.KindPreempt)
		if s.Cluster.Nodes > 1 {
			kinds = append(kinds, networkFaults...)
		}
		if s.Cluster.Nodes < 3 || s.Cluster.Nodes == 3 && s.Load.StoreFeatures.RemoveAt > 0 {
			// A damaged node may refuse to start, so the others must be a majority.
			kinds = slices.DeleteFunc(kinds, func(kind run.Kind) bool { return kind == run.KindBitRot })
		}
		// Later writes hide some bugs, and expose others.
		until := s.Load.Stop + pick.One[time.Duration](random, -3, 0, 5)*time.Second
		s.Draw = &scenarios.Draw{From: 2 * s.Load.WarmUp, Until: until, Kinds: kinds}
		s.Lasts = until + s.Bounds.Converge + max(14*time.Second, 3*s.Load.ObserveInterval)
		if s.Load.EphemeralClients > 0 { // if a member is lost for good, leases have to expire later
			s.Lasts += 6 * time.Second
		}
	}
	return f.in(s)
}

// plan draws the faults that a hunt's scenario allows. They are optional, like the faults of a scenarios.Draw.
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

func natsHunt() Finding {
	s := streaming("", 60*time.Second, 60*time.Second)
	s.Load.Timeout, s.Load.ObserveInterval, s.Bounds.Converge = 2*time.Second, 12*time.Second, time.Minute
	s.Load.WarmUp = 7 * time.Second // so that the stream exists before the first fault
	return Finding{
		Name: "nats", Source: "https://docs.nats.io/nats-concepts/jetstream",
		Has: Build{nats{}, "v2.15.3", natsserver.SyncAlways}, ownsStorage: true,
		vary: func(s *scenarios.Scenario, random *rand.Rand) {
			s.Cluster.Nodes = pick.One(random, 3, 3, 3, 5)
			s.Load.Store = pick.One(random, model.Streams, model.Streams, model.Keys)
			s.Load.PersistentServices = pick.One(random, 5, 100)
			s.Load.OperationsPerSecond = pick.One(random, 5.0, 15, 40)
			// A stream has three replicas, and needs another server in place of a removed one.
			drawFeatures(s, random, atomicBatches, transfers, removal(4), natsLogins)
		},
	}.hunt(s, run.KindBitRot)
}

func etcdHunt() Finding {
	// A release ignores environment variables that it does not know, but refuses unknown flags.
	const snapshots = "ETCD_SNAPSHOT_COUNT=20 ETCD_SNAPSHOT_CATCHUP_ENTRIES=5"
	s := writing("", 43*time.Second)
	s.Bounds.Converge, s.Expect = 25*time.Second, holding(checker.KeysLinearizable)
	return Finding{
		Name: "etcd", Source: "https://etcd.io/docs/v3.6/learning/api_guarantees/",
		Has: Build{etcd{}, "v3.7.4", snapshots}, ownsStorage: true,
		vary: func(s *scenarios.Scenario, random *rand.Rand) {
			varyKeys(s, random, 1, 3, 3, 3, 3, 3, 3, 5)
			s.Load.CompactInterval = pick.One(random, 0, time.Second/2, 5*time.Second)
			if s.Load.Subscribers = pick.One(random, 0, 4, 8); s.Load.Subscribers > 0 {
				s.Load.WatchFor = pick.One(random, 0, 2*time.Second, 6*time.Second)
				s.Expect[checker.Watched] = checker.Holds
			}
			if random.IntN(2) == 0 {
				s.Load.EphemeralClients, s.Load.EphemeralServices, s.Load.BeatInterval = 4, 1, time.Second
				s.Expect[checker.Leased] = checker.Holds
			}
			s.Load.StoreFeatures.NoProgress = true
			drawFeatures(s, random, progressRequests, transactions, defragmentation, transfers, removal(3), etcdLogins)
		},
	}.hunt(s, run.KindBitRot)
}

func raftHunt() Finding {
	s := writing("", 43*time.Second)
	s.Bounds.Converge, s.Expect = 40*time.Second, holding(checker.KeysLinearizable)
	s.Load.ObserveInterval = 4 * time.Second
	return Finding{
		Name: "raft", Source: "https://pkg.go.dev/github.com/hashicorp/raft",
		Has: Build{raft{}, "v1.7.3", noPipeline + ", " + frequentSnapshots},
		vary: func(s *scenarios.Scenario, random *rand.Rand) {
			varyKeys(s, random, 3, 3, 3, 5)
			drawFeatures(s, random, transfers, removal(3))
		},
	}.hunt(s, run.KindDiskErrors, run.KindBitRot)
}

func consulHunt() Finding {
	// Autopilot would remove failed servers, so that the rest may lose their majority, as documented.
	const settings = `autopilot { cleanup_dead_servers = false } ` +
		`raft_snapshot_threshold = 50 raft_snapshot_interval = "5s"`
	s := writing("", 43*time.Second)
	s.Bounds.Converge, s.Expect = 50*time.Second, holding(checker.KeysLinearizable)
	s.Load.WarmUp, s.Load.ObserveInterval = 5*time.Second, 4*time.Second
	return Finding{
		Name: "consul", Source: "https://developer.hashicorp.com/consul/api-docs/features/consistency",
		Has: Build{consul{}, "v1.12.9", settings}, ownsStorage: true,
		vary: func(s *scenarios.Scenario, random *rand.Rand) {
			varyKeys(s, random, 3, 3, 3, 5)
			drawFeatures(s, random, transactions, removal(3))
			s.Load.StoreFeatures.PastReads = false // Consul keeps no history
		},
	}.hunt(s)
}

// varyKeys draws one of the cluster sizes, and a workload for a linearizable key-value store.
func varyKeys(s *scenarios.Scenario, random *rand.Rand, sizes ...int) {
	if s.Cluster.Nodes = pick.One(random, sizes...); s.Cluster.Nodes > 1 {
		s.Expect[checker.Alike] = checker.Holds
	}
	s.Load.PersistentClients, s.Load.PersistentServices = pick.One(random, 4, 12), pick.One(random, 4, 10, 30)
	s.Load.OperationsPerSecond, s.Load.ReadShare = pick.One(random, 8.0, 20, 40), pick.One(random, 0.2, 0.6)
	s.Load.Timeout = pick.One(random, 300*time.Millisecond, time.Second, 4*time.Second)
}

func serfHunt() Finding {
	return Finding{
		Name: "serf", Source: "https://github.com/hashicorp/serf/blob/master/docs/internals/gossip.html.markdown",
		Has: Build{serf{}, "v0.11.0", ""}, leaderless: true,
		vary: func(s *scenarios.Scenario, random *rand.Rand) {
			s.Cluster.Nodes, s.Load.OperationsPerSecond = pick.One(random, 3, 3, 5), pick.One(random, 0.5, 2)
			s.Load.Stop = pick.One(random, time.Minute, 4*time.Minute)
		},
	}.hunt(tagging("", 60*time.Second))
}
