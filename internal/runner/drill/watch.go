package drill

import (
	"errors"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/scenarios"
)

const (
	// MaxWatch is the longest load of a watch. The checkers hold the whole history in memory.
	MaxWatch = 12 * time.Hour
	// patience is how long a watch waits for outages to end once its load has stopped.
	patience = time.Minute
)

// WatchScenario returns the scenario of a watch for which the user names none. Its load is light, since it may run for
// hours.
func WatchScenario() scenarios.Scenario {
	return scenarios.Scenario{
		Name:     "watch",
		Claim:    "While an operator works on the cluster, no acknowledged write and no live instance is lost.",
		Source:   "Rolling upgrades and failover drills on a cluster that already runs.",
		Profiles: []scenarios.Profile{scenarios.Nacos2, scenarios.Nacos1},
		Cluster:  scenarios.Nodes(3),
		Load: model.Load{
			EphemeralClients: 6, EphemeralServices: 2, PersistentClients: 1, PersistentServices: 1, Leaving: 2,
			OperationsPerSecond: 10, ReadShare: 0.3, ReadModes: []model.ReadMode{model.ReadLocal},
			Timeout: 3 * time.Second, BeatInterval: 5 * time.Second, ObserveInterval: time.Second, WarmUp: time.Second,
		},
		Lasts: MaxWatch,
		Expect: scenarios.Expect{
			verdict.Durable: verdict.Holds, verdict.Converged: verdict.Holds, verdict.NoLoss: verdict.Holds,
			verdict.NoGhost: verdict.Holds, verdict.AsWritten: verdict.Holds, verdict.Scoped: verdict.Holds,
			verdict.Exercised: verdict.Holds,
		},
	}
}

// ErrHurried ends a watch that was interrupted twice.
var ErrHurried = errors.New("interrupted before the cluster had settled")

// settled returns when a watch has seen enough to be judged, given the time at which its load stopped. The result
// changes as outages begin and end.
func settled(scenario scenarios.Scenario, stopped time.Duration, outages []outage) time.Duration {
	bounds := scenario.Bounds.OrDefaults()
	// The nodes are compared for longer than Sync, after the last change has had Sync to spread.
	compare := 2*bounds.Sync + scenario.Load.ObserveInterval
	end := stopped + scenario.Load.BeatInterval + compare
	for _, o := range outages {
		if o.open() { // the other nodes need time to notice that a node is gone for good
			end = max(end, stopped+patience, o.from+bounds.Detect+compare)
		} else {
			end = max(end, o.until+bounds.Converge+compare)
		}
	}
	return min(end, stopped+scenario.Load.BeatInterval+patience+bounds.Converge+compare)
}
