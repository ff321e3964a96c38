package scenarios

import (
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// rolling returns a rolling restart of three nodes. end and boot are the kinds that stop and start a node, such as
// run.KindTerminate and run.KindUpgrade. every is the time between nodes, and down the minimum downtime.
func rolling(end, boot run.Kind, every, down time.Duration) Plan {
	var plan Plan
	from := 14 * time.Second
	for number := 1; number <= 3; number++ {
		plan = append(plan,
			Around(from, injectWithin, Fault{Kind: end, On: []Role{Node(number)}}),
			At(from+injectWithin+down, Fault{Kind: boot, On: []Role{Victims}}))
		from += every
	}
	return plan
}

// powerCuts returns a plan in which all nodes lose power several times, each just after a write. One cut is only one
// draw of what survives on each disk.
func powerCuts(times int) Plan {
	const down, up = 3 * time.Second, 6 * time.Second
	plan := Plan{AfterWrite(injectFrom, injectWithin, Crash(Leader, Others)), At(22*time.Second, Restart(Victims))}
	for range times - 1 {
		at := plan[len(plan)-1].At + up
		plan = append(plan, AfterWrite(at, injectWithin, Crash(All)), At(at+down, Restart(Victims)))
	}
	return plan
}

// machineScenarios returns the scenarios of machine, process and membership faults.
func machineScenarios() []Scenario {
	return []Scenario{
		{
			Name:  "rolling-upgrade",
			Claim: "A rolling upgrade with graceful shutdowns loses no acknowledged write and no live instance.",
			Source: "The usual way to upgrade a cluster (kubectl rollout); alibaba/nacos#15857: clients lose " +
				"services when several nodes restart.",
			Plan:      rolling(run.KindTerminate, run.KindUpgrade, 14*time.Second, 4*time.Second),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.LeaderChanged, history.SnapshotLoaded},
		},
		{
			Name: "moved-node",
			Claim: "A node that restarts with a new address and its old disk rejoins, and no acknowledged write or " +
				"live instance is lost.",
			Source: "Pods and autoscaling groups; alibaba/nacos: " +
				"a node whose address changed needs its protocol folder deleted before it finds its group again.",
			Plan:      oneFault(Kill(Follower), 22*time.Second, Move(Victims)),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.SnapshotLoaded},
		},
		{
			Name: "members-change",
			Claim: "A cluster that grows from three nodes to four and then permanently loses its leader loses no " +
				"acknowledged write and no live instance.",
			Source: "Ongaro, Consensus: Bridging Theory and Practice, chapter 4: membership changes put Raft's " +
				"safety at risk; Nacos reloads cluster.conf while it runs.",
			Cluster: Nodes(3).WithSpares(1),
			Plan: Plan{
				Around(injectFrom, injectWithin, AddNode(Node(4))),
				Around(30*time.Second, injectWithin, RemoveNode(Leader)),
			},
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.LeaderChanged, history.SnapshotLoaded},
		},
		{
			Name: "unlisted-node",
			Claim: "A node that is taken off the member list but keeps running does not disturb the others, and " +
				"catches up when it is listed again.",
			Source: "Ongaro, Consensus: Bridging Theory and Practice, 4.2.3: removed servers can disrupt a cluster.",
			Plan:   Plan{At(10*time.Second, UnlistNode(Node(1))), At(held, RelistNode(Node(1)))},
			Bounds: tightBounds,
		},
		{
			Name: "members-change-crash",
			Claim: "When nodes, the leader first, lose power while members are added, removed and replaced, no " +
				"acknowledged write is lost and the final members serve.",
			Source: "Ongaro's 2015 bug in single-server changes needed a leader to fail during one; " +
				"alibaba/nacos#11950: groups that never found a leader again.",
			Cluster: Nodes(3).WithSpares(2),
			Plan: Plan{
				At(15*time.Second, AddNode(Node(4))),
				Around(15100*time.Millisecond, 3*time.Second, Crash(Leader)),
				At(23*time.Second, Restart(Victims)),
				// A new node counts towards a required majority only once it has been in a stable one.
				At(50*time.Second, ReplaceNode(Follower, Node(5))),
				Around(50100*time.Millisecond, 3*time.Second, Crash(Any)),
				At(58*time.Second, Restart(Victims)),
				At(64*time.Second, RemoveNode(Leader)),
				Around(64100*time.Millisecond, 3*time.Second, TornCrash(Any)),
				At(71*time.Second, Restart(Victims)),
			},
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.LeaderChanged, history.SnapshotLoaded},
		},
		{
			Name:  "starved-leader",
			Claim: "A leader that gets 0.5 % of a processor loses no acknowledged write.",
			Source: "CPU quotas of containers and noisy neighbours: a node too slow to lead, but not slow enough to " +
				"be considered dead.",
			Plan:   oneFault(SlowCPU(Leader, 0.005), 32*time.Second, Resume(Victims)),
			Bounds: tightBounds,
		},
		{
			Name: "preempted",
			Claim: "When goroutines of all nodes are delayed wherever they synchronize, also while the leader is " +
				"replaced, no acknowledged write is lost and no goroutine stays blocked.",
			Source: "Tu et al., Understanding Real-World Concurrency Bugs in Go (ASPLOS 2019): races and deadlocks " +
				"that need a goroutine switch at one particular line.",
			Plan: Plan{
				At(injectFrom, Preempt(Leader, Others)),
				// The clients' code is the same for every system, so this site exists.
				Around(17*time.Second, injectWithin, DelayAt(Clients, "cmd/workload", 500*time.Millisecond)),
				Around(20*time.Second, injectWithin, Crash(Leader)),
				At(25*time.Second, Restart(Victims)),
				At(32*time.Second, PreemptOff(Victims)),
			},
			Bounds: tightBounds,
			Expect: expectCorrect.With(Expect{verdict.Unblocked: verdict.Holds}),
		},
		{
			Name: "power-cut",
			Claim: "Each time that all nodes lose power at once, every acknowledged write is still there, and " +
				"clients reconnect.",
			Source: "A power failure in a rack or data centre; Raft survives it only if every node synced what it " +
				"acknowledged.",
			Plan:      powerCuts(6),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.WriteRefused},
		},
		{
			Name: "all-restarted",
			Claim: "When all nodes are killed at once and restarted 6 s later, every acknowledged write is still " +
				"there, and clients reconnect.",
			Source: "A deployment that restarts all pods together, " +
				"or an operator who restarts a cluster that is stuck.",
			Plan:      oneFault(Kill(Leader, Others), 22*time.Second, Restart(Victims)),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.WriteRefused},
		},
		{
			Name:    "minority-down",
			Claim:   "Two unresponsive nodes of five do not delay replication among the other three beyond 3 s.",
			Source:  "Nacos before 2.1.1 synced to all peers from one queue, where each dead one cost a timeout.",
			Cluster: Nodes(5),
			Load: model.Load{
				EphemeralClients: 16, EphemeralServices: 2, OperationsPerSecond: 4, Timeout: time.Second,
				BeatInterval: 5 * time.Second, ObserveInterval: 500 * time.Millisecond, WarmUp: warmUp,
			},
			Plan: Plan{Around(injectFrom, injectWithin, Pause(Follower, Follower))},
			// A Nacos 2.5.1 cluster listed a change everywhere within 2 s.
			Bounds: history.Bounds{Sync: 3 * time.Second},
			Expect: Expect{verdict.Spread: verdict.Holds, verdict.Exercised: verdict.Holds},
		},
		{
			Name: "torn-write",
			Claim: "Nodes that lose power in the middle of a write, the leader first, restart with every " +
				"acknowledged write.",
			Source: "Pillai et al., All File Systems Are Not Created Equal (OSDI 2014): a crash can leave any part " +
				"of an append, or garbage.",
			Plan: Plan{
				Around(injectFrom, injectWithin, TornCrash(Leader)),
				At(22*time.Second, Restart(Victims)),
				Around(28*time.Second, injectWithin, TornCrash(Follower)),
				At(35*time.Second, Restart(Victims)),
			},
			Bounds: tightBounds,
		},
	}
}
