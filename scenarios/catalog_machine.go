package scenarios

import (
	"time"

	"muster/checker"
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

// machineScenarios returns the scenarios of machine, process and membership faults.
func machineScenarios() []Scenario {
	return []Scenario{
		{
			Name: "rolling-upgrade",
			Claim: "Nodes that are stopped in good order, one after another, " +
				"and come back with the next build cost no acknowledged write and no living instance.",
			Source: "How clusters are upgraded (kubectl rollout); alibaba/nacos#15857: " +
				"what restarts of several nodes leave of clients' services.",
			Load:      everyday(58 * time.Second),
			Plan:      rolling(run.KindTerminate, run.KindUpgrade, 14*time.Second, 4*time.Second),
			Lasts:     72 * time.Second,
			Bounds:    settled,
			Sometimes: []checker.Condition{checker.LeaderChanged, checker.SnapshotLoaded},
		},
		{
			Name: "moved-node",
			Claim: "A node that comes back under another address, with its disk, is a member again, " +
				"and costs no acknowledged write and no living instance.",
			Source: "Pods and autoscaling groups; alibaba/nacos: " +
				"a node whose address changed needs its protocol folder deleted before it finds its group again.",
			Plan:      oneFault(Kill(Follower), 22*time.Second, Move(Victims)),
			Lasts:     56 * time.Second,
			Bounds:    settled,
			Sometimes: []checker.Condition{checker.SnapshotLoaded},
		},
		{
			Name: "members-change",
			Claim: "A cluster that grows from three nodes to four and loses its leader for good loses no " +
				"acknowledged write and no living instance.",
			Source: "Ongaro, Consensus: Bridging Theory and Practice, chapter 4: " +
				"changes of a Raft group are where its safety is lost; Nacos reads cluster.conf anew while it runs.",
			Cluster: Nodes(3).WithSpares(1),
			Plan: Plan{
				Around(injectFrom, injectWithin, AddNode(Node(4))),
				Around(30*time.Second, injectWithin, RemoveNode(Leader)),
			},
			Lasts:     57 * time.Second,
			Bounds:    settled,
			Sometimes: []checker.Condition{checker.LeaderChanged, checker.SnapshotLoaded},
		},
		{
			Name: "members-change-crash",
			Claim: "Nodes that lose power in the very seconds in which members come, go and are replaced, " +
				"the leader first, cost no acknowledged write; the members end as asked.",
			Source: "Ongaro's bug in single-server changes of 2015 needed a leader to fall in the middle of one; " +
				"alibaba/nacos#11950: groups that never found a leader again.",
			Cluster: Nodes(3).WithSpares(2),
			Load:    everyday(56 * time.Second),
			Plan: Plan{
				At(15*time.Second, AddNode(Node(4))),
				Around(15100*time.Millisecond, 3*time.Second, Crash(Leader)),
				At(23*time.Second, Restart(Victims)),
				At(30*time.Second, ReplaceNode(Follower, Node(5))),
				Around(30100*time.Millisecond, 3*time.Second, Crash(Any)),
				At(38*time.Second, Restart(Victims)),
				At(44*time.Second, RemoveNode(Leader)),
				Around(44100*time.Millisecond, 3*time.Second, TornCrash(Any)),
				At(51*time.Second, Restart(Victims)),
			},
			Lasts:     78 * time.Second,
			Bounds:    settled,
			Sometimes: []checker.Condition{checker.LeaderChanged, checker.SnapshotLoaded},
		},
		{
			Name: "starved-leader",
			Claim: "A leader that gets half a percent of a processor is slow, or loses its place, " +
				"and acknowledges nothing that is lost.",
			Source: "CPU quotas of containers and noisy neighbours: " +
				"a node too slow to lead, and not slow enough to be taken for dead.",
			Plan:   oneFault(SlowCPU(Leader, 0.005), 32*time.Second, Resume(Victims)),
			Lasts:  56 * time.Second,
			Bounds: settled,
		},
		{
			Name: "power-cut",
			Claim: "After a loss of power everywhere at once, all that was acknowledged is there again, " +
				"and clients find their way back.",
			Source: "A rack's or a data centre's power; " +
				"Raft's promise holds through it only if every node synced what it acknowledged.",
			Plan:      oneFault(Crash(Leader, Others), 22*time.Second, Restart(Victims)),
			Lasts:     56 * time.Second,
			Bounds:    settled,
			Sometimes: []checker.Condition{checker.WriteRefused},
		},
		{
			Name: "all-restarted",
			Claim: "All nodes killed at once and started again 6 s later have all that was acknowledged, " +
				"and clients find their way back.",
			Source: "A deployment that restarts all pods together, " +
				"or an operator who restarts a cluster that is stuck.",
			Plan:      oneFault(Kill(Leader, Others), 22*time.Second, Restart(Victims)),
			Lasts:     56 * time.Second,
			Bounds:    settled,
			Sometimes: []checker.Condition{checker.WriteRefused},
		},
		{
			Name:    "minority-down",
			Claim:   "Two nodes of five that no longer answer do not delay the news among the other three.",
			Source:  "Nacos before 2.1.1 synced to all peers from one queue, where each dead one cost a timeout.",
			Cluster: Nodes(5),
			Load: model.Load{
				EphemeralClients: 24, EphemeralServices: 2, OperationsPerSecond: 12, Timeout: time.Second,
				BeatInterval: 5 * time.Second, ObserveInterval: 500 * time.Millisecond, WarmUp: warmUp,
			},
			Plan:  Plan{Around(injectFrom, injectWithin, Pause(Follower, Follower))},
			Lasts: 40 * time.Second,
			// A Nacos 2.5.1 cluster listed a change everywhere within 2 s.
			Bounds: checker.Bounds{Sync: 3 * time.Second},
			Expect: Expect{checker.Spread: checker.Holds, checker.Exercised: checker.Holds},
		},
		{
			Name: "torn-write",
			Claim: "Nodes that lose power in the middle of a write, the leader first, " +
				"come back with all that was acknowledged.",
			Source: "Pillai et al., All File Systems Are Not Created Equal (OSDI 2014): " +
				"what a crash leaves of an append is any part of it, or noise.",
			Plan: Plan{
				Around(injectFrom, injectWithin, TornCrash(Leader)),
				At(22*time.Second, Restart(Victims)),
				Around(28*time.Second, injectWithin, TornCrash(Follower)),
				At(35*time.Second, Restart(Victims)),
			},
			Lasts:  57 * time.Second,
			Bounds: settled,
		},
	}
}
