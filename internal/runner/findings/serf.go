package findings

import (
	_ "embed"
	"time"

	"muster/checker/verdict"
	"muster/scenarios"
	"muster/sim/guest/release"
)

// serf is the library hashicorp/serf, with memberlist, inside a small agent. Settings are members of a JSON object.
// The agent speaks the protocol of raftkv.
var serf = &Kind{Release: serfRelease, Clients: raft.Clients, Server: raft.Server}

//go:embed _serftags/main.go
var serfAgent string

func serfRelease(version string) release.Release {
	return release.Release{Module: "github.com/hashicorp/serf", Version: version, Main: serfAgent}
}

// tagging returns a scenario in which clients set the members' tags until stop. Serf guarantees no convergence time, so
// the bound allows ten rounds of its full state sync and its reconnects, which happen every 30 s.
func tagging(claim string, stop time.Duration) scenarios.Scenario {
	s := writing(claim, stop+6*time.Minute)
	s.Load.OperationsPerSecond, s.Load.Stop, s.Load.ObserveInterval = 2, stop, 20*time.Second
	s.Load.Timeout, s.Bounds.Converge, s.Bounds.MinOperations = 3*time.Second, 5*time.Minute, 20
	return s
}

func ofSerf() []Finding { return []Finding{serfStuckLeaving()} }

// serfStuckLeaving lets members leave and return, after which others list a running one as leaving for ever.
//
// hashicorp/serf#663 describes the same cause. These steps come from the source, and are confirmed neither with its
// patch nor on real machines. hashicorp/consul#13379 reports the symptom, but its cause is not known.
//
//  1. For each member that a peer lists as left, MergeRemoteState creates a leave intent, one Lamport tick past the
//     peer's.
//  2. A node that lists the member as alive marks it as leaving. The intent is not gossiped, so the member does not
//     refute it.
//  3. Only a join intent with a later time undoes that. State syncs spread the same time, and never a later one.
func serfStuckLeaving() Finding {
	s := tagging("Members that leave and return are seen as alive by all others.", 20*time.Second)
	s.Cluster = scenarios.Nodes(5)
	s.Plan = scenarios.Plan{
		scenarios.At(2*time.Second, scenarios.Terminate(allNodes...)),
		scenarios.At(5*time.Second, scenarios.Restart(scenarios.Victims)),
	}
	return Finding{
		Name: "serf#662", Source: "https://github.com/hashicorp/serf/issues/662",
		Lost: "a live member: after it leaves and returns, others list it as leaving for ever",
		Has:  Build{serf, "v0.11.0", ""}, Property: verdict.Stored, Symptom: "replicas have diverged",
		matches: causedBy(verdict.CauseDiverged),
	}.in(s)
}
