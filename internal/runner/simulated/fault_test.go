package simulated_test

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// faultCase is a fault to inject and its expected evidence, with # for numbers.
type faultCase struct {
	fault    scenarios.Fault
	evidence string
}

// faultCases has a case for each kind of fault.
var faultCases = []faultCase{
	{scenarios.Isolate(three), "# packets dropped"},
	{scenarios.BlindBalancer(three), "# packets dropped"},
	{scenarios.Zone(two), "# packets dropped"},
	{scenarios.Partition(scenarios.Side(one), scenarios.Side(two, scenarios.Clients)), "# packets dropped"},
	{scenarios.Bridge(two), "# packets dropped"},
	{scenarios.MajorityRing(), "# packets dropped"},
	{scenarios.Cut(scenarios.Clients, one), "# packets dropped"},
	{scenarios.Rejecting(scenarios.Isolate(one)), "# packets answered with a reset"},
	{scenarios.OnPort(scenarios.Rejecting(scenarios.Isolate(one)), run.RaftPort), "# packets answered with a reset"},
	{scenarios.Flapping(scenarios.Isolate(two), 400*time.Millisecond), "# packets dropped"},
	{scenarios.ResetConnections(scenarios.Side(one), scenarios.Side(scenarios.Others)), "# sockets reset"},
	{scenarios.SlowLink(one, two, 50*time.Millisecond), "# packets sent over slow links"},
	{scenarios.LongTail(scenarios.Everywhere, 0.2, 100*time.Millisecond), "# packets delayed"},
	{scenarios.NarrowLink(scenarios.Everywhere, 10_000), "# packets queued"},
	{scenarios.CloggedLink(scenarios.Between(scenarios.Side(one), scenarios.Side(scenarios.Others))),
		"# packets held back"},
	{scenarios.LossyLink(scenarios.Everywhere, 0.2), "# packets lost"},
	{scenarios.DuplicatingLink(scenarios.Everywhere, 1), "# datagrams delivered twice"},
	{scenarios.ReorderingLink(scenarios.Everywhere, 1), "# datagrams reordered"},
	{scenarios.SilentResolver(scenarios.Clients), "# DNS queries failed or went unanswered"},
	{scenarios.FailingResolver(scenarios.Clients), "# DNS queries failed or went unanswered"},
	{scenarios.ClockOffset(one, 3*time.Second), "the clock of n1 was off by 3s"},
	{scenarios.ClockJump(two, -2*time.Second), "the clock of n2 was off by -2s"},
	{scenarios.ClockDrift(three, 100_000), "the clock of n3 was off by 100ms"},
	{scenarios.ClockFreeze(one), "the clock of n1 was off by -1s"},
	{scenarios.ClockStrobe(one, 3*time.Second, 600*time.Millisecond), "# clocks jumped back and forth"},
	{scenarios.TornCrash(scenarios.Any), "# bytes were being written"},
	{scenarios.LyingDisk(one), "# syncs did nothing"},
	{scenarios.DiskErrors(two, 0.2), "# calls failed"},
	{scenarios.FullDisk(three, 100), "# writes failed for lack of space"},
	{scenarios.SlowDisk(one, 30*time.Millisecond), "# syncs were slow"},
	{scenarios.BitRot(two, 5), "# bits flipped"},
	{scenarios.WipeDisk(two), "# files deleted"},
	{scenarios.BackUpDisk(two), "# files copied"},
	{scenarios.WrongMembers(two), "# nodes got the list"},
	{scenarios.Failpoint("liveness/neverExpire", one, two), "# of # nodes enabled the defect"},
	{scenarios.AddNode(scenarios.Node(5)), "# nodes in the new member list"},
	{scenarios.UnlistNode(two), "# nodes in the new member list"},
	{scenarios.RemoveNode(two), "# nodes in the new member list"},
	{scenarios.ReplaceNode(three, scenarios.Node(5)), "# nodes in the new member list"},
	{scenarios.SlowCPU(two, 0.01), "# of # programs were running"},
	{scenarios.Fault{
		Kind: run.KindPreempt, On: []scenarios.Role{one},
		Parameters: scenarios.Parameters{Share: 1, Delay: time.Microsecond},
	}, "goroutines were delayed # times, for up to # µs"},
	{scenarios.Pause(one), "# of # programs were running"},
	{scenarios.Kill(two), "# of # programs were running"},
	{scenarios.Terminate(three), "# of # programs were running"},
	{scenarios.Crash(three), "# of # programs were running"},
}

const one, two, three = scenarios.Role("node:1"), scenarios.Role("node:2"), scenarios.Role("node:3")

// lookUpAgain makes clients resolve the nodes again, by resetting their connections.
var lookUpAgain = scenarios.At(3100*time.Millisecond,
	scenarios.ResetConnections(scenarios.Side(scenarios.Clients), scenarios.Side(scenarios.Others)))

// No kind is forgotten.
func TestEveryKindIsInjected(t *testing.T) {
	for _, kind := range run.Kinds() {
		covered := slices.ContainsFunc(faultCases, func(c faultCase) bool { return c.fault.Kind == kind })
		covered = covered || kind == run.KindDelay                                        // in TestDelaysAreRecorded
		covered = covered || kind == run.KindRestoreDisk || kind == run.KindStaleResolver // in TestOldStateComesBack
		covered = covered || slices.Contains(kind.Fault().Required, run.ParameterCall)    // in TestFaultsAtCalls
		covered = covered || kind == run.KindRelistNode                                   // in the catalog
		covered = covered || kind.IsOperation()                                           // in operations_test.go
		require.True(t, covered || kind.Ends(), "%s is never injected", kind)
	}
}

func TestKillingAPausedProgramHasAnEffect(t *testing.T) {
	t.Parallel()
	scenario := short(scenarios.At(3*time.Second, scenarios.Pause(one)),
		scenarios.At(4*time.Second, scenarios.Kill(one)))
	scenario.Lasts = 5 * time.Second
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	injected, err := folder.ReadPlan()
	require.NoError(t, err)
	require.True(t, injected.Injections[1].HadEffect, injected.Injections[1].Evidence)
}

// Each fault is injected for a second and undone. It must have an effect meanwhile, and none afterwards.
func TestEveryFaultHasAnEffect(t *testing.T) {
	slow.Test(t, "it makes a run for each kind of fault")
	numbers := regexp.MustCompile(`\b\d+\b`)
	for _, c := range faultCases {
		t.Run(string(c.fault.Kind), func(t *testing.T) {
			t.Parallel()
			plan := scenarios.Plan{scenarios.At(3*time.Second, c.fault)}
			if c.fault.Kind == run.KindSilentResolver || c.fault.Kind == run.KindFailingResolver {
				plan = append(plan, lookUpAgain)
			}
			if undone := c.fault.Kind.UndoneBy(); len(undone) > 0 {
				remedy := scenarios.Fault{Kind: undone[0]}
				if undone[0] != run.KindHeal {
					remedy.On = []scenarios.Role{scenarios.Victims}
				}
				plan = append(plan, scenarios.At(4*time.Second, remedy))
			}
			scenario := short(plan...)
			scenario.Load.Subscribers = 2 // they receive datagrams
			scenario.Cluster, scenario.Lasts = scenarios.Nodes(4).WithSpares(1), 5*time.Second
			folder, err := drive(t.Context(), t, scenario)
			require.NoError(t, err)
			injected, err := folder.ReadPlan()
			require.NoError(t, err)
			require.Len(t, injected.Injections, len(plan))
			for _, injection := range injected.Injections {
				require.Empty(t, injection.Skipped, injection.Text)
				require.True(t, injection.HadEffect, "%s: %s", injection.Text, injection.Evidence)
			}
			evidence := injected.Injections[0].Evidence
			if strings.Contains(c.evidence, "#") {
				evidence = numbers.ReplaceAllString(evidence, "#")
			}
			require.Equal(t, c.evidence, evidence)
			// A goroutine that was delayed before the remedy still sleeps for its whole delay.
			ends := 4 * time.Second
			delays, err := folder.Delays()
			require.NoError(t, err)
			for _, delay := range delays {
				require.LessOrEqual(t, delay.T, 4*time.Second)
				ends = max(ends, delay.T+delay.For)
			}
			if c.fault.Kind == run.KindSlowCPU { // a computation that has begun stays slow; the node's are short
				ends += time.Duration(float64(time.Millisecond) / c.fault.Share)
			}
			for _, step := range injected.Injections {
				if step.Skipped == "" && step.Harms() {
					require.LessOrEqual(t, cmp.Or(step.Until, scenario.Lasts), ends, "nothing is in force at the end")
				}
			}

			clocks, err := folder.ReadClocks()
			require.NoError(t, err)
			for _, sample := range clocks {
				if sample.T < 3*time.Second || sample.T > 4*time.Second {
					require.Zero(t, sample.Offset, "%+v", sample)
				}
			}
		})
	}
}

func TestFaultsAtCalls(t *testing.T) {
	rot := func(files string) scenarios.Fault {
		fault := scenarios.BitRot(three, 1)
		fault.Files = files
		return fault
	}
	steps := []faultCase{
		{scenarios.StallCall(one, "write", time.Millisecond), `^hit the write in wal\.`},
		{scenarios.FailSend(one, "send"), `^hit the send (to|from) port \d+.* in `},
		{scenarios.HoldMessage(scenarios.All, "send to port 7848", time.Millisecond), `^[1-9]\d* messages held`},
		{scenarios.LoseAnswer(scenarios.Clients, "send to port 8848 (GET)"), `^[1-9]\d* answers lost`},
		{scenarios.CrashAfterCall(two, "sync"), "^hit the sync in "},
		{scenarios.Fault{Kind: run.KindKill, On: scenarios.Side(two), Optional: true}, "^no target is running$"},
		{scenarios.FailCall(two, "write"), "^there was no write$"},
		{scenarios.DiskRepair(two), "^ended"},
		{scenarios.Restart(two), "^ended"},
		{scenarios.CrashBeforeCall(three, "sync in nowhere"), "^there was no sync in nowhere$"},
		{rot("nowhere"), "^0 bits"},
		{rot("log/"), "^1 bits"},
	}
	scenario := short()
	for i, step := range steps {
		scenario.Plan = append(scenario.Plan, scenarios.At(4*time.Second+time.Duration(i)*time.Second/10, step.fault))
	}
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err, "the repair has cancelled the error, so n2 keeps running")
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	for i, step := range steps {
		require.Regexp(t, step.evidence, plan.Injections[i].Evidence+plan.Injections[i].Skipped)
	}
}

// These faults need an earlier step to have an effect.
func TestOldStateComesBack(t *testing.T) {
	at := func(tenths int, fault scenarios.Fault) scenarios.Step {
		return scenarios.At(time.Duration(tenths)*100*time.Millisecond, fault)
	}
	scenario := short(
		at(30, scenarios.BackUpDisk(one)), at(30, scenarios.StaleResolver(scenarios.Clients)),
		at(40, scenarios.RestoreDisk(two)), at(40, scenarios.RestoreDisk(one)), at(42, scenarios.Move(one)),
		at(50, scenarios.WipeDisk(three)), at(50, scenarios.Crash(three)), at(51, scenarios.WipeDisk(three)))
	scenario.Lasts = 7 * time.Second
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Regexp(t, `^[1-9]\d* DNS queries got a stale answer`, plan.Injections[1].Evidence)
	require.Equal(t, "no earlier back-up-disk names the machine n2", plan.Injections[2].Skipped)
	require.Regexp(t, `^[1-9]\d* files changed`, plan.Injections[3].Evidence)
	require.True(t, plan.Injections[5].HadEffect)
	require.Equal(t, "0 files deleted", plan.Injections[7].Evidence, "a loss of power brings nothing back")
}

// While a zone is cut off, its clients reach its nodes and no others, and all others reach all nodes but those.
func TestAZoneIsCutOffWithItsClients(t *testing.T) {
	scenario := short(scenarios.At(3*time.Second, scenarios.Zone(one)), scenarios.At(7*time.Second, scenarios.Heal()))
	scenario.Lasts = 9 * time.Second
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	written, err := folder.ReadRun()
	require.NoError(t, err)
	beside := map[string]string{} // the node that a client lives beside
	for _, m := range written.Machines {
		for _, client := range written.Clients[m.Name] {
			beside[client] = m.Beside
		}
	}
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	answered := map[string]int{}
	for _, o := range history.Operations() {
		require.NotEmpty(t, beside[o.Invoked.Client], "%s", o.Invoked.Client)
		if o.Completed.Phase != model.OK || o.Invoked.T < 3100*time.Millisecond || o.Completed.T > 7*time.Second {
			continue
		}
		within := beside[o.Invoked.Client] == "n1"
		require.Equal(t, within, o.Completed.Node == "n1", "%+v", o)
		answered[beside[o.Invoked.Client]]++
	}
	require.Len(t, answered, 3, "in each zone somebody was answered")
}

// TestNodesMoveToAddressesThatNobodyHas moves a node, removes it, and moves another: the first keeps its address,
// although it is no longer a member.
func TestNodesMoveToAddressesThatNobodyHas(t *testing.T) {
	at := func(tenths int, fault scenarios.Fault) scenarios.Step {
		return scenarios.At(time.Duration(tenths)*100*time.Millisecond, fault)
	}
	folder, err := drive(t.Context(), t, short(
		at(30, scenarios.Kill(two)), at(32, scenarios.Move(two)), at(40, scenarios.RemoveNode(two)),
		at(50, scenarios.Kill(three)), at(52, scenarios.Restart(three)), at(60, scenarios.Kill(three)),
		at(62, scenarios.Move(three)),
		// A full disk has room for what is put there from outside.
		at(70, scenarios.FullDisk(one, 0)), at(72, scenarios.Failpoint("liveness/neverExpire", one)),
		at(80, scenarios.DiskRepair(one)),
	))
	require.NoError(t, err)
	var moved []string
	starts, err := folder.NodeEvents()
	require.NoError(t, err)
	for _, e := range starts {
		if e.Name == run.EventNodeStart && e.T > 3*time.Second {
			moved = append(moved, e.Machine+" "+e.Text("node"))
		}
	}
	require.Equal(t, []string{"n2 10.0.200.4:8848", "n3 10.0.0.3:8848", "n3 10.0.200.5:8848"}, moved)
}

func TestAPausedNodeGetsItsSignalsWhenItResumes(t *testing.T) {
	const paused, meanwhile, resumed = 3 * time.Second, 4 * time.Second, 5 * time.Second
	folder, err := drive(t.Context(), t, short(
		scenarios.At(paused, scenarios.Pause(two, three)),
		scenarios.At(meanwhile, scenarios.Failpoint("liveness/neverExpire", two)),
		scenarios.At(meanwhile, scenarios.RemoveNode(three)),
		scenarios.At(resumed, scenarios.Resume(two, three)),
	))
	require.NoError(t, err)
	events, err := folder.NodeEvents()
	require.NoError(t, err)
	var seen []string
	for _, e := range events {
		if e.Name == run.EventFailpointEnabled || e.Name == run.EventNodeStop {
			require.GreaterOrEqual(t, e.T, resumed)
			seen = append(seen, e.Machine+" "+e.Name)
		}
	}
	require.ElementsMatch(t, []string{"n2 " + run.EventFailpointEnabled, "n3 " + run.EventNodeStop}, seen)
}

func TestAFaultLastsUntilItsDelaysAreOver(t *testing.T) {
	slow.Test(t, "it makes several runs")
	const undone = 5 * time.Second
	heal, repair := scenarios.Heal(), scenarios.DiskRepair(scenarios.All)
	for name, c := range map[string]struct {
		fault, remedy scenarios.Fault
		outlasts      bool
	}{
		"a narrow link":    {scenarios.NarrowLink(nil, 50), heal, true},
		"a very slow link": {scenarios.SlowLink(one, two, 20*time.Second), heal, true},
		"a long tail":      {scenarios.LongTail(nil, 0.5, 20*time.Second), heal, true},
		"a very slow disk": {scenarios.SlowDisk(scenarios.All, 20*time.Second), repair, true},
		"a slow link":      {scenarios.SlowLink(one, two, 2*time.Second), heal, false},
		"a slow disk":      {scenarios.SlowDisk(scenarios.All, 2*time.Second), repair, false},
	} {
		t.Run(name, func(t *testing.T) {
			folder, err := drive(t.Context(), t,
				short(scenarios.At(3*time.Second, c.fault), scenarios.At(undone, c.remedy)))
			require.NoError(t, err)
			plan, err := folder.ReadPlan()
			require.NoError(t, err)
			require.True(t, plan.Injections[0].HadEffect)
			require.Equal(t, c.outlasts, plan.Injections[0].Until > undone, "until %s", plan.Injections[0].Until)
		})
	}
}

func TestABootKillsAProgramThatHasNotShutDown(t *testing.T) {
	scenario := short(
		scenarios.At(3*time.Second, scenarios.Terminate(one)), scenarios.At(3*time.Second, scenarios.Restart(one)))
	scenario.Plan = slices.Insert(scenario.Plan, 0, scenarios.At(2*time.Second, scenarios.SlowCPU(one, 0.001)))
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	ran, err := folder.ReadRun()
	require.NoError(t, err)
	require.Equal(t, run.Completed, ran.Ending().Kind)
}
