package find

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/findings"
	"muster/internal/runner/runnertest"
	"muster/model/run"
	"muster/scenarios"
)

func TestPanicsAreGroupedByCause(t *testing.T) {
	hunt, err := findings.Find("raft")
	require.NoError(t, err)
	var attempts []attempt
	jobs := runnertest.Jobs(t.TempDir(), 3)
	for i, text := range []string{"index 7 of 0xc0fe is lost", "log not found", "index 12 of 0xab is lost"} {
		on := runnertest.System(func() *runnertest.Stage { return &runnertest.Stage{Exit: "panic: " + text} })
		attempts = append(attempts, attemptOf(runner.Runner{System: on}.One(t.Context(), jobs[i]), hunt))
	}
	groups := groupFailures(attempts)
	require.Len(t, groups, 2)
	require.Equal(t, "1 3", seedsOf(groups[0].runs, 3))
}

// A run of the fixed build counts only if it was exercised, in the summary, the table and the exit code.
func TestControlCountsOnlyExercisedRuns(t *testing.T) {
	bug, err := findings.Find("raft#612")
	require.NoError(t, err)
	outcomes := map[rune][2]verdict.Outcome{ // of the property, and of Exercised
		'p': {verdict.Holds, verdict.Holds}, 'n': {verdict.Holds, verdict.Undecided},
		'f': {verdict.Violated, verdict.Undecided}, 'u': {verdict.Undecided, verdict.Undecided},
	}
	for _, test := range []struct {
		runs       string // the last one showed the bug
		code       int
		says, cell string
	}{
		{"pp", exit.OK, "the same seeds lose nothing", "0 of 2"},
		{"np", exit.OK, "1 of the same 2 seeds passed and lost nothing; 1 not", "0 of 1; 1 more not exercised"},
		{"pn", exit.Failed, "was not exercised: why", "0 of 1; 1 more not exercised"},
		{"up", exit.Failed, "is undecided", "0 of 1; 1 more undecided"},
		{"ufp", exit.Unexpected, "also fails with seed 1", "1 of 2; 1 more undecided"},
	} {
		m := measurement{seeds: []int{len(test.runs)}, costs: []time.Duration{time.Second}}
		for seed, kind := range test.runs {
			result := runner.Result{Job: scenarios.Job{Seed: uint64(seed)}, Verdicts: []verdict.Verdict{
				{Property: bug.Property, Outcome: outcomes[kind][0]},
				{Property: verdict.Exercised, Outcome: outcomes[kind][1], Reason: "why"},
			}}
			m.control = append(m.control, attemptOf(result, bug))
		}
		code, says := exit.OK, describeControl(m.control)
		if err := checkControl(bug.Fixed.String(), m.control, uint64(len(test.runs)-1)); err != nil {
			code, says = exit.Code(err), err.Error()
		}
		require.Equal(t, test.code, code, test.runs)
		require.Contains(t, says, test.says, test.runs)
		require.Contains(t, m.row(bug), "| "+test.cell+" |", test.runs)
		require.Contains(t, effortOf(m.control), fmt.Sprintf("%d passed, %d not exercised",
			strings.Count(test.runs, "p"), strings.Count(test.runs, "n")))
	}
}

// A bug whose scenario preempts goroutines must pass without that, and with its other faults.
func TestControlWithoutPreemption(t *testing.T) {
	var output strings.Builder
	f, err := Finder{Seed: 7, Jobs: 1, Out: t.TempDir(), Stdout: &output}.Select("etcd#13766")
	require.NoError(t, err)
	require.True(t, f.preempts())
	preempted := f.job(7)

	exits := runnertest.System(func() *runnertest.Stage { return &runnertest.Stage{Exit: "panic: unrelated"} })
	attempts, err := f.controlUnpreempted(t.Context(), exits, 2)
	require.NoError(t, err)
	job := attempts[0].Job
	require.ElementsMatch(t, []run.Kind{run.KindKill, run.KindRestart}, job.Scenario.Plan.Kinds())
	require.Equal(t, verdict.Holds, job.Scenario.Expect[verdict.Alike])
	require.NotEqual(t, preempted.Folder, job.Folder)
	require.Equal(t, preempted, f.job(7), "the control must not change the scenario")
	row := measurement{seeds: []int{2}, costs: []time.Duration{0}, unpreempted: attempts}.row(f.finding())
	require.Contains(t, row, "(without preemption: 2 of 2) |")

	err = f.confirmSwitch(t.Context(), exits, 1)
	require.Equal(t, exit.Unexpected, exit.Code(err))
	require.ErrorContains(t, err, "etcd v3.5.2 without preemption also fails with seed 7")

	f, err = Finder{}.Select("etcd#14370")
	require.NoError(t, err)
	require.False(t, f.preempts())
}

func TestAStoredRunOfAnUnknownFindingIsRefusedAsSuch(t *testing.T) {
	for want, options := range map[string]map[string]string{
		"is a run of nats#1, which this build of muster does not know": {run.OptionServerVersion: "v2.0.0"},
		"is a run of the scenario nats#1, not of muster find":          nil,
	} {
		folder := run.Folder(t.TempDir())
		stored := run.Run{Format: run.Format, Scenario: "nats#1", Options: options}
		require.NoError(t, folder.WriteJSON(run.RunFile, stored))
		_, err := Finder{}.Select(string(folder))
		require.ErrorContains(t, err, want)
	}
}
