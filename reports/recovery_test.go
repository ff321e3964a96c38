package reports

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/regression"
	"muster/checker/verdict"
)

func TestNeverRecoveredIsWorseThanAnyTime(t *testing.T) {
	never := slices.Repeat([]float64{verdict.Never}, 8)
	for name, c := range map[string]struct {
		baseline, current []float64
		want              regression.Outcome
		says              string
	}{
		"in all runs": {from(2500, 0, 8), never, regression.Worse,
			"Persistent writes never recovered in 8 of 8 runs (base: an outage of 2.5 s)"},
		"in one run":    {from(2500, 1, 8), append(from(2500, 1, 7), verdict.Never), regression.Undecided, "in 1 of 8"},
		"on both sides": {never, never, regression.NoWorse, ""},
		"no longer":     {never, from(900_000, 1, 8), regression.NoWorse, "never recovered in 0 of 8"},
	} {
		t.Run(name, func(t *testing.T) {
			holds := VerdictSet{Expected: verdict.Holds, Holds: 8}
			comparison := Compare(setOf(holds, c.baseline...), setOf(holds, c.current...))
			require.Equal(t, c.want, comparison.Outcome)
			var text strings.Builder
			require.NoError(t, comparison.WriteMarkdown(&text))
			require.Contains(t, text.String(), c.says)
			require.NotRegexp(t, `\d{9}|e\+\d`, text.String())
		})
	}
}

func TestWhatIfRanksNeverRecoveredLast(t *testing.T) {
	stuck := runsWith("lease=5s", 61, 70, 80)
	stuck[0].Verdicts[1].Objective.Measured.NeverRecovered = true
	table, answer := variedScreen(t, stuck, runsWith("lease=2m", 121, 125, 122))
	require.Contains(t, table, "80.0 s / never recovered")
	require.Contains(t, answer, "the closest is lease=2m")
}
