package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

// writeFamily writes the folder of a family. Its run has passed unless the tally has failures.
func writeFamily(t *testing.T, tally run.Tally) run.Folder {
	f := newFixture(1)
	if len(tally.Failures) == 0 {
		f.verdicts = []verdict.Verdict{{Property: verdict.Durable, Outcome: verdict.Holds, Expected: verdict.Holds}}
		f.change = func(r *run.Run) { r.Expect = nil }
	}
	folder := f.write(t, run.Folder(t.TempDir()))
	tally.Format = run.TallyFormat
	tally.Unit = "places"
	require.NoError(t, folder.WriteJSON(run.TallyFile, tally))
	return folder
}

func TestAFamilysPageSaysWhatWasDoneToWhat(t *testing.T) {
	stack := []string{"wal.Sync (wal.go:7)"}
	pageOf := func(tally run.Tally) func(id string) string {
		folder := writeFamily(t, tally)
		require.NoError(t, WriteRun(t.Context(), folder))
		_, root := parsePage(t, folder.Path(run.ReportFile))
		require.Equal(t, "details", byID(t, root, "places").Parent.Parent.Data, "the stacks are in a fold")
		return func(id string) string { return strings.Join(strings.Fields(textOf(byID(t, root, id))), "") }
	}
	says := func(text, want string) { require.Contains(t, text, strings.ReplaceAll(want, " ", "")) }

	passed := pageOf(run.Tally{
		Runs: 5, Limits: []string{"Two <b>faults</b>."}, Skipped: []string{"It survives a rejoin."},
		Places: []run.Place{
			{Name: "a", Target: "syncs", Faults: []string{"power cut"}, Source: stack, Trials: 1, Made: 1},
			{Name: "b", Target: "syncs", Faults: []string{"error", "power cut"}, Trials: 2, Made: 2},
			{Name: "c", Target: "writes"},
		},
	})
	says(passed("targets"), "Syncs Error Power cut 2 3 passed Writes 0 of 1 0 not tried")
	require.NotContains(t, passed("targets"), "wal.go")
	says(passed("untried"), "1 of the places, because the fault had nothing to disturb there.")
	says(passed("untried"), "1 run that this system does not support. It survives a rejoin. Two <b>faults</b>.")
	says(passed("places"), stack[0])
	says(passed("surveys"), "2 further runs have listed the places.")

	failed := pageOf(run.Tally{
		Stopped: true, FailedSurveys: 1, Failures: []run.FailedTrial{{Claim: "It recovers.", Folder: "."}},
		Places: []run.Place{
			{Name: "a", Target: "syncs", Faults: []string{"error"}, Trials: 2, Made: 1},
			{Name: "b", Target: "writes", Faults: []string{"error"}, Trials: 1, Made: 1, Failed: 1},
		},
	})
	says(failed("targets"), "Writes Error 1 1 1 not passed Syncs Error 1 1 tried in part")
	says(failed("untried"), "1 of the places, in full or in part, because the family stopped early.")
	says(failed("untried"), "The places that 1 survey would have found.")

	earlier := pageOf(run.Tally{Places: []run.Place{{Name: "a", Trials: 2, Made: 2}}})
	says(earlier("targets"), "All places Not recorded by the release that made these runs 1 2 passed")
}
