package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
)

func TestPredictionTable(t *testing.T) {
	of := func(durable, noLoss verdict.Outcome, outage float64) judged {
		return judged{
			map[verdict.Property]verdict.Outcome{verdict.Durable: durable, verdict.NoLoss: noLoss},
			map[verdict.Property]float64{"write_outage": outage, "live_missing": 0.5},
		}
	}
	const holds, violated, undecided = verdict.Holds, verdict.Violated, verdict.Undecided
	all := map[string]sides{
		"close": {
			[]judged{of(holds, violated, 10)},
			[]judged{of(violated, violated, 8), of(holds, violated, 12), of(holds, violated, 30)},
		},
		"rare": {
			[]judged{of(violated, violated, 0), of(holds, holds, 0)},
			[]judged{of(violated, holds, 0), of(holds, holds, 0), of(holds, holds, 0)},
		},
		"far":   {[]judged{of(undecided, holds, 10)}, []judged{of(holds, holds, 13)}},
		"alone": {simulated: []judged{of(holds, holds, 1)}},
	}
	text := predictionTable(all)
	for _, row := range []string{
		"| close | 1 | `no-loss` | `durable` (1/3), `no-loss` | 10.0 / 12.0 | 0.5 / 0.5 |",
		"| far | 1 | `durable` undecided | nothing | 10.0 / 13.0 |",
		"| alone | not measured | | | | | |",
		"some seed predicts | 2 of 3 (67 %) |", "most seeds predict | 1 of 3 (33 %) |",
		"only the simulator shows | 1 |", "agree | 3 of 6 (50 %) |", "within 25 % | 1 of 2 (50 %) |",
	} {
		require.Contains(t, text, row)
	}
}
