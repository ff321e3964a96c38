package findings

import (
	"math/rand/v2"
	"time"

	"muster/internal/base/pick"
	"muster/model"
	"muster/scenarios"
)

// feature adds one use of a server to a hunt's scenario, if its cluster and its store allow that.
type feature func(*scenarios.Scenario, *rand.Rand)

// drawFeatures gives each feature to one run in three, regardless of the others. If all runs had a feature, a frequent
// bug of that feature would hide all others.
func drawFeatures(s *scenarios.Scenario, random *rand.Rand, features ...feature) {
	for _, add := range features {
		if random.IntN(3) == 0 {
			add(s, random)
		}
	}
}

// underLoad draws a time that leaves an operator a quarter of the load's time for retries.
func underLoad(l model.Load, random *rand.Rand) time.Duration {
	return l.WarmUp + time.Duration(random.Int64N(int64(l.Stop-l.WarmUp)*3/4)).Truncate(time.Millisecond)
}

func transactions(s *scenarios.Scenario, random *rand.Rand) {
	s.Load.StoreFeatures.Transactions, s.Load.StoreFeatures.PastReads = true, random.IntN(3) == 0
}

func atomicBatches(s *scenarios.Scenario, _ *rand.Rand) {
	s.Load.StoreFeatures.Transactions = s.Load.Store == model.Streams
}

func progressRequests(s *scenarios.Scenario, _ *rand.Rand) { s.Load.StoreFeatures.NoProgress = false }

func defragmentation(s *scenarios.Scenario, random *rand.Rand) {
	s.Load.StoreFeatures.DefragmentInterval = pick.One(random, 200*time.Millisecond, 2*time.Second)
}

func transfers(s *scenarios.Scenario, random *rand.Rand) {
	if s.Cluster.Nodes > 1 {
		s.Load.StoreFeatures.TransferInterval = pick.One(random, time.Second, 6*time.Second)
	}
}

// removal removes a member of a cluster that has at least the given size.
func removal(nodes int) feature {
	return func(s *scenarios.Scenario, random *rand.Rand) {
		if s.Cluster.Nodes >= nodes {
			s.Load.StoreFeatures.RemoveAt = underLoad(s.Load, random)
		}
	}
}

// etcdLogins switches authentication on before the faults, or among them.
func etcdLogins(s *scenarios.Scenario, random *rand.Rand) {
	s.Load.StoreFeatures.LoginsAt = pick.One(random, s.Load.WarmUp, underLoad(s.Load, random))
	s.Cluster.Arguments = []string{"--bcrypt-cost", "4"} // the lowest; logins would take most of the CPU time
}

// natsLogins requires a login from the start, since users are part of a server's configuration.
func natsLogins(s *scenarios.Scenario, _ *rand.Rand) {
	s.Cluster.Arguments = []string{"--user", model.StoreUser, "--pass", model.StorePassword}
}
