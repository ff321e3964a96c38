package findings

import (
	"fmt"
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/simulated"
	"muster/model"
	"muster/model/run"
	natsserver "muster/registries/nats"
	"muster/scenarios"
	"muster/sim/guest/release"
)

// nats is nats-server with JetStream, in a cluster. Settings go into the jetstream block of its configuration.
var nats = &Kind{Release: natsRelease, Clients: "cmd/storeclients/nats", Server: natsServer}

func natsRelease(version string) release.Release {
	return release.Release{Module: natsserver.Registry{}.Facts().Guest.Module, Version: version}
}

func natsServer(settings string) simulated.Server {
	server := simulated.ServerOf(natsserver.With(settings), "")
	server.Scheme = "nats"
	server.Weaknesses = &run.Weaknesses{Always: []string{string(verdict.FailedDiskCall)}}
	return server
}

// publishing returns a load of five publishers, who run until stop, and a reader at each node.
func publishing(stop time.Duration) model.Load {
	return model.Load{
		Store: model.Streams, PersistentClients: 5, PersistentServices: 5, OperationsPerSecond: 50,
		Timeout: 5 * time.Second, WarmUp: 3 * time.Second, Stop: stop, ObserveInterval: 5 * time.Second,
	}
}

// allNodes are the three nodes of a cluster.
var allNodes = []scenarios.Role{scenarios.Node(1), scenarios.Node(2), scenarios.Node(3)}

func natsIssue(number int) string {
	return fmt.Sprintf("https://github.com/nats-io/nats-server/issues/%d", number)
}

// streaming returns a scenario of three nodes and publishers.
func streaming(claim string, stop, lasts time.Duration) scenarios.Scenario {
	return scenarios.Scenario{
		Claim: claim, Cluster: scenarios.Nodes(3), Load: publishing(stop), Lasts: lasts,
		Bounds: history.Bounds{Converge: 12 * time.Second},
	}
}

func ofNATS() []Finding {
	return []Finding{
		natsPowerCut(), natsSplitBrain(), natsOldValues(), natsKilled(),
		natsNestedLock(), natsLostInterest(), natsPurgedMessage(),
	}
}

func natsPowerCut() Finding {
	s := streaming("A stream keeps acknowledged messages even if all its servers lose power.",
		30*time.Second, time.Minute)
	s.Plan = scenarios.Plan{
		scenarios.Around(10*time.Second, 20*time.Second, scenarios.Crash(allNodes...)),
		scenarios.At(32*time.Second, scenarios.Restart(scenarios.Victims)),
	}
	return Finding{
		Name: "nats#7564", Source: natsIssue(7564),
		Lost: "acknowledged messages, and usually their stream, when all servers lose power at once",
		Has:  Build{nats, "v2.12.3", ""}, Fixed: Build{nats, "v2.12.3", natsserver.SyncAlways},
		Property: verdict.Stored, Symptom: "writes are gone",
		matches: lostWrites,
	}.in(s)
}

func natsSplitBrain() Finding {
	s := streaming("A stream keeps acknowledged messages even if one replica loses power while others are paused.",
		190*time.Second, 235*time.Second)
	s.Load.OperationsPerSecond, s.Load.ObserveInterval = 10, 20*time.Second
	first, second, third := scenarios.Node(1), scenarios.Node(2), scenarios.Node(3)
	s.Plan = scenarios.Plan{ // after two minutes, so that each has something on its disk
		scenarios.At(130*time.Second, scenarios.Pause(first)),
		scenarios.Around(135*time.Second, 10*time.Second, scenarios.Crash(third)),
		scenarios.At(150*time.Second, scenarios.Pause(second)),
		scenarios.At(150*time.Second, scenarios.Restart(third)),
		scenarios.At(150*time.Second, scenarios.Resume(first)),
		scenarios.At(180*time.Second, scenarios.Resume(second)),
	}
	return Finding{
		Name: "nats#7567", Source: natsIssue(7567),
		Lost: "acknowledged messages, permanently on some servers, when one loses power and others pause",
		Has:  Build{nats, "v2.12.3", ""}, Fixed: Build{nats, "v2.12.3", natsserver.SyncAlways},
		Property: verdict.Stored, Symptom: "replicas have diverged",
		matches: causedBy(verdict.CauseDiverged),
	}.in(s)
}

func natsOldValues() Finding {
	s := streaming("No client reads a stale value during a rolling restart.",
		165*time.Second, 170*time.Second)
	s.Cluster, s.Load.Store, s.Load.ReadShare, s.Bounds.Sync = scenarios.Nodes(5), model.Keys, 0.95, time.Second
	for number := range 5 {
		at := time.Duration(15+30*number) * time.Second
		s.Plan = append(s.Plan,
			scenarios.Around(at, time.Second, scenarios.Terminate(scenarios.Node(number+1))),
			scenarios.At(at+10*time.Second, scenarios.Restart(scenarios.Victims)))
	}
	return Finding{
		Name: "nats#4351", Source: natsIssue(4351),
		Lost: "read freshness: reads return stale values after a rolling restart",
		Has:  Build{nats, "v2.9.20", ""}, Fixed: Build{nats, "v2.12.3", ""},
		Property: verdict.Fresh, Symptom: "reads are stale",
		matches: causedBy(verdict.CauseStale),
	}.in(s)
}

func natsKilled() Finding {
	s := streaming("A stream keeps acknowledged messages while its servers are isolated and killed in turn.",
		60*time.Second, 100*time.Second)
	// The stream is unavailable for most of the run, so the rest must have enough traffic for verdict.Exercised.
	s.Load.OperationsPerSecond, s.Load.ObserveInterval, s.Bounds.Converge = 20, 10*time.Second, 20*time.Second
	for i, node := range allNodes { // each returns with an old log and a new term
		at := time.Duration(6+18*i) * time.Second
		s.Plan = append(s.Plan,
			scenarios.At(at, scenarios.Isolate(node)),
			scenarios.At(at+10*time.Second, scenarios.Kill(node)),
			scenarios.At(at+10*time.Second, scenarios.Heal()),
			scenarios.Around(at+11*time.Second, time.Second, scenarios.Restart(node)))
	}
	return Finding{
		Name: "nats#4174", Source: natsIssue(4174),
		Lost: "acknowledged messages, permanently on some servers, after servers are isolated and killed",
		Has:  Build{nats, "v2.9.17", ""}, Fixed: Build{nats, "v2.12.3", ""},
		Property: verdict.Stored, Symptom: "replicas have diverged",
		matches: causedBy(verdict.CauseDiverged),
	}.in(s)
}

// natsNestedLock is a race: a direct get holds the stream's read lock and takes it again, and a writer queues in
// between.
func natsNestedLock() Finding {
	s := streaming("A bucket serves batched direct gets while clients write.", 13*time.Second, 15*time.Second)
	s.Cluster, s.Load.Store, s.Load.DirectReads = scenarios.Nodes(1), model.Keys, true
	s.Load.Timeout, s.Load.ObserveInterval = time.Second, 50*time.Millisecond
	s.Plan = preempting(4*time.Second, 13*time.Second, scenarios.Preempt(scenarios.Node(1)))
	return Finding{
		Name: "nats#7458", Source: "https://github.com/nats-io/nats-server/pull/7458",
		Lost: "a stream: it deadlocks if a write arrives during a batched direct get",
		Has:  Build{nats, "v2.12.1", ""}, Fixed: Build{nats, "v2.12.10", ""},
		Property: verdict.Unblocked, Symptom: "getDirectRequest",
	}.in(s)
}

// natsLostInterest is a race: an unsubscription updates the count of subscribers and later notifies the routes, and a
// subscription overtakes it. Stored reports the forgotten subscription as a write that one server lacks.
func natsLostInterest() Finding {
	s := streaming("A subscriber gets requests from all servers, even if its predecessor unsubscribed just then.",
		13*time.Second, 21*time.Second)
	// A later put repairs the damage, so each subject gets few.
	s.Cluster, s.Load.Store, s.Load.PersistentServices = scenarios.Nodes(2), model.Responders, 200
	s.Load.PersistentClients, s.Load.OperationsPerSecond, s.Bounds.Converge = 8, 100, 2*time.Second
	s.Plan = preempting(4*time.Second, 13*time.Second, scenarios.Preempt(allNodes[:2]...))
	return Finding{
		Name: "nats#8233", Source: natsIssue(8233),
		Lost: "a subscription: other servers forget it if another to the same subject ends at that moment",
		Has:  Build{nats, "v2.12.1", ""}, Fixed: Build{nats, "v2.12.10", ""},
		Property: verdict.Stored, Symptom: "missing at some nodes but not at others",
		matches: causedBy(verdict.CauseDiverged),
	}.in(s)
}

// natsPurgedMessage is a race: a compaction finds that all messages can go, unlocks the store, and locks it again to
// purge it.
func natsPurgedMessage() Finding {
	s := streaming("A stream with interest retention keeps a message until it is consumed.",
		20*time.Second, 30*time.Second)
	s.Load.WarmUp = 10 * time.Second // after the first election, so that the streams start at a known time
	// A server compacts such a stream 5 to 9 s after its start, and then only every two minutes. So there are many.
	s.Load.Store, s.Load.PersistentServices, s.Load.ObserveInterval = model.Queues, 30, time.Second
	s.Load.PersistentClients, s.Load.OperationsPerSecond, s.Bounds.Converge = 20, 30, 5*time.Second
	preempt := scenarios.Preempt(allNodes...)
	preempt.Site, preempt.Share, preempt.Delay = "filestore.go", 0.5, time.Second
	s.Plan = preempting(15*time.Second, 20*time.Second, preempt)
	return Finding{
		Name: "nats#8400", Source: "https://github.com/nats-io/nats-server/pull/8400",
		Lost: "an acknowledged message: it is purged if it arrives while its empty stream is compacted",
		Has:  Build{nats, "v2.12.10", ""}, Fixed: Build{nats, "v2.15.3", ""},
		Property: verdict.Stored, Symptom: "writes are gone",
		matches: lostWrites,
	}.in(s)
}
