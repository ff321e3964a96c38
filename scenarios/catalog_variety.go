package scenarios

import (
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
)

// LongQuiet outlasts every lease and timer of a Nacos node. The longest, for copies and tombstones, is three minutes.
const LongQuiet = 200 * time.Second

// quietFrom is when the clients of quietLoad stop changing anything.
const quietFrom = 40 * time.Second

// variedLoad returns a load whose clients use all features of the registry.
func variedLoad() model.Load {
	return model.Load{
		Variety: model.Variety{Providers: 6, Consumers: 6, Operators: 2, Pace: time.Second},
		Timeout: 3 * time.Second, BeatInterval: 5 * time.Second, ObserveInterval: time.Second,
		WarmUp: warmUp,
	}
}

// quietLoad returns a varied load that does nothing new for LongQuiet.
func quietLoad() model.Load {
	load := variedLoad()
	load.Variety.QuietFrom, load.Variety.QuietFor, load.ObserveInterval = quietFrom, LongQuiet, 4*time.Second
	return load
}

// expectUnderVariedLoad holds the verdicts of a correct registry under a varied load, which has no linearizable reads.
// NoLoss skips instances that were ever disabled, as most are here; AsWritten demands that they are listed.
var expectUnderVariedLoad = expectCorrect.With(Expect{
	verdict.Services: verdict.Holds, verdict.Released: verdict.Holds,
}).
	Without(verdict.Linearizable).Without(verdict.NoLoss)

// varietyScenarios returns the scenarios whose clients use all features of the registry, each over HTTP and over gRPC.
func varietyScenarios() []Scenario {
	snapshotting := Cluster{Nodes: 3, Arguments: []string{"--snapshot-every", "16"}}
	var all []Scenario
	for _, s := range []Scenario{
		{
			Name: "whole-registry",
			Claim: "Every field, filter and service reaches every node and subscriber as it was written, " +
				"in its own scope, also after each node has restarted.",
			Source:  "Each data path has its own encoding: replication, snapshots, lists and pushes.",
			Cluster: snapshotting,
			Load:    variedLoad(),
			Plan: Plan{
				At(30*time.Second, Kill(Node(1))), At(32*time.Second, Restart(Victims)),
				At(38*time.Second, Kill(Node(2))), At(40*time.Second, Restart(Victims)),
				At(46*time.Second, Kill(Node(3))), At(48*time.Second, Restart(Victims)),
			},
			Sometimes: []history.Condition{history.SnapshotLoaded},
		},
		{
			Name: "long-quiet",
			Claim: "Data and subscriptions that are untouched for over three minutes stay; empty services and the " +
				"overrides of departed instances expire.",
			Source: "Nacos's leases and cleaners: 30 s for UDP subscriptions, " +
				"60 s for empty services and overrides, 180 s for copies of clients.",
			Load: quietLoad(),
		},
	} {
		s.Expect = expectUnderVariedLoad
		connected := withDefaults(s).Over(model.GRPC)
		connected.Load.Variety.Pace /= 2 // some seeds would otherwise have too few operations
		s.Profiles, connected.Name = bothProfiles, "connections-"+s.Name
		all = append(all, s, connected)
	}
	return all
}
