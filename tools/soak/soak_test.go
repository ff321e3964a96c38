package main

import (
	"errors"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/knownfile"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/explore"
	"muster/model/run"
	"muster/model/testing/slow"
)

func TestUndamagedNodeViolatesNothing(t *testing.T) {
	slow.Test(t, "it simulates generated scenarios")
	count := slow.Size(4, 30)
	s := soak{seed: 1, first: 1, scenarios: count, jobs: runtime.GOMAXPROCS(0), out: t.TempDir(), log: t.Output()}
	node, err := open.New(t.Context(), source.Spec{}, s.log)
	require.NoError(t, err)
	generated, err := s.generated(t.Context(), node)
	require.NoError(t, err)
	require.Equal(t, s.scenarios, generated.total())
	require.Zero(t, generated.failed(), "make soak SEED=%d SCENARIOS=%d RUNS=0 keeps these runs", s.seed, s.scenarios)
}

// Each file once accused the undamaged node, through a bug of the node or a mistake of the checkers.
func TestFormerAlarmsViolateNothing(t *testing.T) {
	slow.Test(t, "it simulates long scenarios")
	files, err := filepath.Glob("testdata/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	// The faults or the load of these files leave nothing to judge for some properties.
	undecided := map[string][]verdict.Property{
		"rare-heartbeats.yaml": {verdict.Kept}, "accounts-in-minority.yaml": {verdict.Kept},
		"stale-copy-tips-the-threshold.yaml": {verdict.Spread},

		"grpc-set-up.yaml":            {verdict.NoLoss, verdict.Available},
		"polls-in-warm-up.yaml":       {verdict.Exercised},
		"forbidden-subscription.yaml": {verdict.NoGhost},
		"ring-from-the-start.yaml":    {verdict.Linearizable, verdict.Exercised},
		"lease-across-zones.yaml":     {verdict.Linearizable, verdict.Durable, verdict.Exercised},
	}
	// In these, a path stops for good. That never passes, although a tolerance or the lack of a promise explains it.
	for _, file := range []string{
		"accounts-in-minority.yaml", "forbidden-subscription.yaml", "lease-across-zones.yaml",
		"ring-from-the-start.yaml", "slow-votes.yaml",
	} {
		undecided[file] = append(undecided[file], verdict.Available)
	}
	node, err := open.New(t.Context(), source.Spec{}, t.Output())
	require.NoError(t, err)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			result, err := simulate(t.Context(), node, file, run.Folder(t.TempDir()))
			require.NoError(t, errors.Join(err, result.Err))
			for _, v := range result.Verdicts {
				assert.NotEqual(t, verdict.Violated, v.Outcome, "%s", v)
				if !slices.Contains(undecided[filepath.Base(file)], v.Property) {
					assert.True(t, v.AsExpected(), "%s", v)
				}
			}
		})
	}
}

func TestKeptRunsAreThoseOfAPlainSearch(t *testing.T) {
	slow.Test(t, "it makes a search twice")
	s := soak{seed: 1, runs: 4, perSearch: 4, jobs: 1, keep: true, out: t.TempDir(), log: t.Output()}
	node, err := open.New(t.Context(), source.Spec{}, s.log)
	require.NoError(t, err)
	explored, err := s.explored(t.Context(), node)
	require.NoError(t, err)
	require.Equal(t, s.runs, explored.total())

	folders, err := filepath.Glob(filepath.Join(s.out, "explored", "*"))
	require.NoError(t, err)
	require.Len(t, folders, s.runs)
	probed, err := node.Programs.Probed(t.Context())
	require.NoError(t, err)
	search, err := explore.Open(t.Context(), t.TempDir(), probed, explore.Options{Seed: searchSeeds})
	require.NoError(t, err)
	defer search.Close()
	seen := &hashes{Witness: runner.WitnessOf(t.Context())}
	require.NoError(t, search.Run(runner.WithWitness(t.Context(), seen), func(p explore.Progress) bool {
		return p.Runs < s.runs
	}))
	for i, folder := range folders {
		kept, err := run.Folder(folder).ReadRun()
		require.NoError(t, err)
		assert.Equal(t, seen.traces[i], kept.TraceHash)
		_, _, err = checker.JudgeFolder(t.Context(), run.Folder(folder))
		assert.NoError(t, err)
	}
}

// hashes notes the trace hashes of a search that keeps its runs in memory.
type hashes struct {
	runner.Witness
	traces []string
}

func (h *hashes) Judged(_ run.Folder, result runner.Result) error {
	h.traces = append(h.traces, result.Run.TraceHash)
	return nil
}

// finished returns a run that completed with a verdict on no-loss.
func finished(outcome verdict.Outcome, cause verdict.Cause) runner.Result {
	return runner.Result{Run: run.Run{Lasted: 1}, Verdicts: []verdict.Verdict{{
		Property: verdict.NoLoss, Outcome: outcome, Expected: verdict.Holds, Cause: cause,
		Coverage: verdict.Coverage{Judged: 3, Total: 4},
	}}}
}

func TestTotalsDecideTheResult(t *testing.T) {
	generated, explored := newTally(io.Discard), newTally(io.Discard)
	for range 19 {
		generated.add("run", finished(verdict.Holds, ""))
	}
	generated.add("run", finished(verdict.Undecided, verdict.CauseTooShort))
	explored.add("run", finished(verdict.Undecided, verdict.CauseTooShort))
	assert.Empty(t, failure(generated, explored))

	var printed strings.Builder
	generated.print(&printed, "scenarios")
	assert.Equal(t, `20 scenarios: 19 passed, 0 violated, 0 broken, 1 undecided (5.0 %)
      1 undecided no-loss (too-short)
  no-loss constrained 60 of 80 checks (75.0 %)
`, printed.String())

	// At a rate of 5 %, more than 4 of 23 or 24 scenarios are undecided in less than 1 of 100 soaks.
	for range 3 {
		generated.add("run", finished(verdict.Undecided, verdict.CauseTooShort))
	}
	assert.Empty(t, failure(generated, explored))
	generated.add("run", finished(verdict.Undecided, verdict.CauseTooShort))
	assert.Contains(t, failure(generated, explored), "undecided")

	for _, result := range []runner.Result{finished(verdict.Violated, verdict.CauseMissing), {Err: errors.New("bug")}} {
		explored = newTally(io.Discard)
		explored.add("run", result)
		assert.Contains(t, failure(newTally(io.Discard), explored), "failed")
	}
}

// Once a bug is fixed, remove its entry, and move its scenario to the former alarms.
func TestEachKnownFailureHasAReproducer(t *testing.T) {
	slow.Test(t, "it simulates long scenarios")
	node, err := soak{known: "testdata/known/known.yaml", log: t.Output()}.openNode(t.Context())
	require.NoError(t, err)
	for _, f := range node.Spec.Known.Failures {
		result, err := simulate(t.Context(), node, "testdata/known/"+f.Name+".yaml", run.Folder(t.TempDir()))
		require.NoError(t, err)
		assert.Equal(t, exit.OK, result.ExitCode(), f.Name)
		assert.Contains(t, knownfile.Count(result.Verdicts), f.Name)
	}
}
