package scenarios

import (
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
)

// incidentScenarios returns the scenarios of mistakes and losses in operation.
func incidentScenarios() []Scenario {
	lost := Expect{verdict.Linearizable: verdict.Violated, verdict.Durable: verdict.Violated}
	// A node on its own would also acknowledge steady writes. Their loss would hide whether its lists are wrong.
	besideLoneNode := defaultLoad()
	besideLoneNode.SteadyCalls.From = 30 * time.Second
	return []Scenario{
		{
			Name:  "two-survivors",
			Claim: "When the leader loses power and never returns, the two survivors lose nothing and agree.",
			Source: "A machine that fails for good, before anybody has replaced it. Raft needs only a majority, and " +
				"Distro hands the dead node's clients to the others.",
			Plan:      Plan{Around(injectFrom, injectWithin, Crash(Leader))},
			Sometimes: []history.Condition{history.LeaderChanged, history.MemberDown},
		},
		{
			Name: "rejoin-after-wipe",
			Claim: "A leader that restarts with an empty disk either exits or gets all data back from its peers, " +
				"and nothing is lost.",
			Source: "A pod without a persistent volume, or a replaced drive. A member that has forgotten its votes " +
				"must rejoin as a new one, or refuse to start.",
			Plan:      oneFault(WipeDisk(Leader), 22*time.Second, Restart(Victims)),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.LeaderChanged, history.SnapshotLoaded},
		},
		{
			Name: "follower-from-backup",
			Claim: "A follower that is restored from an earlier backup either exits or catches up, and nothing is " +
				"lost as long as the leader stays.",
			Source: "A virtual machine or a volume that is rolled back to a snapshot.",
			Plan: Plan{
				At(12*time.Second, BackUpDisk(Others)),
				Around(19*time.Second, injectWithin, RestoreDisk(Follower)),
				At(24*time.Second, Restart(Victims)),
			},
			Bounds: tightBounds,
		},
		{
			Name: "backup-outvotes",
			Claim: "If a node that is restored from a backup forms a majority with one that was cut off, " +
				"acknowledged writes are lost, and the run must show it.",
			Source: "Raft assumes that no member forgets what it has acknowledged. Unlike an empty disk, an old one " +
				"cannot be told from a current one.",
			Plan: Plan{
				At(12*time.Second, BackUpDisk(Node(2))),
				At(13*time.Second, Rejecting(Isolate(Node(3)))),
				Around(24*time.Second, injectWithin, Kill(Node(1))),
				At(26*time.Second, RestoreDisk(Node(2))),
				At(27*time.Second, Heal()),
				At(27*time.Second, Restart(Node(2))),
			},
			Bounds: tightBounds,
			Expect: lost.With(Expect{verdict.Exercised: verdict.Holds}),
		},
		{
			Name: "list-of-one",
			Claim: "A node that restarts with only itself in its member list loses no acknowledged write, and all " +
				"agree once its list is right again.",
			Source: "A lost setting or a stale cluster.conf. The node keeps its place in the Raft group, but takes " +
				"itself to be responsible for all ephemeral instances.",
			Plan:   oneFault(WrongMembers(Leader), 26*time.Second, RightMembers(Victims)),
			Bounds: tightBounds,
		},
		{
			Name: "alone-then-refused",
			Claim: "A node that runs alone with an empty disk serves lists that lack acknowledged writes. " +
				"With the right member list it refuses to start, and the others agree.",
			Source: "A lost volume together with a lost setting. etcd refuses such a member by its cluster ID.",
			Load:   besideLoneNode,
			Plan: Plan{
				Around(injectFrom, injectWithin, WipeDisk(Node(3))),
				At(18*time.Second, WrongMembers(Node(3))),
				At(19*time.Second, Restart(Victims)),
				At(28*time.Second, RightMembers(Victims)),
			},
			Bounds: tightBounds,
			Expect: lost.With(Expect{verdict.Converged: verdict.Holds, verdict.Exercised: verdict.Holds}),
		},
		{
			Name: "move-behind-stale-dns",
			Claim: "While clients resolve a moved node to its old address, they use the others, and nothing is " +
				"lost.",
			Source: "A rescheduled pod, and resolvers or runtimes that keep its old record in a cache.",
			Plan: Plan{
				At(14*time.Second, StaleResolver(Clients)),
				Around(injectFrom, injectWithin, Terminate(Follower)),
				At(21*time.Second, Move(Victims)),
				At(30*time.Second, Heal()),
			},
			Bounds: tightBounds,
		},
		{
			Name: "blind-balancer",
			Claim: "Clients whose load balancer keeps an isolated node get errors and stale local reads from it, but " +
				"lose no acknowledged persistent write.",
			Source: "A health check that asks only whether the node answers. An isolated node of a Nacos 2.5.1 " +
				"cluster kept answering lists with status 200.",
			Load:      withLocalReads(defaultLoad()),
			Plan:      oneFault(BlindBalancer(Follower), 30*time.Second, Heal()),
			Bounds:    tightBounds,
			Expect:    expectCorrect.With(Expect{verdict.LocalReads: verdict.Violated}),
			Sometimes: []history.Condition{history.WriteRefused},
		},
	}
}
