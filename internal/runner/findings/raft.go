package findings

import (
	_ "embed"
	"net/netip"
	"time"

	"muster/checker/verdict"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/guest/release"
)

// raft is the library hashicorp/raft, inside a small key-value store. Settings are members of a JSON object.
var raft = &Kind{Release: raftRelease, Clients: "cmd/storeclients/raft", Server: raftServer}

//go:embed _raftkv/main.go
var raftStore string

func raftRelease(version string) release.Release {
	return release.Release{
		Module: "github.com/hashicorp/raft", Version: version,
		Main: raftStore, Imports: "github.com/hashicorp/raft-boltdb/v2@v2.2.2 go.etcd.io/bbolt@v1.4.3",
	}
}

func raftServer(settings string) simulated.Server {
	return simulated.Server{
		Port: 8080, Scheme: "http",
		Checksummed: "snapshots/", // the log is in bbolt, which has no checksums of its data
		Start: func(node run.Machine, all []run.Machine) ([]string, map[string]string) {
			arguments := []string{"{" + settings + "}"}
			for _, m := range append([]run.Machine{node}, all...) {
				arguments = append(arguments, netip.MustParseAddrPort(m.Address).Addr().String())
			}
			return arguments, nil
		},
	}
}

// noPipeline is the setting that avoids a bug that no release has fixed.
const noPipeline = `"MaxRPCsInFlight": 1`

// frequentSnapshots makes a member compact its log every few seconds. By default that takes minutes and 8,192 writes.
const frequentSnapshots = `"SnapshotInterval": 2000000000, "SnapshotThreshold": 4, "TrailingLogs": 2`

func ofRaft() []Finding {
	return []Finding{raftHoleInLog(), raftStuckPipeline(), raftEndlessSnapshot(), raftBorrowedTerm()}
}

// failingFollower returns a scenario in which some writes to a follower's disk fail, while its leader is 20 ms away.
func failingFollower(claim string, lasts time.Duration) scenarios.Scenario {
	s := writing(claim, lasts)
	s.Load.OperationsPerSecond, s.Load.Stop = 50, 12*time.Second
	s.Plan = scenarios.Plan{
		scenarios.At(6*time.Second, scenarios.SlowLink(scenarios.Leader, scenarios.Others, 20*time.Millisecond)),
		scenarios.At(7*time.Second, scenarios.DiskErrors(scenarios.Follower, 0.02)),
		scenarios.At(10*time.Second, scenarios.DiskRepair(scenarios.Victims)),
		scenarios.At(10*time.Second, scenarios.Heal()),
	}
	return s
}

func raftHoleInLog() Finding {
	s := failingFollower("A follower can restart after some of its disk writes have failed.", 18*time.Second)
	s.Plan = append(s.Plan,
		scenarios.At(13*time.Second, scenarios.Kill(allNodes...)),
		scenarios.At(14*time.Second, scenarios.Restart(scenarios.Victims)))
	return Finding{
		Name: "raft#429", Source: "https://github.com/hashicorp/raft/issues/429",
		Lost: "a member: a failed write leaves a hole in its log, and it panics at its next start",
		Has:  Build{raft, "v1.2.0", ""}, Fixed: Build{raft, "v1.3.0", ""},
		Property: verdict.Running, Symptom: "panic: log not found",
	}.in(s)
}

// raftStuckPipeline makes a follower reject an append, after which it gets heartbeats but no more entries.
//
// The library's pipelineDecode returns at the first rejection, and nobody reads the pipeline's answers after that. If
// pipelineReplicate is sending meanwhile, it blocks in AppendEntries. It never sees finishCh, so its deferred Close
// never runs. https://github.com/grafana/pyroscope/pull/5518 has the details.
func raftStuckPipeline() Finding {
	s := failingFollower("A follower catches up after some of its disk writes have failed.", 45*time.Second)
	s.Bounds.Converge = 30 * time.Second // longer than the transport's timeout and the longest backoff together
	return Finding{
		Name: "raft#612", Source: "https://github.com/hashicorp/raft/issues/612",
		Lost: "a replica: after a failed write, a follower receives heartbeats but no more entries",
		Has:  Build{raft, "v1.7.3", ""}, Fixed: Build{raft, "v1.7.3", noPipeline},
		Property: verdict.Alike, Symptom: "has not caught up",
		matches: causedBy(verdict.CauseStale),
	}.in(s)
}

// raftEndlessSnapshot makes a follower install the same snapshot for ever. hashicorp/raft#704 proposes a fix.
//
// The library's installSnapshot does not discard a log that conflicts with the snapshot, and appendEntries compares the
// previous entry with the snapshot only if the log ends before it. There are two triggers. In that of the issue, the
// follower has an entry of an older term at the snapshot's index, and logs "previous log term mis-match". In the other,
// that entry has been compacted away, and it logs "failed to get previous log". This needs a follower that is at least
// TrailingLogs entries ahead of the snapshot, 10,240 by default. hashicorp/raft#86 is a related report.
//
// With a MonotonicLogStore the follower discards its log even if that matches, and can panic with "log not found".
// nodes/consensus/log_test.go reproduces each case with a few messages.
func raftEndlessSnapshot() Finding {
	s := writing("A former leader catches up even if its log extends past the new leader's snapshot.", 48*time.Second)
	// The isolated leader appends a write of each client. The load stops before the new leader's log gets as long.
	s.Load.PersistentClients, s.Load.OperationsPerSecond, s.Load.Stop = 20, 40, 7700*time.Millisecond
	s.Plan = scenarios.Plan{
		scenarios.At(6*time.Second, scenarios.Isolate(scenarios.Leader)),
		scenarios.At(10*time.Second, scenarios.Heal()),
		// Without a delay, the follower installs hundreds of snapshots a second.
		scenarios.At(10*time.Second, scenarios.SlowLink(scenarios.Leader, scenarios.Others, 50*time.Millisecond)),
		scenarios.At(40*time.Second, scenarios.Heal()),
	}
	const settings = noPipeline + `, "SnapshotInterval": 100000000, "SnapshotThreshold": 4, "TrailingLogs": 2`
	return Finding{
		Name: "raft#697", Source: "https://github.com/hashicorp/raft/issues/697",
		Lost: "a replica: a follower whose log is longer than the leader's snapshot installs that snapshot for ever",
		Has:  Build{raft, "v1.7.3", settings}, Property: verdict.Alike, Symptom: "has not caught up",
		matches: causedBy(verdict.CauseStale),
	}.in(s)
}

// raftBorrowedTerm is a race: the main loop has checked that it leads, and the transport's goroutine then takes a
// heartbeat and raises the term.
func raftBorrowedTerm() Finding {
	s := writing("A former leader appends nothing in its successor's term.", 30*time.Second)
	// The wrong entry stays only if the former leader has no other that its successor lacks, so writes are sparse.
	s.Load.PersistentServices, s.Load.Stop = 100, 21*time.Second
	preempt := scenarios.Preempt(scenarios.Leader)
	preempt.Site, preempt.Share, preempt.Delay = "raft.go", 0.3, 500*time.Millisecond
	preempt.Optional = true // each is one of many attempts, and too short to be sure of a hit
	links := scenarios.Between(scenarios.Side(scenarios.Leader), scenarios.Side(scenarios.Others))
	for at := 5 * time.Second; at < 20*time.Second; at += time.Second {
		s.Plan = append(s.Plan, preempting(at, at+300*time.Millisecond, preempt,
			scenarios.At(at+100*time.Millisecond, scenarios.CloggedLink(links)),
			scenarios.At(at+300*time.Millisecond, scenarios.Heal()))...)
	}
	// A delay must outlast an election, which takes over a second by default.
	const settings = noPipeline + `, "HeartbeatTimeout": 50000000, "ElectionTimeout": 50000000, ` +
		`"LeaderLeaseTimeout": 50000000`
	return Finding{
		Name: "raft#695", Source: "https://github.com/hashicorp/raft/issues/695",
		Lost: "identical replicas: a former leader appends an entry in its successor's term, and applies it",
		Has:  Build{raft, "v1.7.3", settings}, Fixed: Build{raft, "v1.7.3", settings + `, "NoFastPath": true`},
		Property: verdict.Alike, Symptom: "replicas differ at the same revision",
		matches: causedBy(verdict.CauseDiverged),
	}.in(s)
}
