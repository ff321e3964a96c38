package reports

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

func TestConformance(t *testing.T) {
	out, system := t.TempDir(), Tested{Name: "<book>"}
	for _, r := range []struct {
		name              string
		faults            []run.Kind
		noLoss, exercised verdict.Outcome
	}{
		{"calm", nil, verdict.Holds, verdict.Holds},
		{"cut", []run.Kind{run.KindCut, run.KindHeal}, verdict.Holds, verdict.Holds},
		{"isolated", []run.Kind{run.KindIsolate}, verdict.Violated, verdict.Undecided},
		{"idle", []run.Kind{run.KindLyingDisk, run.KindCrash}, verdict.Holds, verdict.Undecided},
		{"storm", []run.Kind{run.KindCut, run.KindClockJump}, verdict.Holds, verdict.Holds},
	} {
		folder, plan := run.Folder(filepath.Join(out, r.name)), run.Plan{Format: run.Format}
		for _, kind := range r.faults {
			plan.Injections = append(plan.Injections, run.Injection{Kind: kind})
		}
		require.NoError(t, os.Mkdir(string(folder), 0o777))
		require.NoError(t, folder.WriteJSON(run.PlanFile, plan))
		system.Results = append(system.Results, Result{
			Folder: folder, Omitted: []run.Omission{{Kind: run.NotChecked, What: string(verdict.Durable)}},
			Verdicts: []verdict.Verdict{
				{Property: verdict.NoLoss, Outcome: r.noLoss, Expected: verdict.Holds},
				{Property: verdict.Linearizable, Outcome: verdict.Violated}, // informational
				{Property: verdict.Exercised, Outcome: r.exercised, Expected: verdict.Holds},
			},
		})
	}
	c, err := conformanceOf(out, system, guaranteesOf(system.Results))
	require.NoError(t, err)
	require.Equal(t, []run.Family{noFaults, run.NetworkFamily, run.DiskFamily, mixedFaults}, c.Families)
	require.Equal(t, []guaranteeRow{
		{Property: verdict.Durable, Unpromised: true, Cells: make([]guaranteeCell, 4)},
		{Property: verdict.NoLoss, Cells: []guaranteeCell{
			{verdict.Holds, "calm/report.html", 1, 1}, {verdict.Violated, "isolated/report.html", 1, 2},
			{verdict.Undecided, "idle/report.html", 1, 1}, {verdict.Holds, "storm/report.html", 1, 1},
		}},
	}, c.Rows)
	require.Equal(t, "1 of 1 guarantee violated, in 1 of 5 runs", c.Headline)

	require.NoError(t, WriteConformance(out, []Tested{system}))
	text, err := os.ReadFile(filepath.Join(out, ConformanceFile))
	require.NoError(t, err)
	require.Contains(t, string(text), `href="isolated/report.html">violated</a>`)
	require.NotContains(t, string(text), system.Name)
}
