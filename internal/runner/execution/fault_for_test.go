package execution

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/model/testing/slow"
	. "muster/scenarios"
)

// played runs a scenario without machines, and returns the stage and the records of its steps.
func played(t *testing.T, s Scenario, seed uint64, script ...scripted) (*fakeStage, []run.Injection) {
	t.Helper()
	stage, folder := &fakeStage{name: StageSimulated, script: script}, run.Folder(t.TempDir())
	_, err := Drive(t.Context(), stage, resolved(t, s, seed), folder)
	require.NoError(t, err)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	return stage, plan.Injections
}

func TestForFollowsTheVictimsAndNotTheirRole(t *testing.T) {
	s := filled(t, planOf("10s kill, on: [leader], for: 30s", "20s kill, on: [leader], for: 5s"))
	_, steps := played(t, s, 1, leads(time.Second, "n2", 1), leads(12*time.Second, "n3", 2))
	var texts []string
	for _, step := range steps {
		texts = append(texts, fmt.Sprint(step.At, " ", step.Text))
	}
	assert.Equal(t, []string{
		"10s kill n2 (leader)", "20s kill n3 (leader)", "25s restart n3 (only kill-2)", "40s restart n2",
	}, texts)
}

func TestForCountsFromTheMomentOfTheFault(t *testing.T) {
	s := filled(t, "plan: [{at: 10s, within: 5s, for: 2s, kind: kill, on: n1}]")
	starts := map[time.Duration]bool{}
	for seed := range uint64(8) {
		_, steps := played(t, s, seed)
		assert.Equal(t, 2*time.Second, steps[0].Until-steps[0].At)
		starts[steps[0].At] = true
	}
	assert.Greater(t, len(starts), 1)

	s = filled(t, "plan: [{at: 10s, within: 5s, after_write: true, for: 2s, kind: kill, on: n1}]")
	written := scripted{11 * time.Second, func(s *fakeStage) { s.recorder.roster.WrittenAt = s.now }}
	_, steps := played(t, s, 1, written)
	assert.Equal(t, []time.Duration{11 * time.Second, 13 * time.Second}, []time.Duration{steps[0].At, steps[0].Until})
}

// If a file allows it, the waits for slow restarts make the later faults late, and the last ones later than the
// end of the run.
func TestALateFaultKeepsItsLength(t *testing.T) {
	var rolling []string
	for i := range 9 {
		rolling = append(rolling, fmt.Sprintf("%ds terminate, on: [n%d], for: 5s", 10+10*i, 1+i%3))
	}
	const first = "10s kill, on: [n1], for: 5s"
	for _, plan := range []string{
		planOf(rolling...) + "lasts: 100s",
		planOf(first, "17s isolate, on: [n3], for: 20s", "30s pause, on: [n2], for: 10s"),
		"plan: [{at: 10s, for: 5s, kind: kill, on: n1}, {at: 17s, within: 4s, for: 6s, kind: pause, on: n2}]",
		"plan: [{at: 10s, for: 5s, kind: kill, on: n1}, " +
			"{at: 17s, within: 4s, after_write: true, for: 6s, kind: pause, on: n2}]",
	} {
		s := filled(t, strings.ReplaceAll(plan, "{at:", "{postpones: true, at:"))
		s.Cluster.AsNacos = true
		written := scripted{26 * time.Second, func(s *fakeStage) { s.recorder.roster.WrittenAt = s.now }}
		_, steps := played(t, s, 1, written)
		require.Len(t, steps, len(s.Plan), plan)
		for i, fault := range slices.DeleteFunc(slices.Clone(steps), run.Injection.Ends) {
			endsFault := func(s run.Injection) bool { return s.Ends() && s.At == fault.Until }
			undo := steps[slices.IndexFunc(steps, endsFault)]
			assert.Equal(t, s.WrittenPlan()[i].Fault.For, cmp.Or(undo.Began, undo.At)-fault.At, "%d of %s", i+1, plan)
		}
		assert.GreaterOrEqual(t, steps[2].At, 25*time.Second, "n1 must serve first")
	}
}

// In any plan, each fault lasts exactly as long as it says, and a node is down exactly while some fault stops it.
func TestForUndoesOnlyItsFault(t *testing.T) {
	slow.Test(t, "it reads a hundred plans")
	kinds := []string{
		"isolate", "kill", "crash", "pause", "slow-cpu, share: 0.5", "clock-freeze", "clock-jump, offset: 1s",
		"full-disk", "slow-disk, delay: 1ms", "failpoint, failpoint: a/b, term: x", "silent-resolver", "preempt",
	}
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 1))
		var written []string
		var lengths []time.Duration
		for at := 10; len(written) < 8; at += random.IntN(4) {
			length := time.Duration(random.IntN(12)) * time.Second
			step := fmt.Sprintf("%ds %s, on: [n%d]", at, kinds[random.IntN(len(kinds))], 1+random.IntN(3))
			if length > 0 {
				step += fmt.Sprint(", for: ", length)
			}
			written, lengths = append(written, step), append(lengths, length)
		}
		text := planOf(written...) + "lasts: 50s"
		stage, steps := played(t, filled(t, text), seed)
		faults := slices.DeleteFunc(slices.Clone(steps), run.Injection.Ends)
		require.Len(t, faults, len(written), text)
		for i, fault := range faults {
			require.Empty(t, fault.Skipped, text)
			require.Equal(t, lengths[i], max(fault.Until-fault.At, 0), "step %d of\n%s", i+1, text)
		}
		// holds counts the faults that stop or pause a node. Its boot may come just before the end of the last one.
		holds, isDown := map[string]int{}, map[string]bool{}
		for i, injection := range stage.injections {
			for _, number := range injection.Undone {
				if fault := steps[number-1]; fault.Kind.Stops() {
					holds[fault.Machines[0]]--
				}
			}
			for _, node := range injection.Machines {
				if injection.Kind.Stops() {
					holds[node]++
				}
				if injection.Kind.Has(run.Boots) {
					require.True(t, isDown[node], text)
				}
				isDown[node] = injection.Kind.NeedsBoot() || isDown[node] && !injection.Kind.Has(run.Boots)
				if injection.Kind.Has(run.Boots) && injection.Number != ownStep {
					require.Zero(t, holds[node], text)
				} else if injection.Kind.Has(run.Boots) {
					require.Equal(t, 1, holds[node], text)
					require.Equal(t, run.KindResume, stage.injections[i+1].Kind, text)
				}
			}
			for node, down := range isDown {
				require.False(t, down && holds[node] == 0, text)
			}
		}
	}
}

func TestFollowers(t *testing.T) {
	const five = "cluster: {nodes: 5}\n"
	for _, c := range []struct{ plan, want string }{
		{planOf("15s partition, sides: [[leader], [followers]]"), "n2 (leader) | n1, n3, n4, n5"},
		{planOf("15s partition, sides: [[others], [followers]]"), "n2 | n1, n3, n4, n5"},
		{planOf("15s partition, sides: [[followers], [leader, n1]]"), "n3, n4, n5 | n2 (leader), n1"},
		{planOf("12s kill, on: [n1]", "15s kill, on: [followers]"), "kill n1, n3, n4, n5"},
		{planOf("15s kill, on: [all]", "20s restart, on: [followers]"), "restart n1, n3, n4, n5"},
	} {
		_, steps := played(t, filled(t, five+c.plan), 1, leads(time.Second, "n2", 1))
		assert.True(t, strings.HasSuffix(steps[len(steps)-1].Text, c.want), "%s: %v", c.plan, steps)
	}
	// The default expectations know how many they are.
	for followers, same := range map[string]string{
		"kill, on: [followers]":                     "kill, on: [n2, n3, n4, n5]",
		"partition, sides: [[leader], [followers]]": "partition, sides: [[leader], [others]]",
	} {
		assert.Equal(t, filled(t, five+planOf("15s "+same)).Expect, filled(t, five+planOf("15s "+followers)).Expect)
	}
}

func TestDeathsFollowPostponedSteps(t *testing.T) {
	s := filled(t, "objectives: {dead_listed: 1m}\n"+
		"plan: [{at: 30s, for: 5s, gap: 5s, kind: kill, on: all, postpones: true}]")
	s.Cluster.AsNacos = true
	_, steps := played(t, s, 1)
	for i, stop := range slices.DeleteFunc(steps, run.Injection.Ends) {
		assert.Equal(t, stop.At+time.Second, resolved(t, s, 1).Scenario().Load.Silences[i].From)
	}
}

func TestStepsWaitForSlowRestartsOnlyIfTheFileAllowsIt(t *testing.T) {
	for allows, want := range map[string][]time.Duration{"false": {30, 33, 36}, "true": {30, 43, 56}} {
		s := filled(t, "plan: [{at: 30s, for: 2s, gap: 1s, kind: kill, on: all, postpones: "+allows+"}]")
		s.Cluster.AsNacos = true
		_, steps := played(t, s, 1)
		for i, stop := range slices.DeleteFunc(steps, run.Injection.Ends) {
			assert.Equal(t, want[i]*time.Second, stop.At, allows)
			assert.Equal(t, stop.At-time.Duration(30+3*i)*time.Second, stop.Late, allows)
		}
	}
}
