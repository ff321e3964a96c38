package scenarios_test

import (
	"context"
	"fmt"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// guests are built once for all tests.
var guests = sync.OnceValues(func() (*simulated.Programs, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	return simulated.BuildPrograms(context.Background(), root)
})

// runOnce executes one run on the simulated stage.
func runOnce(t *testing.T, scenario scenarios.Scenario, seed uint64, level trace.Level) (run.Run, run.Folder) {
	t.Helper()
	programs, err := guests()
	require.NoError(t, err)
	folder := run.Folder(filepath.Join(t.TempDir(), "run"))
	stage := simulated.New(programs, simulated.Options{Trace: level})
	defer func() { require.NoError(t, stage.Close()) }()
	result, err := execution.Drive(t.Context(), stage, resolved(t, scenario, seed), folder)
	require.NoErrorf(t, err, "%s with seed %d", scenario.Name, seed)
	return result, folder
}

// knownVerdicts holds the verdicts of finished runs by runKey, so that tests share runs.
var knownVerdicts sync.Map

// running holds a mutex for each runKey, so that parallel tests do not make the same run.
var running sync.Map

func runKey(t *testing.T, scenario scenarios.Scenario, seed uint64) string {
	text, err := scenario.JSON()
	require.NoError(t, err)
	return fmt.Sprint(seed, " ", string(text))
}

// judged returns the verdicts of a run by property. It executes the run unless an earlier test has.
func judged(t *testing.T, scenario scenarios.Scenario, seed uint64) map[verdict.Property]verdict.Verdict {
	t.Helper()
	lock, _ := running.LoadOrStore(runKey(t, scenario, seed), new(sync.Mutex))
	lock.(*sync.Mutex).Lock()
	defer lock.(*sync.Mutex).Unlock()
	if verdicts, ok := knownVerdicts.Load(runKey(t, scenario, seed)); ok {
		return verdicts.(map[verdict.Property]verdict.Verdict)
	}
	_, folder := runOnce(t, scenario, seed, trace.None)
	return verdictsOn(t, scenario, seed, folder)
}

// verdictsOn judges a finished run, and requires that every fault was injected.
func verdictsOn(
	t *testing.T, scenario scenarios.Scenario, seed uint64, folder run.Folder,
) map[verdict.Property]verdict.Verdict {
	t.Helper()
	verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
	require.NoError(t, err)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Len(t, plan.Injections, len(resolved(t, scenario, seed).Scenario().Plan))
	for _, injection := range plan.Injections {
		// A defect can leave a cluster without the leader that a later step aims at.
		lacksTarget := injection.SkipCause == run.SkipNoTarget && len(scenario.Cluster.Defects()) > 0
		require.Truef(t, injection.Skipped == "" || injection.Ends() || lacksTarget,
			"%s: simulated machines support every fault", injection.Text)
	}
	events, err := folder.NodeEvents()
	require.NoError(t, err)
	requireMembersAsAsked(t, scenario, plan, events)
	byProperty := map[verdict.Property]verdict.Verdict{}
	for _, verdict := range verdicts {
		byProperty[verdict.Property] = verdict
	}
	knownVerdicts.Store(runKey(t, scenario, seed), byProperty)
	return byProperty
}

// searchBudget is the number of seeds that a search may try. The rarest event that a test searches for occurs with one
// seed in six, so a search misses it once in 50,000 times.
const searchBudget = 60

// firstSeed returns the first seed for which shows is true. It fails the test if the budget runs out.
func firstSeed(t *testing.T, shows func(seed uint64) bool) uint64 {
	t.Helper()
	for seed := uint64(1); seed <= searchBudget; seed++ {
		if shows(seed) {
			t.Logf("it shows with seed %d", seed)
			return seed
		}
	}
	t.Fatalf("it shows with none of %d seeds", searchBudget)
	return 0
}
