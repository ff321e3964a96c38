package execution

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/document"
	"muster/model/run"
	"muster/model/seeded"
	. "muster/scenarios"
)

// samples has a fault of each kind, as a scenario would have it.
var samples = map[run.Kind]Fault{
	run.KindIsolate:         Isolate(Leader),
	run.KindZone:            Zone(Leader, Follower),
	run.KindPartition:       Partition(Side(Leader), Side(Others)),
	run.KindBridge:          Bridge(Follower),
	run.KindMajorityRing:    MajorityRing(),
	run.KindCut:             Flapping(Rejecting(Cut(Leader, Follower)), 2*time.Second),
	run.KindReset:           ResetConnections(Side(Leader), Side(Others)),
	run.KindSlowLink:        SlowLink(Leader, Others, 20*time.Millisecond),
	run.KindLongTail:        LongTail(Between(Side(Leader), Side(Others, Clients)), 0.05, time.Second),
	run.KindNarrowLink:      NarrowLink(Everywhere, 64<<10),
	run.KindCloggedLink:     CloggedLink(Between(Side(Leader), Side(Follower))),
	run.KindLossyLink:       LossyLink(Everywhere, 0.1),
	run.KindDuplicatingLink: DuplicatingLink(Everywhere, 0.25),
	run.KindReorderingLink:  ReorderingLink(Everywhere, 0.25),
	run.KindSilentResolver:  SilentResolver(Clients),
	run.KindFailingResolver: FailingResolver(Leader, Clients),
	run.KindHeal:            Heal(),
	run.KindClockOffset:     ClockOffset(Leader, -5*time.Second),
	run.KindClockDrift:      ClockDrift(Leader, -200),
	run.KindClockJump:       ClockJump(Leader, time.Minute),
	run.KindClockFreeze:     ClockFreeze(Leader),
	run.KindClockStrobe:     ClockStrobe(Leader, time.Second, 200*time.Millisecond),
	run.KindClockReset:      ClockReset(Victims),
	run.KindCrash:           Crash(Leader, Follower),
	run.KindFailCall:        FailCall(Leader, "sync in Append"),
	run.KindFailSend:        FailSend(Leader, "send"),
	run.KindLoseAnswer:      LoseAnswer(Leader, "send to port 8848 (POST nacos) in relay@0123abcd"),
	run.KindHoldMessage:     HoldMessage(Leader, "send from port 7848", time.Second),
	run.KindStallCall:       StallCall(Leader, "write@0123abcd", time.Second),
	run.KindCrashBeforeCall: CrashBeforeCall(Leader, "rename"),
	run.KindCrashAfterCall:  CrashAfterCall(Leader, "remove"),
	run.KindTornCrash:       TornCrash(Leader),
	run.KindKill:            Kill(Any),
	run.KindTerminate:       Terminate(Node(1)),
	run.KindRestart:         Restart(Victims),
	run.KindMove:            Move(Victims),
	run.KindUpgrade:         Upgrade(Victims),
	run.KindPause:           Pause(Leader),
	run.KindSlowCPU:         SlowCPU(Leader, 0.1),
	run.KindResume:          Resume(Victims),
	run.KindPreempt:         Preempt(Leader),
	run.KindDelay:           DelayAt(Leader, "store.go:88", 12*time.Millisecond),
	run.KindPreemptOff:      PreemptOff(Victims),
	run.KindLyingDisk:       LyingDisk(Leader),
	run.KindDiskErrors:      DiskErrors(Leader, 0.01),
	run.KindFullDisk:        FullDisk(Leader, 4096),
	run.KindSlowDisk:        SlowDisk(Leader, 50*time.Millisecond),
	run.KindBitRot:          BitRot(Leader, 8),
	run.KindDiskRepair:      DiskRepair(Victims),
	run.KindAddNode:         AddNode(Node(5)),
	run.KindUnlistNode:      UnlistNode(Leader),
	run.KindRelistNode:      RelistNode(Node(1)),
	run.KindRemoveNode:      RemoveNode(Leader),
	run.KindReplaceNode:     ReplaceNode(Node(4), Node(5)),
	run.KindBlindBalancer:   BlindBalancer(Leader),
	run.KindStaleResolver:   StaleResolver(Clients),
	run.KindWipeDisk:        WipeDisk(Leader),
	run.KindBackUpDisk:      BackUpDisk(Leader),
	run.KindRestoreDisk:     RestoreDisk(Leader),
	run.KindWrongMembers:    WrongMembers(Leader),
	run.KindRightMembers:    RightMembers(Victims),
	run.KindFailpoint:       Failpoint("liveness/neverExpire", Leader),
	run.KindFailpointOff:    FailpointOff(Victims),
	run.KindTakeOffline:     TakeOffline(Client("e1"), Client("p2")),
	run.KindBringOnline:     BringOnline(Client("e1")),
	run.KindSetWeight:       SetWeight(0, Client("e1")),
	run.KindSetThreshold:    SetThreshold(0.5, Client("p1")),
	run.KindDrainNode:       DrainNode(Leader),
	run.KindUndrainNode:     UndrainNode(Victims),
}

// wordsOf is what a run says of each sample, where n2 leads and seed 1 draws.
var wordsOf = map[run.Kind]string{
	run.KindIsolate:         "isolate n2 (leader)",
	run.KindZone:            "cut off the zone n2 (leader), n1 (follower), w2",
	run.KindPartition:       "partition n2 (leader) | n1, n3, n4, n5",
	run.KindBridge:          "partition n3, n1 | n2, n4 with n5 (follower) as a bridge",
	run.KindMajorityRing:    "let each of n1, n4, n3, n2, n5 reach only its neighbours on this ring",
	run.KindCut:             "cut what n2 (leader) sends to n1 (follower), with resets, on and off every 2s",
	run.KindReset:           "reset the connections between n2 (leader) and n1, n3, n4, n5",
	run.KindSlowLink:        "slow the links between n2 (leader) and n1, n3, n4, n5 by 20ms",
	run.KindLongTail:        "delay 5 % of the packets between n2 (leader) and n1, n3, n4, n5, w1 by 1s on average",
	run.KindNarrowLink:      "narrow the links everywhere to 65536 bytes a second",
	run.KindCloggedLink:     "clog the links between n2 (leader) and n1 (follower)",
	run.KindLossyLink:       "lose 10 % of the packets everywhere",
	run.KindDuplicatingLink: "deliver 25 % of the datagrams everywhere twice",
	run.KindReorderingLink:  "reorder 25 % of the datagrams everywhere",
	run.KindSilentResolver:  "ignore the DNS queries of w1",
	run.KindFailingResolver: "answer the DNS queries of n2 (leader), w1 with SERVFAIL",
	run.KindHeal:            "heal the network",
	run.KindClockOffset:     "set the clock of n2 (leader) 5s back",
	run.KindClockDrift:      "let the clock of n2 (leader) drift by -200 ppm",
	run.KindClockJump:       "move the clock of n2 (leader) 1m0s ahead",
	run.KindClockFreeze:     "stop the clock of n2 (leader)",
	run.KindClockStrobe:     "toggle the clock of n2 (leader) between 1s ahead and true time every 200ms",
	run.KindClockReset:      "reset the clock of n2",
	run.KindCrash:           "crash n2 (leader), n1 (follower)",
	run.KindFailCall:        "fail the next sync in Append on n2 (leader)",
	run.KindFailSend:        "fail the next send on n2 (leader)",
	run.KindLoseAnswer:      "lose the answer to each send to port 8848 (POST nacos) in relay@0123abcd on n2 (leader)",
	run.KindHoldMessage:     "hold each send from port 7848 on n2 (leader) for 1s",
	run.KindStallCall:       "stall the next write@0123abcd on n2 (leader) for 1s",
	run.KindCrashBeforeCall: "crash n2 (leader) just before a rename",
	run.KindCrashAfterCall:  "crash n2 (leader) just after a remove",
	run.KindTornCrash:       "crash n2 (leader) during a write",
	run.KindKill:            "kill n3",
	run.KindTerminate:       "terminate n1",
	run.KindRestart:         "restart n2",
	run.KindMove:            "restart n2 with another address",
	run.KindUpgrade:         "restart n2 with the next build",
	run.KindPause:           "pause n2 (leader)",
	run.KindSlowCPU:         "limit n2 (leader) to 10 % of the processor",
	run.KindResume:          "resume n2",
	run.KindPreempt:         "preempt the goroutines of n2 (leader)",
	run.KindDelay:           "delay a goroutine of n2 (leader) by 12ms at store.go:88",
	run.KindPreemptOff:      "stop preempting n2",
	run.KindLyingDisk:       "let the disk of n2 (leader) lie about what is synced",
	run.KindDiskErrors:      "fail 1 % of the writes to the disk of n2 (leader)",
	run.KindFullDisk:        "fill the disk of n2 (leader) until 4096 bytes are free",
	run.KindSlowDisk:        "slow each fsync of n2 (leader) by 50ms",
	run.KindBitRot:          "flip 8 bits on the disk of n2 (leader)",
	run.KindDiskRepair:      "repair the disk of n2",
	run.KindAddNode:         "add n5 to the cluster",
	run.KindUnlistNode:      "take n2 (leader) off the member list",
	run.KindRelistNode:      "put n1 back on the member list",
	run.KindRemoveNode:      "remove n2 (leader) from the cluster",
	run.KindReplaceNode:     "replace n4 by n5",
	run.KindBlindBalancer:   "isolate n2 (leader) behind a load balancer",
	run.KindStaleResolver:   "answer the DNS queries of w1 with stale records",
	run.KindWipeDisk:        "wipe the disk of n2 (leader)",
	run.KindBackUpDisk:      "back up the disk of n2 (leader)",
	run.KindRestoreDisk:     "restore the disk of n2 (leader) from its backup",
	run.KindWrongMembers:    "switch n2 (leader) to a member list without the other nodes",
	run.KindRightMembers:    "switch n2 back to the right member list",
	run.KindFailpoint:       "switch on liveness/neverExpire in n2 (leader)",
	run.KindFailpointOff:    "switch off the injected defects in n2",
	run.KindTakeOffline:     "take e1, p2 offline",
	run.KindBringOnline:     "bring e1 back online",
	run.KindSetWeight:       "set the weight of e1 to 0",
	run.KindSetThreshold:    "set the protection threshold of the service of p1 to 0.5",
	run.KindDrainNode:       "drain n2 (leader) from the load balancer",
	run.KindUndrainNode:     "put n2 back into the load balancer",
}

// Each kind validates, is resolved and said in words, and what lasts is undone: this is what every stage and report
// relies on.
func TestEveryKind(t *testing.T) {
	t.Setenv(seeded.SaltVariable, "") // the expected texts name the nodes that one seed draws
	for _, kind := range run.Kinds() {
		t.Run(string(kind), func(t *testing.T) {
			fault, sampled := samples[kind]
			require.True(t, sampled, "add a sample")
			require.Equal(t, kind, fault.Kind)
			require.NoError(t, fault.Validate(4, 1))

			c := troupe(1, state("n2", "leader", 2))
			if kind == run.KindZone {
				c.machines([]run.Machine{
					{Name: "w2", Role: "workload", Beside: "n2"}, {Name: "w3", Role: "workload", Beside: "n3"},
				})
			}
			if kind == run.KindRelistNode {
				c.injected(Injection{Kind: run.KindUnlistNode, Machines: []string{"n1"}})
			}
			if kind.Ends() {
				injectUndoable(t, c, kind)
			}
			injection, text, err := c.resolve(7, fault)
			require.NoError(t, err)
			require.Equal(t, wordsOf[kind], text)
			require.Equal(t, fault.Parameters, injection.Parameters)
			require.NotEmpty(t, describeUnresolved(fault))

			c.injected(injection)
			if kind.Stays() && !kind.Lasts() {
				return // it stays so: TestTheCheckersGetEveryExitUnderADiskFault, TestMembersComeAndGo
			}
			if !kind.Lasts() {
				require.Empty(t, c.InForce, "nothing is left in force")
				require.Empty(t, c.OnNetwork)
				return
			}
			for _, undoing := range kind.UndoneBy() {
				remedy := Fault{Kind: undoing}
				if undoing != run.KindHeal {
					remedy.On = []Role{Victims}
				}
				undone, _, err := c.resolve(8, remedy)
				require.NoError(t, err)
				require.Equal(t, []int{7}, undone.Undone, "%s undoes it", undoing)
			}
		})
	}
}

// injectUndoable injects a fault that undoing undoes into the leader.
func injectUndoable(t *testing.T, c *roster, undoing run.Kind) {
	harm := samples[undoing.Undoes()[0]]
	harm.On = []Role{Leader}
	injection, _, err := c.resolve(1, harm)
	require.NoError(t, err)
	c.injected(injection)
}

func exitOf(node string, at time.Duration, reason string) history.Exit {
	return history.Exit{Exit: run.Exit{At: at, Machine: node}, Reason: reason}
}

const nilPointer = "exit status 2, panic: runtime error: invalid memory address or nil pointer dereference"

func TestAProgramThatIsAskedToEndMustNotCrash(t *testing.T) {
	asks := map[string]func(*roster){
		"a client removes it": func(c *roster) {
			c.recorded(model.Record{Phase: model.Invoke, Call: model.RemoveMember, Node: "n1"})
		},
	}
	for _, fault := range []Fault{Terminate(Node(1)), RemoveNode(Node(1))} {
		asks[string(fault.Kind)] = func(c *roster) {
			injection, _, err := c.resolve(1, fault)
			require.NoError(t, err)
			c.injected(injection)
		}
	}
	for name, ask := range asks {
		for reason, continues := range map[string]bool{
			"exit status 0": true, "exit status 1: removed": true, "exit status 143: last words": true,
			"signal: terminated": true, nilPointer: false, "signal: segmentation fault": false,
		} {
			c := troupe(1, state("n2", "leader", 2))
			ask(c)
			require.Equal(t, continues, c.outlasts(exitOf("n1", time.Second, reason)), "%s: %s", name, reason)
			require.Empty(t, c.Tolerable.All())
		}
	}
}

func TestAnOptionalWipeWaitsForTheNodeThatRefusedToRejoin(t *testing.T) {
	c := troupe(1)
	inject := func(number int, fault Fault) error {
		injection, _, err := c.resolve(number, fault)
		if err == nil {
			c.injected(injection)
		}
		return err
	}
	optional := func(node int) Fault {
		return Fault{Kind: run.KindWipeDisk, On: Side(Node(node)), Optional: true}
	}
	require.NoError(t, errors.Join(inject(1, optional(1)), inject(2, Restart(Victims))))
	require.NoError(t, errors.Join(inject(3, optional(2)), inject(4, Restart(Victims))), "n1 has rejoined")
	require.True(t, c.outlasts(exitOf("n2", time.Second, "exit status 1")))
	require.ErrorContains(t, inject(5, optional(3)), "n2 has not rejoined")
	require.NoError(t, inject(6, WipeDisk(Node(3))), "the plan insists on it")
}

func TestTheCheckersGetEveryExitUnderADiskFault(t *testing.T) {
	c := troupe(1, state("n2", "leader", 2))
	require.False(t, c.outlasts(exitOf("n1", time.Second, "exit status 1")), "nothing is wrong with its disk")
	for i, fault := range []Fault{DiskErrors(Node(1), 0.5), BitRot(Node(3), 1), FullDisk(Node(4), 0)} {
		injection, _, err := c.resolve(i+1, fault)
		require.NoError(t, err)
		c.injected(injection)
	}
	require.False(t, c.outlasts(exitOf("n2", time.Second, "exit status 1")), "the other disks are sound")
	exits := []history.Exit{exitOf("n1", time.Second, nilPointer), exitOf("n3", time.Second, "exit status 1")}
	require.True(t, c.outlasts(exits[0]) && c.outlasts(exits[1]))
	require.True(t, c.down("n1") && c.down("n3") && !c.down("n4"))
	require.Equal(t, history.DataLoss{DuringFault: exits}, c.Tolerable)
	kill, _, err := c.resolve(4, Kill(Node(1), Node(2)))
	require.NoError(t, err)
	require.Equal(t, []string{"n1"}, kill.Down, "the fault holds a node that has exited")
	restart, _, err := c.resolve(4, Restart(Victims))
	require.NoError(t, err)
	require.Equal(t, []string{"n1", "n3"}, restart.Machines)
	require.Empty(t, restart.Undone, "no fault of the plan ends with it")
	c.injected(restart)
	require.False(t, c.down("n1") || c.down("n3"))
	_, _, err = c.resolve(5, Restart(Victims))
	require.ErrorContains(t, err, "no node has a fault")
}

func TestARepairedDiskMayExplainAnExitForAMoment(t *testing.T) {
	for name, c := range map[string]struct {
		node, reason string
		at           time.Duration
		then         []Fault
		idle, listed bool
	}{
		"just after the repair": {node: "n1", reason: "exit status 1", at: time.Second, listed: true},
		"too late":              {node: "n1", reason: "exit status 1", at: 3 * time.Second},
		"a panic":               {node: "n1", reason: "exit status 2, panic: nil", at: time.Second, listed: true},
		"another node":          {node: "n2", reason: "exit status 1", at: time.Second},
		"no call had failed":    {node: "n1", reason: "exit status 1", at: time.Second, idle: true},
		"a new process": {
			node: "n1", reason: "exit status 1", at: time.Second, then: []Fault{Kill(Node(1)), Restart(Victims)},
		},
	} {
		r, effective := troupe(1, state("n2", "leader", 2)), []int{1}
		if c.idle {
			effective = nil
		}
		for i, fault := range append([]Fault{DiskErrors(Node(1), 0.5), DiskRepair(Victims)}, c.then...) {
			injection, _, err := r.resolve(i+1, fault)
			require.NoError(t, err)
			r.repairs(injection, effective, 3*time.Second)
			r.injected(injection)
		}
		r = r.clone(r.seeding)
		require.Equal(t, c.listed, r.outlasts(exitOf(c.node, c.at, c.reason)), name)
		require.Equal(t, c.listed, len(r.Tolerable.AfterRepair) == 1, name)
		require.Empty(t, r.Tolerable.Exits, name)
	}
}

func TestLostDataExcusesAnExitAfterTheRestart(t *testing.T) {
	c := troupe(1, state("n2", "leader", 2))
	for i, fault := range []Fault{WipeDisk(Node(1)), Restart(Victims)} {
		injection, _, err := c.resolve(i+1, fault)
		require.NoError(t, err)
		c.injected(injection)
		require.Equal(t, i == 0, c.down("n1"))
	}
	require.Empty(t, c.exits())
	require.True(t, c.outlasts(exitOf("n1", time.Minute, "exit status 1")))
	require.Equal(t, []run.Exit{{At: time.Minute, Machine: "n1"}}, c.exits())

	restart, _, err := c.resolve(3, Restart(Victims))
	require.NoError(t, err)
	c.injected(restart)
	require.Empty(t, c.exits())
	require.Equal(t, []history.Exit{{Exit: run.Exit{At: time.Minute, Machine: "n1"}, Reason: "exit status 1"}},
		c.clone(c.seeding).Tolerable.Exits, "checkers see the exit even if the node runs again, also in a fork")
}

func TestOnlyAnEmptyListLacksTheImpliedTolerances(t *testing.T) {
	s := Scenario{Tolerances: []verdict.Tolerance{}}
	s.Granted.Tolerances = []verdict.Tolerance{verdict.NoExpiry}
	require.Empty(t, withImplied(s))
	s.Tolerances = []verdict.Tolerance{verdict.NeedsMajority}
	require.Equal(t,
		[]verdict.Tolerance{verdict.NeedsMajority, verdict.ExitOnDiskFault, verdict.LatePush, verdict.NoExpiry},
		withImplied(s))
}

func TestMembersComeAndGo(t *testing.T) {
	c := newRoster([]string{"n1", "n2", "n3"}, seeding{1, "test"})
	var machines []run.Machine
	for _, name := range []string{"n1", "n2", "n3", "n4", "n5"} {
		machines = append(machines, run.Machine{Name: name, Address: name + ":8848", Role: "node"})
	}
	c.machines(machines)
	for i, fault := range []Fault{AddNode(Node(4)), RemoveNode(Node(1)), ReplaceNode(Node(2), Node(5))} {
		injection, _, err := c.resolve(i+1, fault)
		require.NoError(t, err)
		c.injected(injection)
	}
	require.Equal(t, []string{"n3", "n4", "n5"}, c.members())
	require.True(t, c.mayEnd("n1") && c.mayEnd("n2") && !c.mayEnd("n4"))
	isolated, _, err := c.resolve(4, Isolate(Node(3)))
	require.NoError(t, err)
	require.Equal(t, [][]string{{"n3"}, {"n4", "n5"}}, isolated.Sides, "non-members are on no side")
}

func TestSchedulingFaultsInFiles(t *testing.T) {
	const preempt, delay = `"kind": "preempt", "on": ["node:1"]`, `"kind": "delay", "on": ["node:1"]`
	for _, c := range []struct{ fault, words, wrong string }{
		{fault: preempt, words: "preempt the goroutines of n1"},
		{fault: preempt + `, "share": 0.05, "delay": "20ms"`, words: "of n1 at 5 % of the sites for up to 20ms"},
		{fault: preempt + `, "site": "a.go:1, raft"`, words: "of n1 at a.go:1, raft"},
		{fault: preempt + `, "site": "raft", "share": 0.5`, words: "of n1 at 50 % of the sites in raft"},
		{fault: delay + `, "site": "a.go:1", "delay": "1s"`, words: "delay a goroutine of n1 by 1s at a.go:1"},
		{fault: preempt + `, "share": 2`, wrong: "preempt: share must be above 0 and at most 1, got 2"},
		{fault: preempt + `, "delay": "-1s"`, wrong: "preempt: delay must be above 0, got -1s"},
		{fault: preempt + `, "delay": "2h"`, wrong: "preempt: delay must be at most 1h, got 2h0m0s"},
		{fault: preempt + `, "site": "a.go,"`, wrong: `preempt: invalid site ""`},
		{fault: delay + `, "delay": "1s"`, wrong: "delay: site is missing; give a file and a line"},
		{fault: delay + `, "site": "a.go:1"`, wrong: "delay: delay must be above 0, got 0s"},
		{fault: delay + `, "site": "a.go:0", "delay": "1s"`, wrong: `invalid site "a.go:0": must be a line such as`},
		{fault: delay + `, "site": "a.go,b.go", "delay": "1s"`, wrong: "site must be a single one"},
		{fault: `"kind": "pause", "on": ["any"], "site": "a.go"`, wrong: "pause cannot have a site"},
	} {
		var fault Fault
		d, err := document.Parse("", []byte("{"+c.fault+"}"))
		require.NoError(t, err)
		err = d.Decode(&fault)
		require.NoError(t, err, c.fault)
		if err = fault.Validate(3, 0); c.wrong != "" {
			require.ErrorContains(t, err, c.wrong)
			continue
		}
		require.NoError(t, err, c.fault)
		_, words, err := troupe(1).resolve(1, fault)
		require.NoError(t, err)
		require.Contains(t, words, c.words)
	}
}
