package reports

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/run"
)

func TestEveryReportSaysThatNoPropertyWasChecked(t *testing.T) {
	out := t.TempDir()
	onlyExercised := asExpected(1)
	onlyExercised.change = func(r *run.Run) { r.Expect = map[string]string{string(verdict.Exercised): "holds"} }
	folders := writeFolders(t, out, onlyExercised, asExpected(2))
	require.NoError(t, checker.WriteVerdicts(folders[0],
		[]verdict.Verdict{{Property: verdict.Exercised, Outcome: verdict.Holds, Expected: verdict.Holds}}))
	results, err := ReadResults(folders)
	require.NoError(t, err)
	require.True(t, results[0].Unchecked())
	require.False(t, results[1].Unchecked())

	for name, write := range map[string]func(*strings.Builder, []Result) error{
		"table":    func(w *strings.Builder, of []Result) error { return Table(w, of, false) },
		"markdown": func(w *strings.Builder, of []Result) error { return WriteMarkdown(w, of, out, "") },
		"junit":    func(w *strings.Builder, of []Result) error { return WriteJUnit(w, folders[:len(of)]) },
		"run page": func(w *strings.Builder, of []Result) error {
			words, _ := headline(of[0])
			_, err := w.WriteString(words)
			return err
		},
		"index": func(w *strings.Builder, of []Result) error {
			if err := WriteIndex(out, folders[:len(of)]); err != nil {
				return err
			}
			page, err := os.ReadFile(filepath.Join(out, "index.html"))
			w.Write(page)
			return err
		},
		"sweep": func(w *strings.Builder, of []Result) error {
			var sum Sweep
			for _, r := range of {
				sum.Add(r.Digest())
			}
			require.Contains(t, sum.Headline(), exit.NothingChecked)
			return writeJUnit(w, sum.junit(""))
		},
	} {
		for runs := 1; runs <= len(results); runs++ {
			var text strings.Builder
			require.NoError(t, write(&text, results[:runs]), name)
			require.Contains(t, text.String(), exit.NothingChecked, name)
			require.NotContains(t, text.String(), "every verdict as expected", name)
		}
	}

	comparison := Compare(NewSet(results[:1]), NewSet(results[:1]))
	require.Equal(t, exit.Failed, comparison.ExitCode())
	require.Contains(t, comparison.shown().Headline, "undecided; no property was checked in 1 scenario")
}

func TestNoReportCountsAnInapplicableRunAsAPass(t *testing.T) {
	const why = "0 sockets reset"
	out := t.TempDir()
	folders := writeFolders(t, out, asExpected(1), asExpected(2))
	verdicts, err := checker.ReadVerdicts(folders[0])
	require.NoError(t, err)
	verdicts = append(verdicts, verdict.Verdict{
		Property: verdict.Exercised, Outcome: verdict.Undecided, Expected: verdict.Holds,
		Cause: verdict.CauseNotApplicable, Reason: why,
	})
	require.NoError(t, checker.WriteVerdicts(folders[0], verdicts))
	results, err := ReadResults(folders)
	require.NoError(t, err)

	var screen, table, summary, junit strings.Builder
	require.NoError(t, Table(&screen, results[:1], false))
	require.Regexp(t, "seed 1: not applicable(?s:.*)"+why, screen.String())
	require.NotContains(t, screen.String(), "checks hold")
	require.NoError(t, Table(&table, results, false))
	require.NoError(t, WriteMarkdown(&summary, results, out, ""))
	for _, text := range []string{table.String(), summary.String()} {
		require.Contains(t, text, "not applicable: "+why)
		require.Contains(t, text, "1 run, every verdict as expected; 1 more run was not applicable")
	}
	require.NoError(t, WriteJUnit(&junit, folders[:1]))
	require.Contains(t, junit.String(), `tests="1" failures="0" errors="0" skipped="1"`)
	require.Contains(t, junit.String(), `<error message="no run was applicable"`)
	alone := Compare(NewSet(results[:1]), NewSet(results[:1]))
	require.Equal(t, exit.Failed, alone.ExitCode())
	require.Contains(t, alone.shown().markdown(), "not applicable: "+why)
	title, _ := headline(results[0])
	require.Contains(t, title, "Not applicable")

	var sweep Sweep
	sweep.Add(results[0].Digest())
	require.Equal(t, exit.Failed, sweep.ExitCode())
	require.Equal(t, exit.Failed, ExitCode(results[:1]))
	sweep.Add(results[1].Digest())
	require.Equal(t, exit.OK, sweep.ExitCode())
	require.Equal(t, exit.OK, ExitCode(results))
	require.Contains(t, sweep.Headline(), "1 more run was not applicable")
}
