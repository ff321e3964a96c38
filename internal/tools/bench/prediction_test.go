package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
)

func TestPredictionTable(t *testing.T) {
	of := func(durable, noLoss checker.Outcome, outage float64) judged {
		return judged{
			map[checker.Property]checker.Outcome{checker.Durable: durable, checker.NoLoss: noLoss},
			map[checker.Property]float64{"write_outage": outage, "live_missing": 0.5},
		}
	}
	const holds, violated, undecided = checker.Holds, checker.Violated, checker.Undecided
	all := map[string]sides{
		"close": {
			[]judged{of(holds, violated, 10)},
			[]judged{of(violated, violated, 8), of(holds, violated, 12), of(holds, violated, 30)},
		},
		"far":   {[]judged{of(undecided, holds, 10)}, []judged{of(holds, holds, 13)}},
		"alone": {simulated: []judged{of(holds, holds, 1)}},
	}
	text := predictionTable(all, []string{"close", "alone"}, []string{"far"})
	for _, row := range []string{
		"| close | `no-loss` | `durable` (1/3), `no-loss` | 2 of 2 | 10.0 / 12.0 | 0.5 / 0.5 |",
		"| far (unseen) | `durable` undecided | nothing | 1 of 2 | 10.0 / 13.0 |",
		"| alone | not measured | | | | | |",
		"| all (2) | 3 of 4 (75 %) | 1 of 2 (50 %) | 1 of 2 (50 %) | 10.0 / 12.5 | none | none |",
		"| unseen (1) | 1 of 2 (50 %) | 0 of 1 (0 %) | 0 of 1 (0 %) | 10.0 / 13.0 | none | none |",
	} {
		require.Contains(t, text, row)
	}
}
