package storecase

import (
	"math/rand/v2"
	"time"

	"muster/model"
	"muster/model/seeded"
	"muster/registries/store"
	"muster/scenarios"
)

// drawFeatures gives each feature that a scenario's store and cluster allow to one run in three, regardless of the
// others. If all runs had a feature, a frequent bug of that feature would hide all others.
func drawFeatures(f store.Features, s *scenarios.Scenario, random *rand.Rand) {
	drawn := func(offered bool) bool { return random.IntN(3) == 0 && offered }
	load := &s.Load
	used := &load.StoreFeatures
	if drawn(load.Subscribers > 0) {
		used.NoProgress = false
	}
	if drawn(load.Subscribers > 0) {
		used.WatchStall = seeded.Pick(random, time.Second, 2*time.Second)
		load.Subscribers = 4
		load.Padding = 512 // small changes would all fit into the buffers on their way
	}
	// The transactions of a store that is not linearizable are atomic batches of a stream.
	transacts := f.Linearizable || load.Store == model.Streams
	if drawn(f.Transactions && transacts) {
		used.Transactions = true
		used.PastReads = drawn(f.PastReads)
	}
	if drawn(f.Defragments) {
		used.DefragmentInterval = seeded.Pick(random, 200*time.Millisecond, 2*time.Second)
	}
	if drawn(f.Transfers && s.Cluster.Nodes > 1) {
		used.TransferInterval = seeded.Pick(random, time.Second, 6*time.Second)
	}
	if drawn(f.RemovesFrom > 0 && s.Cluster.Nodes >= f.RemovesFrom) {
		used.RemoveAt = underLoad(*load, random)
	}
	if drawn(len(f.LoginArguments) > 0) {
		s.Cluster.Arguments = f.LoginArguments
		if f.EnablesLogins { // before the faults, or among them
			used.LoginsAt = seeded.Pick(random, load.WarmUp, underLoad(*load, random))
		}
	}
}

// underLoad draws a time that leaves an operator a quarter of the load's time for retries.
func underLoad(l model.Load, random *rand.Rand) time.Duration {
	return l.WarmUp + time.Duration(random.Int64N(int64(l.Stop-l.WarmUp)*3/4)).Truncate(time.Millisecond)
}
