package reports

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

func TestMatrixPutsFailuresFirst(t *testing.T) {
	var results []Result
	var sweep Sweep
	add := func(scenario string, property verdict.Property, expected verdict.Outcome, outcomes ...verdict.Outcome) {
		for i, outcome := range outcomes {
			r := Result{
				Folder: run.Folder(fmt.Sprint(scenario, i+1)), Run: run.Run{Scenario: scenario, Seed: uint64(i + 1)},
				Judged: true, Verdicts: []verdict.Verdict{
					{Property: verdict.Linearizable, Outcome: verdict.Holds, Expected: verdict.Holds},
					{Property: property, Outcome: outcome, Expected: expected},
				},
			}
			results = append(results, r)
			sweep.Add(r.Digest())
		}
	}
	const holds, violated, undecided = verdict.Holds, verdict.Violated, verdict.Undecided
	add("a", verdict.Durable, violated, violated)
	add("b", verdict.Kept, holds, holds, undecided)
	add("c", verdict.Expiry, holds, holds, undecided, holds, holds, holds, violated, violated)

	index, err := indexOf(".", results, false)
	require.NoError(t, err)
	for _, m := range []matrix{index.Matrix, sweep.page("", func(run.Run) run.Folder { return "" }).Matrix} {
		require.Equal(t, "[{expiry bad} {kept unsure} {linearizable quiet} {durable quiet}]", fmt.Sprint(m.Columns))
		var rows []string
		for _, row := range m.Rows {
			text := row.Scenario + " " + row.Runs
			for _, cell := range row.Cells {
				text += "|" + cell.Symbol
			}
			rows = append(rows, text)
		}
		require.Equal(t, []string{"c 3 of 7|2||✓|", "b 1 of 2||1?|✓|", "a 0 of 1|||✓|✗"}, rows)
	}
	worst := index.Matrix.Rows[0]
	require.Equal(t, "c6/report.html", worst.Cells[0].Link)
	var seeds []string
	for _, seed := range index.Scenarios[2].Seeds {
		seeds = append(seeds, seed.Symbol)
	}
	require.Equal(t, []string{"6", "7", "2", "1", "3", "4", "5"}, seeds)
}
