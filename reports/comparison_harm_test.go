package reports

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model/difference"
	"muster/model/run"
	"muster/reports/opening"
)

// slowerFailover returns a run that passes, and one with a longer failover that fails.
func slowerFailover(t *testing.T) (base, changed run.Folder) {
	before, after := newFixture(1), newFixture(1)
	before.failover = 2 * time.Second
	before.verdicts = before.verdicts[:1]
	before.change = func(r *run.Run) { r.Expect = nil }
	after.failover = 12 * time.Second
	return before.write(t, run.Folder(t.TempDir())), after.write(t, run.Folder(t.TempDir()))
}

func TestARegressionSaysItsHarmItsLineAndItsCommandInEveryFormat(t *testing.T) {
	base, changed := slowerFailover(t)
	changes := Comparison{Report: regression.Report{Outcome: regression.Worse, Size: regression.Size{Cases: 1}}}
	changes.Regressions = []regression.Finding{{
		Case: "isolate", Folder: changed, BaseFolder: base, Repeat: "muster simulate isolate-seed1.json",
		Lines:  []difference.Lines{{File: "raft/vote.go", First: 3, Declaration: "vote"}},
		Series: []regression.Series{{Name: "election_ms", Unit: "ms", Base: []float64{2000}, Changed: []float64{9000}}},
	}}
	changes.Exact.Differences = []regression.Difference{{Difference: difference.Difference{Kind: "a push comes later"}}}
	var text strings.Builder
	require.NoError(t, changes.WriteText(&text))
	folder := t.TempDir()
	require.NoError(t, changes.WriteFiles(folder))
	outputs := []string{text.String()}
	for _, format := range []string{"md", "html"} {
		content, err := os.ReadFile(filepath.Join(folder, "comparison."+format))
		require.NoError(t, err)
		outputs = append(outputs, strings.ReplaceAll(string(content), "\u00a0", " "))
	}
	rows := contrastOf(base, changed).Table.Rows
	require.NotEmpty(t, rows)
	worst := rows[0].Cells
	require.Equal(t, "Raft writes stopped", rows[0].Name, rows)
	require.Empty(t, contrastOf(changed, base).Table.Rows, "an improvement is no harm")
	require.Contains(t, harmsIn(t, base), worst[0].Text, "it quotes the run's own harms")
	require.Contains(t, harmsIn(t, changed), worst[1].Text)
	for _, output := range outputs {
		require.NotContains(t, output, "Regression 2")
		rest := output
		for _, want := range []string{
			"worse, 1 regression", "Regression 1", "Passed.", "Failed.", "n3 lacked 2 instances", worst[0].Text,
			worst[1].Text, "muster simulate isolate-seed1.json",
		} {
			var found bool
			_, rest, found = strings.Cut(rest, want)
			require.True(t, found, "%q is missing or out of order in:\n%s", want, output)
		}
		require.Contains(t, output, "raft/vote.go:3 in vote")
	}
}

func contrastOf(base, changed run.Folder) beforeAndAfter {
	return readBeforeAndAfter(regression.Finding{BaseFolder: base, Folder: changed})
}

func harmsIn(t *testing.T, folder run.Folder) (texts []string) {
	r, err := ReadResult(folder)
	require.NoError(t, err)
	for _, h := range r.Figures.Account.Harms {
		texts = append(texts, opening.WhatOf(h))
	}
	return texts
}

func TestOnlyWhatWasKeptIsContrasted(t *testing.T) {
	base, changed := slowerFailover(t)
	require.Empty(t, contrastOf(changed, changed).Table.Rows, "nothing differs")
	require.Zero(t, contrastOf(base, run.Folder(t.TempDir())))

	alone := contrastOf("", changed)
	require.Empty(t, alone.Before)
	require.Empty(t, alone.Table.Rows)
	require.Contains(t, alone.After, "Violates converged ")
}

func TestTheHarmIsThatOfTheRegressedProperty(t *testing.T) {
	f := newFixture(1)
	f.verdicts[0].Outcome = verdict.Violated
	folder := f.write(t, run.Folder(t.TempDir()))
	for _, property := range []verdict.Property{verdict.Linearizable, verdict.Converged} {
		series := []regression.Series{{Failure: &regression.Failure{Property: property}}}
		harm := readBeforeAndAfter(regression.Finding{Folder: folder, Series: series})
		require.Contains(t, harm.After, "Violates "+string(property))
	}
}
