package scenarios

import (
	"time"

	"muster/checker/verdict"
	"muster/model"
)

// diskScenarios returns the scenarios of failing disks, and one of a temporary defect.
func diskScenarios() []Scenario {
	// The usual clients write again after a fault, which would hide that their earlier changes were never sent.
	lastWrites := defaultLoad()
	lastWrites.Scripted = atEachNode("once", 1, does(20*time.Second, model.Register))
	return []Scenario{
		{
			Name:  "slow-disk",
			Claim: "A leader whose every fsync takes 400 ms loses no acknowledged write.",
			Source: "Noisy neighbours and worn drives; etcd's most common cause of lost leaders (its tuning guide: " +
				"disk latency).",
			Plan:   oneFault(SlowDisk(Leader, 400*time.Millisecond), 30*time.Second, DiskRepair(Victims)),
			Bounds: tightBounds,
		},
		{
			Name: "full-disk",
			Claim: "A follower whose disk is full loses no acknowledged write, and catches up when " +
				"space is free again. It can later restart from that disk.",
			Source: "The most common disk fault of all; " +
				"a registry that keeps answering with what it could not store loses it at the next restart.",
			Plan: Plan{
				Around(injectFrom, injectWithin, FullDisk(Follower, 2_000)),
				At(28*time.Second, DiskRepair(Victims)),
				At(29*time.Second, Restart(Victims)), // in case the node exited
				At(50*time.Second, Kill(All)),
				At(51*time.Second, Restart(Victims)),
			},
			Bounds: tightBounds,
		},
		{
			Name: "disk-errors",
			Claim: "When a third of a leader's disk writes fail, the cluster loses nothing, and all nodes serve " +
				"after the repair.",
			Source: "Rebello et al., Can Applications Recover from fsync Failures? (USENIX ATC 2020).",
			Plan: Plan{
				Around(injectFrom, injectWithin, DiskErrors(Leader, 0.3)),
				At(28*time.Second, DiskRepair(Victims)),
				At(29*time.Second, Restart(Victims)), // in case the node exited
			},
			Bounds: tightBounds,
		},
		{
			Name: "faults-at-calls",
			Claim: "A node loses no acknowledged write when one of its system calls stalls or fails, or when it " +
				"loses power at a sync.",
			Source: "Pillai et al., All File Systems Are Not Created Equal (OSDI 2014): crashes between two calls.",
			Plan: Plan{
				At(10*time.Second, StallCall(Leader, "sync", 500*time.Millisecond)),
				At(12*time.Second, FailSend(Leader, "send")),
				At(13*time.Second, Heal()),
				At(16*time.Second, CrashBeforeCall(Follower, "sync")),
				At(18*time.Second, Restart(Victims)),
				At(21*time.Second, FailCall(Leader, "sync")),
				At(23*time.Second, DiskRepair(Victims)),
				At(23*time.Second, Restart(Victims)), // in case the node exited
				At(28*time.Second, CrashAfterCall(Leader, "sync")),
				At(30*time.Second, Restart(Victims)),
			},
			Bounds: tightBounds,
		},
		{
			Name:  "lying-disk",
			Claim: "A node whose disk ignores fsync and then loses power recovers the lost data from its peers.",
			Source: "Drives with volatile caches; Alagappan et al., Protocol-Aware Recovery (FAST 2018): one node's " +
				"data loss must not spread.",
			Plan: Plan{
				Around(14*time.Second, injectWithin, LyingDisk(Node(1))),
				Around(22*time.Second, injectWithin, Crash(Node(1))),
				At(28*time.Second, Restart(Victims)),
				At(29*time.Second, DiskRepair(Victims)),
			},
			Bounds: tightBounds,
		},
		{
			Name: "lying-disks",
			Claim: "If all disks ignore fsync and all nodes lose power, acknowledged writes are lost; no protocol " +
				"can prevent that, and the run must show it.",
			Source: "Raft assumes stable storage (Ongaro and Ousterhout, section 5.2): " +
				"the harness must notice where that does not hold.",
			// The strict disk would also lose the nodes' folders, and the nodes would refuse to start.
			Cluster: Cluster{Nodes: 3, Disk: Ext4Disk},
			Plan: Plan{
				Around(12*time.Second, injectWithin, LyingDisk(Node(1), Node(2), Node(3))),
				Around(24*time.Second, injectWithin, Crash(Node(1), Node(2), Node(3))),
				At(30*time.Second, Restart(Victims)),
				At(31*time.Second, DiskRepair(Victims)),
			},
			Bounds: tightBounds,
			Expect: expectCorrect.
				With(Expect{verdict.Linearizable: verdict.Violated, verdict.Durable: verdict.Violated}).
				Without(verdict.AsWritten),
		},
		{
			Name:  "bit-rot",
			Claim: "Replacing a node that has flipped bits in its log loses nothing.",
			Source: "Bairavasundaram et al., An Analysis of Data Corruption in the Storage Stack (FAST 2008); " +
				"Ganesan et al., Redundancy Does Not Imply Fault Tolerance (FAST 2017).",
			Cluster: Nodes(3).WithSpares(1),
			Plan: Plan{
				Around(injectFrom, injectWithin, Kill(Node(2))),
				At(18*time.Second, BitRot(Node(2), 20)),
				At(22*time.Second, Restart(Victims)),
				At(28*time.Second, ReplaceNode(Node(2), Node(4))),
			},
			Bounds: tightBounds,
		},
		{
			Name: "defect-for-a-while",
			Claim: "Changes that a temporary defect kept a node from replicating reach its peer once the defect is " +
				"gone.",
			Source: "Distro's verification repairs what its synchronisation missed (DistroVerifyTimedTask, every 5 s).",
			Load:   lastWrites,
			Plan: Plan{
				Around(10*time.Second, injectWithin, Failpoint("distro/skipSync", Node(1), Node(2), Node(3))),
				At(28*time.Second, FailpointOff(Victims)),
			},
			Bounds: tightBounds,
		},
	}
}
