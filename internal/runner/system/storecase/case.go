// Package storecase draws the cases in which clients use a server as a key-value store or a stream, and the rules for
// stores judge it. Searches of registries and package findings share them.
package storecase

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/seeded"
	"muster/registries/store"
	"muster/scenarios"
)

// Properties returns those that the cases of a store may expect, apart from the properties of every server.
func Properties(f store.Features) []verdict.Property {
	all := []verdict.Property{verdict.Stored}
	for _, p := range []struct {
		property verdict.Property
		promised bool
	}{
		{verdict.KeysLinearizable, f.Linearizable}, {verdict.Watched, f.Watches}, {verdict.Leased, f.Leases},
		{verdict.Alike, f.Inspects},
	} {
		if p.promised {
			all = append(all, p.property)
		}
	}
	return all
}

// Draw returns a cluster, a load and expectations, without a name. The scenario has no plan; its Draw says when faults
// may occur, and of which kinds. Those are the kinds that every server must survive.
func Draw(f store.Features, random *rand.Rand) scenarios.Scenario {
	return DrawFor(f, seeded.Pick[time.Duration](random, 12, 20, 37)*time.Second, random)
}

// DrawFor is like Draw, for clients that write for a given time, and with more kinds of fault.
func DrawFor(f store.Features, busy time.Duration, random *rand.Rand, more ...run.Kind) scenarios.Scenario {
	s := drawLoad(f, busy, random)
	drawFeatures(f, &s, random)
	if f.Checksums {
		more = append(slices.Clip(more), run.KindBitRot)
	}
	AllowFaults(&s, random, more...)
	return s
}

// Burst is like Draw, but the clients write many times as fast, and only for some seconds. Races need requests that
// are in flight when a fault comes.
func Burst(f store.Features, random *rand.Rand) scenarios.Scenario {
	f.RemovesFrom = 0      // it takes too long
	f.LoginArguments = nil // the same
	s := drawLoad(f, seeded.Pick[time.Duration](random, 5, 7)*time.Second, random)
	load := &s.Load
	load.PersistentClients = 12
	load.PersistentServices = seeded.Pick(random, 2, 4, 10)
	load.OperationsPerSecond = seeded.Pick(random, 60.0, 100)
	if f.Compacts {
		load.CompactInterval = seeded.Pick(random, 0, time.Second/5, time.Second)
	}
	if load.Subscribers > 0 {
		load.WatchFor = seeded.Pick(random, 0, time.Second, 3*time.Second)
	}
	drawFeatures(f, &s, random)
	AllowFaults(&s, random)
	endFaults(&s, load.WarmUp+time.Second, load.Stop-seeded.Pick[time.Duration](random, 0, 1)*time.Second)
	return s
}

// drawLoad returns a scenario whose clients read, write, watch and hold leases.
func drawLoad(f store.Features, busy time.Duration, random *rand.Rand) scenarios.Scenario {
	s := scenarios.Scenario{
		Cluster: scenarios.Nodes(seeded.Pick(random, 1, 3, 3, 3, 3, 3, 3, 5)),
		Load: model.Load{
			Store: model.Keys, WarmUp: f.WarmUp, Stop: f.WarmUp + busy, ObserveInterval: f.ObserveInterval,
		},
		Bounds: history.Bounds{Converge: f.Converge, MinOperations: 10},
		Expect: scenarios.Expect{},
	}
	load := &s.Load
	if len(f.Kinds) > 0 {
		load.Store = seeded.Pick(random, f.Kinds...)
	}
	if f.Inspects && s.Cluster.Nodes > 1 {
		s.Expect[verdict.Alike] = verdict.Holds
	}
	if f.Linearizable {
		load.PersistentClients = seeded.Pick(random, 4, 12)
		load.PersistentServices = seeded.Pick(random, 4, 10, 30)
		load.OperationsPerSecond = seeded.Pick(random, 8.0, 20, 40)
		load.ReadShare = seeded.Pick(random, 0.2, 0.6)
		load.Timeout = seeded.Pick(random, 300*time.Millisecond, time.Second, 4*time.Second)
		s.Expect[verdict.KeysLinearizable] = verdict.Holds
	} else {
		load.PersistentClients = 5
		load.PersistentServices = seeded.Pick(random, 5, 100)
		load.OperationsPerSecond = seeded.Pick(random, 5.0, 15, 40)
		load.Timeout = 2 * time.Second
	}
	if f.Compacts {
		load.CompactInterval = seeded.Pick(random, 0, time.Second/2, 5*time.Second)
	}
	if f.Watches && random.IntN(4) > 0 {
		load.Subscribers = seeded.Pick(random, 4, 8)
		load.WatchFor = seeded.Pick(random, 0, 2*time.Second, 6*time.Second)
		load.StoreFeatures.NoProgress = true
		s.Expect[verdict.Watched] = verdict.Holds
	}
	if f.Leases && random.IntN(2) == 0 {
		HoldLeases(&s)
	}
	return s
}

// HoldLeases adds clients that hold leases of model.HeartbeatsPerStoreLease seconds.
func HoldLeases(s *scenarios.Scenario) {
	s.Load.EphemeralClients = 4
	s.Load.EphemeralServices = 1
	s.Load.BeatInterval = time.Second
	s.Expect[verdict.Leased] = verdict.Holds
}

// The faults that every server must survive. Lying disks and torn writes are not among them.
var (
	networkFaults = []run.Kind{
		run.KindIsolate, run.KindPartition, run.KindCut, run.KindCloggedLink, run.KindReset,
		run.KindSlowLink, run.KindLongTail, run.KindLossyLink,
	}
	machineFaults = []run.Kind{run.KindCrash, run.KindKill, run.KindTerminate, run.KindPause, run.KindSlowDisk}
)

// AllowFaults gives a scenario with a cluster and a load its Draw, its length, and the expectations of every store.
func AllowFaults(s *scenarios.Scenario, random *rand.Rand, more ...run.Kind) {
	s.Claim = "The server keeps its guarantees under random faults."
	s.Expect = s.Expect.With(scenarios.Expect{
		verdict.Stored: verdict.Holds, verdict.Running: verdict.Holds, verdict.Unblocked: verdict.Holds,
		verdict.Exercised: verdict.Holds,
	})
	kinds := append(slices.Concat(machineFaults, more), run.KindPreempt)
	if s.Cluster.Nodes > 1 {
		kinds = append(kinds, networkFaults...)
	}
	voters := s.Cluster.Nodes
	if s.Load.StoreFeatures.RemoveAt > 0 {
		voters--
	}
	if voters < 3 { // a damaged node may refuse to start, so the others must be a majority
		kinds = slices.DeleteFunc(kinds, func(kind run.Kind) bool { return kind.Has(run.FlipsBits) })
	}
	s.Draw = &scenarios.Draw{Kinds: kinds}
	// Later writes hide some bugs, and expose others.
	until := s.Load.Stop + seeded.Pick[time.Duration](random, -3, 0, 5)*time.Second
	endFaults(s, s.Load.WarmUp+firstWrites, until)
}

// firstWrites is how long the clients work before the first fault, so that the store exists and has something to lose.
const firstWrites = 3 * time.Second

// endFaults sets the period of a scenario's faults, and leaves time to judge the recovery from them.
func endFaults(s *scenarios.Scenario, from, until time.Duration) {
	s.Draw.From = from
	s.Draw.Until = until
	converge := cmp.Or(s.Bounds.Converge, history.DefaultBounds().Converge)
	s.Lasts = until + converge + max(14*time.Second, 3*s.Load.ObserveInterval)
	if s.Load.EphemeralClients > 0 { // if a member is lost for good, leases have to expire later
		s.Lasts += 6 * time.Second
	}
}
