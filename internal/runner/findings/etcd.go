package findings

import (
	"fmt"
	"strings"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/run"
	etcdserver "muster/registries/etcd"
	"muster/scenarios"
)

// etcd is etcd's server, in a static cluster. Settings are flags and environment variables.
var etcd = &Kind{Release: releasesOf(etcdserver.Registry{}), Clients: "cmd/storeclients/etcd", Server: etcdServer}

// etcdServer names no version, so an affected and a fixed release get the same command line.
func etcdServer(settings string) simulated.Server {
	server := simulated.ServerOf(etcdserver.Registry{}, "")
	for word := range strings.FieldsSeq(settings) {
		if strings.HasPrefix(word, "ETCD_") {
			server.Env = append(server.Env, word)
		} else {
			server.Arguments = append(server.Arguments, word)
		}
	}
	return server
}

// etcdVerifies makes etcd check its own invariants, and panic if one is broken. With "all" it would also open its
// database when it exits, and after a failed start wait for its own lock for ever.
const etcdVerifies = "ETCD_VERIFY=assert"

// lagging makes the leader send a snapshot to a member that was away for some seconds. By default that takes 5,000
// missed writes.
const lagging = "--snapshot-count 50 --experimental-snapshot-catchup-entries 5"

func etcdIssue(number int) string {
	return fmt.Sprintf("https://github.com/etcd-io/etcd/issues/%d", number)
}

// writing returns a scenario of three nodes, with clients that write keys until shortly before the end.
func writing(claim string, lasts time.Duration) scenarios.Scenario {
	return scenarios.Scenario{
		Claim: claim, Cluster: scenarios.Nodes(3), Lasts: lasts,
		Load: model.Load{
			Store: model.Keys, PersistentClients: 6, PersistentServices: 10, OperationsPerSecond: 20,
			Timeout: time.Second, WarmUp: 3 * time.Second, Stop: lasts - 3*time.Second,
			ObserveInterval: 2 * time.Second,
		},
		Bounds: history.Bounds{Converge: 5 * time.Second},
	}
}

func ofEtcd() []Finding {
	return []Finding{
		etcdEarlyAnswer(), etcdRevokedLeases(), etcdEarlyProgress(), etcdRepeatedChanges(),
		etcdCompactedDeletion(), etcdOldChanges(), etcdLowerRevision(), etcdRepeatedRead(), etcdSlowWatch(),
		etcdEarlyIndex(), etcdPartialTransaction(), etcdMissingPrevious(), etcdUnsyncedFolders(), etcdSlowRejoin(),
	}
}

func etcdEarlyAnswer() Finding {
	s := writing("A single-member cluster keeps acknowledged writes when it loses power.", 20*time.Second)
	s.Cluster, s.Load.Stop = scenarios.Nodes(1), 8*time.Second
	s.Load.OperationsPerSecond, s.Load.PersistentServices = 50, 100
	s.Plan = scenarios.Plan{
		scenarios.At(4*time.Second, scenarios.SlowDisk(scenarios.Node(1), 10*time.Millisecond)),
		scenarios.Around(7*time.Second, time.Second, scenarios.Crash(scenarios.Node(1))),
		scenarios.At(10*time.Second, scenarios.Restart(scenarios.Victims)),
		scenarios.At(10*time.Second, scenarios.DiskRepair(scenarios.Victims)),
	}
	return Finding{
		Name: "etcd#14370", Source: etcdIssue(14370), fixedIn: []string{"v3.5.5"},
		Lost: "the last acknowledged write, when a single-member cluster loses power",
		Has:  Build{etcd, "v3.5.2", ""}, Fixed: Build{etcd, "v3.5.7", ""},
		Property: verdict.Stored, Symptom: "writes are gone",
		matches: lostWrites,
	}.in(s)
}

func etcdRevokedLeases() Finding {
	s := writing("Renewed leases survive a leader whose disk hangs.", 55*time.Second)
	s.Load.OperationsPerSecond = 4
	s.Load.EphemeralClients, s.Load.EphemeralServices, s.Load.BeatInterval = 6, 1, time.Second
	s.Plan = scenarios.Plan{
		scenarios.At(8*time.Second, scenarios.SlowDisk(scenarios.Leader, 10*time.Second)),
		scenarios.At(10*time.Second, scenarios.DiskRepair(scenarios.Victims)), // a sync in progress stays slow
	}
	s.Bounds.Converge = 15 * time.Second
	return Finding{
		Name: "etcd#15247", Source: etcdIssue(15247), fixedIn: []string{"v3.5.13"},
		Lost: "the keys of live clients: a leader whose disk hung revokes leases that its successor has renewed",
		Has:  Build{etcd, "v3.5.7", ""}, Fixed: Build{etcd, "v3.5.13", ""},
		Property: verdict.Leased, Symptom: "while they were renewed",
		matches: causedBy(verdict.CauseMissing, verdict.CauseRefused),
	}.in(s)
}

func etcdEarlyProgress() Finding {
	s := writing("A watch reports progress only after it has delivered all changes up to that revision.",
		12*time.Second)
	s.Load.Subscribers, s.Load.WatchFor = 4, 3*time.Second
	return Finding{
		Name: "etcd#15220", Source: etcdIssue(15220), fixedIn: []string{"v3.5.8"},
		Lost: "watch events: a progress notification overtakes them",
		Has:  Build{etcd, "v3.5.7", ""}, Fixed: Build{etcd, "v3.5.13", ""},
		Property: verdict.Watched, Symptom: "(bookmarkable)",
		matches: breaks("bookmarkable"),
	}.in(s)
}

func etcdRepeatedChanges() Finding {
	s := writing("A watch delivers no change twice when its member catches up from a snapshot.", 40*time.Second)
	// A member gets a snapshot only if it has missed 5,000 writes. These releases have no flag for that.
	s.Load.PersistentClients, s.Load.OperationsPerSecond, s.Load.Timeout = 20, 600, 50*time.Millisecond
	s.Load.Subscribers, s.Load.Stop = 1, 28*time.Second
	s.Plan = scenarios.Plan{
		scenarios.At(4*time.Second, scenarios.Isolate(scenarios.Node(1))),
		scenarios.At(4*time.Second, scenarios.ResetConnections(allNodes[:1], allNodes[1:])),
		scenarios.At(28*time.Second, scenarios.Heal()),
	}
	const often = "--snapshot-count 100"
	return Finding{
		Name: "etcd#15271", Source: etcdIssue(15271), fixedIn: []string{"v3.5.8"},
		Lost: "event order: a watch goes back in time when its member catches up after a partition",
		Has:  Build{etcd, "v3.5.7", often}, Fixed: Build{etcd, "v3.5.13", often},
		Property: verdict.Watched, Symptom: "(unique)",
		matches: breaks("unique"),
	}.in(s)
}

func etcdCompactedDeletion() Finding {
	s := writing("A watch that starts at the compaction revision delivers that revision.", 20*time.Second)
	s.Load.Subscribers, s.Load.WatchFor, s.Load.CompactInterval = 4, time.Second, time.Second/2
	return Finding{
		Name: "etcd#18089", Source: etcdIssue(18089), fixedIn: []string{"v3.5.16"}, needs: withCompaction,
		Lost: "a delete event: a watch misses it if the history was compacted at that revision",
		Has:  Build{etcd, "v3.5.13", ""}, Fixed: Build{etcd, "v3.6.2", ""},
		Property: verdict.Watched, Symptom: "misses a deletion at its start",
		matches: breaks("resumable/missed-deletion"),
	}.in(s)
}

func etcdOldChanges() Finding {
	s := writing("A watch delivers nothing older than its start revision when its member catches up from a snapshot.",
		26*time.Second)
	s.Load.PersistentClients, s.Load.OperationsPerSecond = 15, 40
	s.Load.Subscribers, s.Load.WatchFor = 18, 3*time.Second
	third := scenarios.Node(3)
	s.Plan = scenarios.Plan{
		scenarios.At(5*time.Second, scenarios.Isolate(third)),
		scenarios.At(5*time.Second, scenarios.ResetConnections(allNodes[:2], allNodes[2:])),
		scenarios.At(15*time.Second, scenarios.Heal()),
		scenarios.At(15*time.Second, scenarios.SlowLink(scenarios.Others, third, 400*time.Millisecond)),
		scenarios.At(24*time.Second, scenarios.Heal()),
	}
	return Finding{
		Name: "etcd#20221", Source: etcdIssue(20221), fixedIn: []string{"v3.5.22", "v3.6.2"},
		Lost: "event order: a watch delivers changes that are older than its start revision",
		Has:  Build{etcd, "v3.6.1", lagging}, Fixed: Build{etcd, "v3.6.2", lagging},
		Property: verdict.Watched, Symptom: "precedes the start revision",
		matches: breaks("resumable/too-old"),
	}.in(s)
}

func etcdLowerRevision() Finding {
	s := writing("The revision never goes down, even if a member is killed during a compaction.", 42*time.Second)
	s.Cluster, s.Load.CompactInterval = scenarios.Nodes(1), 50*time.Millisecond
	s.Load.PersistentClients, s.Load.PersistentServices, s.Load.OperationsPerSecond = 1, 1, 10
	s.Plan = killing(4*time.Second, 34*time.Second, 2*time.Second, scenarios.Node(1))
	// By default, only a compaction of a multiple of 1,000 revisions commits its last batch before it is finished.
	const smallBatches = "--experimental-compaction-batch-limit 1"
	return Finding{
		Name: "etcd#17780", Source: etcdIssue(17780), fixedIn: []string{"v3.5.14"}, needs: withCompaction,
		Lost: "a revision: it is used twice if a member is killed while it compacts the latest deletion",
		Has:  Build{etcd, "v3.5.12", smallBatches}, Fixed: Build{etcd, "v3.5.30", smallBatches},
		Property: verdict.Stored, Symptom: "the store had already used",
		matches: causedBy(verdict.CauseWrongRevision),
	}.in(s)
}

func etcdRepeatedRead() Finding {
	s := writing("A former leader serves no stale read when old messages reach it after a pause.", 17*time.Second)
	s.Load.PersistentClients, s.Load.PersistentServices, s.Load.OperationsPerSecond = 30, 3, 60
	s.Load.ReadShare, s.Load.Timeout, s.Load.Stop = 0.7, 2*time.Second, 10*time.Second
	leader, at := scenarios.Leader, 5*time.Second
	// A follower repeats an unanswered read after 500 ms. The other's old heartbeat response must arrive after that
	// repeat, and before the news of the election.
	s.Plan = scenarios.Plan{
		scenarios.Around(4*time.Second, 200*time.Millisecond,
			scenarios.SlowLink(leader, scenarios.Others, 50*time.Millisecond)),
		scenarios.At(at, scenarios.SlowLink(leader, scenarios.Others, 3*time.Second)),
		scenarios.At(at, scenarios.SlowLink(leader, scenarios.Follower, 600*time.Millisecond)),
		scenarios.At(at, scenarios.Pause(leader)),
		scenarios.At(at+2900*time.Millisecond, scenarios.Resume(scenarios.Victims)),
		scenarios.At(at+4*time.Second, scenarios.Heal()),
	}
	return Finding{
		Name: "etcd#20418", Source: etcdIssue(20418), fixedIn: []string{"v3.5.28", "v3.6.9"},
		Lost: "read freshness: a paused leader serves a stale linearizable read after its successor's writes",
		Has:  Build{etcd, "v3.5.12", ""}, Fixed: Build{etcd, "v3.5.30", ""},
		Property: verdict.KeysLinearizable, Symptom: "any valid sequential order",
		matches: causedBy(verdict.CauseNoOrder),
	}.in(s)
}

func etcdSlowWatch() Finding {
	s := writing("A watch that falls behind a compaction ends with an error, and skips nothing.", 30*time.Second)
	// The server queues 128 responses for a watch. Large values and many watches make it drain slowly, one by one.
	s.Cluster, s.Load.Padding, s.Load.CompactInterval = scenarios.Nodes(1), 32<<10, 200*time.Millisecond
	s.Load.PersistentClients, s.Load.PersistentServices, s.Load.OperationsPerSecond = 30, 1, 30
	s.Load.Subscribers, s.Load.Timeout, s.Load.Stop = 20, 5*time.Second, 20*time.Second
	links := scenarios.Between(scenarios.Side(scenarios.Clients), allNodes[:1])
	s.Plan = scenarios.Plan{
		scenarios.At(4*time.Second, scenarios.NarrowLink(links, 1_000_000)),
		scenarios.At(20*time.Second, scenarios.Heal()),
	}
	return Finding{
		Name: "etcd#17529", Source: etcdIssue(17529), fixedIn: []string{"v3.5.13"}, needs: withCompaction,
		Lost: "watch events: a watch that is slow while the history is compacted skips them, without an error",
		Has:  Build{etcd, "v3.5.12", ""}, Fixed: Build{etcd, "v3.5.30", ""},
		Property: verdict.Watched, Symptom: "is skipped (reliable)",
		matches: breaks("reliable/skipped"),
	}.in(s)
}

// etcdEarlyIndex is a race: an entry's index is recorded before the entry is applied, and a periodic commit in between
// saves only the index.
func etcdEarlyIndex() Finding {
	s := writing("Members that are killed under load apply every write when they return.", 27*time.Second)
	s.Load.PersistentClients, s.Load.PersistentServices, s.Load.OperationsPerSecond = 12, 50, 100
	s.Load.Stop = 18 * time.Second
	s.Plan = preempting(4*time.Second, 18*time.Second, scenarios.Preempt(allNodes...),
		killing(6*time.Second, 18*time.Second, 5*time.Second, allNodes...)...)
	return Finding{
		Name: "etcd#13766", Source: etcdIssue(13766), fixedIn: []string{"v3.5.3"},
		Lost: "a write, on one member: it is killed after it has saved the index of an entry, but not the entry",
		Has:  Build{etcd, "v3.5.2", ""}, Fixed: Build{etcd, "v3.5.12", ""},
		Property: verdict.Alike, Symptom: "revision, in", // they differ at one revision, or from the writes up to it
		matches: causedBy(verdict.CauseDiverged, verdict.CauseWrongData),
	}.in(s)
}

func etcdMissingPrevious() Finding {
	s := writing("A watch that asks for previous values gets them from its first event on.", 14*time.Second)
	s.Cluster, s.Load.Subscribers, s.Load.WatchFor = scenarios.Nodes(1), 8, time.Second/2
	preempt := scenarios.Preempt(scenarios.Node(1))
	preempt.Site = "v3rpc/watch.go"
	s.Plan = preempting(4*time.Second, 8*time.Second, preempt)
	return Finding{
		Name: "etcd#prev-kv", Source: "https://pkg.go.dev/go.etcd.io/etcd/client/v3#WithPrevKV",
		Lost:     "previous values: the first events of a new watch lack them, although nothing was compacted",
		Has:      Build{etcd, "v3.7.4", ""},
		Property: verdict.Watched, Symptom: "(previous)",
		matches: breaks("previous"), needs: withFault(run.KindPreempt, run.KindDelay),
	}.in(s)
}

func etcdPartialTransaction() Finding {
	s := writing("All members refuse a transaction that reads a compacted revision.", 15*time.Second)
	s.Load.CompactInterval, s.Load.StoreFeatures = time.Second, model.StoreFeatures{Transactions: true, PastReads: true}
	return Finding{
		Name: "etcd#18667", Source: etcdIssue(18667), fixedIn: []string{"v3.7.0-rc.0"},
		Lost: "identical replicas: one member refuses a transaction that reads a compacted revision, and the others " +
			"apply it",
		Has: Build{etcd, "v3.5.7", ""}, Fixed: Build{etcd, "v3.7.4", ""},
		Property: verdict.Alike, Symptom: "revision, in",
		matches: causedBy(verdict.CauseDiverged, verdict.CauseWrongData),
		needs:   func(s scenarios.Scenario) bool { return withCompaction(s) && s.Load.StoreFeatures.PastReads },
	}.in(s)
}

func etcdUnsyncedFolders() Finding {
	s := writing("A member keeps its data on a disk that promises no more than fsync(2).", 22*time.Second)
	s.Cluster = scenarios.Cluster{Nodes: 1, Disk: scenarios.StrictDisk, UnsyncedStart: true}
	s.Plan = scenarios.Plan{
		scenarios.At(10*time.Second, scenarios.Crash(scenarios.Node(1))),
		scenarios.At(11*time.Second, scenarios.Restart(scenarios.Victims)),
	}
	return Finding{
		Name: "etcd#folders", Source: "https://man7.org/linux/man-pages/man2/fsync.2.html",
		Lost:     "all writes, on the strict disk only: a member never syncs its data folder",
		Has:      Build{etcd, "v3.7.4", ""},
		Property: verdict.Stored, Symptom: "writes are gone",
		matches: lostWrites, needs: func(s scenarios.Scenario) bool { return s.Cluster.UnsyncedStart },
	}.in(s)
}

func etcdSlowRejoin() Finding {
	s := writing("A member that was cut off catches up soon after the network has healed.", 56*time.Second)
	s.Load.OperationsPerSecond, s.Load.Stop, s.Bounds.Converge = 4, 30*time.Second, 15*time.Second
	// TCP retransmits after 26 s and then after 52 s.
	s.Plan = scenarios.Plan{
		scenarios.At(5*time.Second, scenarios.Isolate(scenarios.Leader)),
		scenarios.At(33*time.Second, scenarios.Heal()),
	}
	return Finding{
		Name: "etcd#rejoin", Source: "https://github.com/etcd-io/etcd/pull/1770",
		fixedIn: []string{"v3.5.37", "v3.6.18", "v3.7.5"},
		Lost:    "a member: after a partition it stays behind until TCP retransmits, for up to as long again",
		Has:     Build{etcd, "v3.6.16", ""}, Fixed: Build{etcd, "v3.6.18", ""},
		Property: verdict.Alike, Symptom: "behind",
		matches: causedBy(verdict.CauseStale), needs: withFault(run.KindIsolate, run.KindPartition, run.KindCut),
	}.in(s)
}
