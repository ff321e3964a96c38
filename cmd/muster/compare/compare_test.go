package compare

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
)

// passingRuns returns a folder with a run of each scenario, in which the given properties hold.
func passingRuns(t *testing.T, properties map[string][]verdict.Property) string {
	out := t.TempDir()
	for name, held := range properties {
		var verdicts []verdict.Verdict
		for _, property := range held {
			verdicts = append(verdicts,
				verdict.Verdict{Property: property, Outcome: verdict.Holds, Expected: verdict.Holds})
		}
		folder := run.Folder(filepath.Join(out, name))
		require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Scenario: name, Stage: "live"}))
		require.NoError(t, checker.WriteVerdicts(folder, verdicts))
	}
	return out
}

func TestWhatWasNotComparedIsInTheHeadline(t *testing.T) {
	type runs = map[string][]verdict.Property
	both := []verdict.Property{verdict.Durable, verdict.Kept}
	baseline := passingRuns(t, runs{"calm": both, "split": both})
	for _, c := range []struct {
		current  runs
		code     int
		headline string
	}{
		{runs{"calm": both, "split": both}, exit.OK, "no worse"},
		{runs{"other": both}, exit.Failed, "undecided, nothing was compared; the two sides have no scenario in common"},
		{runs{"calm": both[:1], "other": both}, exit.OK, "no worse; not everything was compared\n\n" +
			"Not compared, because only the base's runs have them: property kept, scenario split (live).\n\n" +
			"Not compared, because only the changed build's runs have them: scenario other (live)."},
	} {
		var stdout strings.Builder
		current := passingRuns(t, c.current)
		comparison := Comparison{Base: baseline, Changed: current, Stdout: &stdout, Stderr: io.Discard}
		require.Equal(t, c.code, exit.Code(comparison.Run(t.Context())), c.headline)
		require.Contains(t, stdout.String(), "## muster: "+c.headline+"\n")
	}
}

// elections returns a folder with some runs whose elections take about the given time.
func elections(t *testing.T, runs uint64, ms float64, flags string) string {
	out := t.TempDir()
	for seed := uint64(1); seed <= runs; seed++ {
		folder := run.Folder(filepath.Join(out, fmt.Sprint(seed)))
		require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{
			Format: run.Format, Scenario: "split", Seed: seed,
			Replay: fmt.Sprintf("muster simulate split --seed %d%s", seed, flags),
		}))
		require.NoError(t, checker.WriteVerdicts(folder,
			[]verdict.Verdict{{Property: verdict.Durable, Outcome: verdict.Holds, Expected: verdict.Holds}}))
		require.NoError(t, checker.WriteFigures(folder, measure.Figures{
			Format: measure.FiguresFormat,
			Values: []measure.Figure{{Name: "election_ms", Value: ms + float64(seed), Unit: "ms", LowerIsBetter: true}},
		}))
	}
	return out
}

func TestThreeOutcomes(t *testing.T) {
	for _, c := range []struct {
		runs uint64
		ms   float64
		code int
		want string
	}{
		{4, 2400, exit.OK, "would have been noticed: elections longer by"},
		{3, 2400, exit.OK,
			"no worse; too few seeds to confirm any change (the base needs 1 more, the changed build 2)"},
		{4, 9800, exit.Failed, "muster simulate split --node new --seed 5 --seeds 12 --out decide/changed\n"},
		{12, 9800, exit.Unexpected,
			"Regression 1: Elections take 9.8 s (base: 2.1 s)\n  case     split, seed 12.\n"},
		{12, 9800, exit.Unexpected, "  replay   muster simulate split --seed 12 --node new\n"},
	} {
		var stdout strings.Builder
		comparison := Comparison{
			Base: elections(t, c.runs, 2100, ""), Changed: elections(t, c.runs, c.ms, " --node new"),
			Out: t.TempDir(), Text: true, Stdout: &stdout, Stderr: io.Discard,
		}
		require.Equal(t, c.code, exit.Code(comparison.Run(t.Context())))
		require.Contains(t, stdout.String(), c.want)
		require.FileExists(t, filepath.Join(comparison.Out, "comparison.html"))
	}
}

func TestTheWorstRunsOfAComparisonAreNotPartOfASet(t *testing.T) {
	out := passingRuns(t, map[string][]verdict.Property{
		"calm": nil, "more/split": nil, "explore-against/a": nil, "ci/simulate-against-grpc/b": nil,
		"ci/simulate-against-grpc/c": nil, "simulate-against-seed1": nil,
	})
	for path, want := range map[string]int{"": 3, "explore-against": 1, "ci/simulate-against-grpc": 2} {
		_, results, err := read(filepath.Join(out, path))
		require.NoError(t, err)
		require.Len(t, results, want, path)
	}
	_, _, err := read(filepath.Join(out, "ci"))
	require.ErrorContains(t, err, "only runs that --against has saved")

	var stdout strings.Builder
	require.NoError(t, WriteBaseline(&stdout, filepath.Join(t.TempDir(), "baseline.json"), out))
	require.Contains(t, stdout.String(), "baseline of 3 runs")
}
