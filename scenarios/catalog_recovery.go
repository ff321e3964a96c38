package scenarios

import (
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// expectUnderLightLoad holds the verdicts of a correct registry under lightLoad.
var expectUnderLightLoad = expectCorrect.With(Expect{verdict.OneLeader: verdict.Holds})

// lightLoad returns a load of three persistent clients, and one unchanging ephemeral instance for each of three nodes.
// The instances' clients use only the first node.
func lightLoad(more ...model.Scripted) model.Load {
	steady := atEachNode("steady", 1, registers)
	for i := range steady {
		steady[i].Node = 1
	}
	load := scriptedLoad(steady, more)
	load.PersistentClients, load.PersistentServices = 3, 1
	load.OperationsPerSecond, load.ReadShare = 8, 0.5
	return load
}

// recoveryScenarios returns the scenarios of nodes that start, or catch up, in unusual circumstances.
func recoveryScenarios() []Scenario {
	snapshotting := []string{"--snapshot-every", "16"}
	bounds := history.Bounds{Converge: tightBounds.Converge, MinOperations: 10}
	batches := lightLoad()
	batches.PersistentClients, batches.PersistentServices = 8, 2
	batches.OperationsPerSecond, batches.ReadShare = 20, 0.2
	alone := withServers(defaultLoad(), 2,
		model.Outage{Server: 1, From: 26 * time.Second, For: 14 * time.Second})
	// Its peers replicate to a node only once its report has reached them, which may take 4 s.
	returning := lightLoad()
	returning.SteadyCalls.From = 30 * time.Second
	polled := lightLoad()
	polled.ObserveInterval = 250 * time.Millisecond
	return []Scenario{
		{
			Name:    "single-node",
			Claim:   "A single node is responsible for everything, including the probes of persistent instances.",
			Source:  "Nacos's standalone mode. With three nodes, work that one leaves undone may be done by another.",
			Cluster: Nodes(1),
			Load:    alone,
			Bounds:  history.Bounds{MinOperations: 10},
			Expect:  expectCorrect.With(Expect{verdict.Probed: verdict.Holds}),
		},
		{
			Name:  "prompt-restart",
			Claim: "Two seconds after a node has returned from a long outage, it serves requests and lists everything.",
			Source: "A starting node loads a snapshot from a peer (DistroLoadDataTask). Raft's retries back off to " +
				"10 s during an outage.",
			Profiles: bothProfiles,
			Load:     returning,
			Plan: Plan{
				Around(12*time.Second, time.Second/2, Kill(Node(3))),
				At(25500*time.Millisecond, Restart(Victims)),
			},
			Bounds:    history.Bounds{Converge: 2 * time.Second, Sync: promptSync, MinOperations: 10},
			Expect:    expectUnderLightLoad,
			Sometimes: []history.Condition{history.SnapshotLoaded},
		},
		{
			Name:  "first-answers",
			Claim: "A restarted node that is 150 ms away from its peers lists everything from its first answer.",
			Source: "A load balancer sends clients to a node as soon as its port is open, and a consumer that gets " +
				"an empty list drops all its providers.",
			Profiles: bothProfiles,
			Load:     polled,
			Plan: Plan{
				Around(15*time.Second, time.Second/2, Kill(Node(3))),
				At(17*time.Second, SlowLink(Node(3), Others, 150*time.Millisecond)),
				At(18*time.Second, Restart(Victims)),
			},
			Bounds:    bounds,
			Expect:    expectUnderLightLoad,
			Sometimes: []history.Condition{history.SnapshotLoaded},
		},
		{
			Name:      "cut-from-the-start",
			Claim:     "A new cluster with one unreachable node forms once all three reach each other.",
			Source:    "Machines and firewall rules of a new deployment come up in any order.",
			Profiles:  bothProfiles,
			Load:      lightLoad(),
			Plan:      Plan{At(0, Rejecting(Isolate(Node(3)))), Around(12*time.Second, injectWithin, Heal())},
			Bounds:    bounds,
			Expect:    expectUnderLightLoad,
			Sometimes: []history.Condition{history.WriteRefused},
		},
		{
			Name: "spares-cut-off",
			Claim: "Two new members that cannot reach the old one wait for it, and do not found an empty cluster " +
				"of their own.",
			Source:  "Nacos bootstraps a Raft group with any majority of the listed members.",
			Cluster: Nodes(1).WithSpares(2),
			Load:    lightLoad(),
			Plan: Plan{
				At(11*time.Second, Rejecting(Partition(Side(Node(1)), Side(Node(2), Node(3))))),
				At(12*time.Second, Fault{Kind: run.KindAddNode, On: []Role{Node(2), Node(3)}}),
				Around(23*time.Second, injectWithin, Heal()),
			},
			Bounds: bounds,
			Expect: expectUnderLightLoad,
		},
		{
			Name: "all-moved",
			Claim: "When all nodes restart at new addresses with --reset-members, they keep every acknowledged " +
				"write and accept new ones.",
			Source:  "A cluster that is restored from its volumes in another network.",
			Cluster: Cluster{Nodes: 3, Arguments: append([]string{"--reset-members"}, snapshotting...)},
			Load:    lightLoad(),
			Plan:    oneFault(Kill(Leader, Others), 18*time.Second, Move(Victims)),
			Bounds:  bounds,
			Expect:  expectUnderLightLoad,
		},
		{
			Name: "snapshot-installed",
			Claim: "A running node that has fallen behind the leader's log drops what was deleted meanwhile, and " +
				"gains what was created.",
			Source: "Ongaro, Consensus: Bridging Theory and Practice, 5.1: a snapshot replaces a follower's state. " +
				"Unlike a restart, this starts from a state that is not empty.",
			Profiles: bothProfiles,
			Cluster:  Cluster{Nodes: 3, Arguments: snapshotting},
			Load:     lightLoad(namespaceClients(16*time.Second, 45*time.Second)...),
			Plan:     Plan{At(11*time.Second, Rejecting(Isolate(Node(3)))), At(24*time.Second, Heal())},
			Bounds:   bounds,
			Expect:   expectUnderLightLoad.With(Expect{verdict.Services: verdict.Holds}),
		},
		{
			Name: "torn-batches",
			Claim: "A node that repeatedly loses power while it writes several entries at once restarts every time, " +
				"even if its disk reorders writes.",
			Source: "Pillai et al., All File Systems Are Not Created Equal (OSDI 2014): unsynced pages and names " +
				"reach the disk in any order.",
			Cluster: Cluster{Nodes: 3, Disk: StrictDisk, UnsyncedStart: true},
			Load:    batches,
			Plan:    tornRepeatedly(Node(3), 10*time.Second, 6),
			Bounds:  bounds,
			Expect:  expectUnderLightLoad,
		},
	}
}

// namespaceClients returns operators at the first node who, at the given time, delete one namespace and create another.
// They keep a third namespace. Each node is asked for its namespaces until end.
func namespaceClients(at, end time.Duration) []model.Scripted {
	created := does(warmUp, model.CreateNamespace)
	operator := func(namespace string, actions ...model.Action) model.Scripted {
		return model.Scripted{Name: "operator-" + namespace, Node: 1, Service: namespace, Actions: actions}
	}
	return append(
		atEachNode("auditor", 4,
			model.Action{At: warmUp, Do: model.ListNamespaces, Every: 2 * time.Second, Until: end}),
		operator("kept", created),
		operator("deleted", created, does(at, model.DeleteNamespace)),
		operator("created", does(at, model.CreateNamespace)))
}

// tornRepeatedly returns a plan in which a node loses power several times. Its disk is slow meanwhile, so that entries
// pile up.
func tornRepeatedly(node Role, from time.Duration, times int) Plan {
	// A torn crash waits up to 2 s for a write. The node writes only after the leader's last call has timed out.
	const every = 5 * time.Second
	plan := Plan{At(from, SlowDisk(node, 100*time.Millisecond))}
	for range times {
		plan = append(plan, Around(from+every/2, every/5, TornCrash(node)), At(from+every, Restart(Victims)))
		from += every
	}
	return append(plan, At(from, DiskRepair(Victims)))
}
