package reports

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model/run"
)

func TestConformance(t *testing.T) {
	out, system := t.TempDir(), Tested{Name: "<book>"}
	for _, r := range []struct {
		name              string
		faults            []run.Kind
		noLoss, exercised checker.Outcome
	}{
		{"calm", nil, checker.Holds, checker.Holds},
		{"cut", []run.Kind{run.KindCut, run.KindHeal}, checker.Holds, checker.Holds},
		{"isolated", []run.Kind{run.KindIsolate}, checker.Violated, checker.Undecided},
		{"idle", []run.Kind{run.KindLyingDisk, run.KindCrash}, checker.Holds, checker.Undecided},
		{"storm", []run.Kind{run.KindCut, run.KindClockJump}, checker.Holds, checker.Holds},
	} {
		folder, plan := run.Folder(filepath.Join(out, r.name)), run.Plan{Format: run.Format}
		for _, kind := range r.faults {
			plan.Strikes = append(plan.Strikes, run.Injection{Kind: kind})
		}
		require.NoError(t, os.Mkdir(string(folder), 0o777))
		require.NoError(t, folder.WriteJSON(run.PlanFile, plan))
		system.Results = append(system.Results, Result{
			Folder: folder, Omitted: []run.Omission{{Kind: run.NotJudged, What: string(checker.Durable)}},
			Verdicts: []checker.Verdict{
				{Property: checker.NoLoss, Outcome: r.noLoss, Expected: checker.Holds},
				{Property: checker.Linearizable, Outcome: checker.Violated}, // informational
				{Property: checker.Exercised, Outcome: r.exercised, Expected: checker.Holds},
			},
		})
	}
	c, err := conformanceOf(out, system, guaranteesOf(system.Results))
	require.NoError(t, err)
	require.Equal(t, []run.Family{noFaults, run.NetworkFamily, run.DiskFamily, mixedFaults}, c.Families)
	require.Equal(t, []guaranteeRow{
		{Property: checker.Durable, Unpromised: true, Cells: make([]guaranteeCell, 4)},
		{Property: checker.NoLoss, Cells: []guaranteeCell{
			{checker.Holds, "calm/report.html", 1, 1}, {checker.Violated, "isolated/report.html", 1, 2},
			{checker.Undecided, "idle/report.html", 1, 1}, {checker.Holds, "storm/report.html", 1, 1},
		}},
	}, c.Rows)
	require.Equal(t, "1 of 1 guarantee violated, in 1 of 5 runs", c.Headline)

	system.Results[0].Judged = true
	require.Contains(t, guaranteesOf(system.Results), checker.Running)

	require.NoError(t, WriteConformance(out, []Tested{system}, TablesPage{}))
	text, err := os.ReadFile(filepath.Join(out, ConformanceFile))
	require.NoError(t, err)
	require.Contains(t, string(text), `href="isolated/report.html">violated</a>`)
	require.NotContains(t, string(text), system.Name)
}
