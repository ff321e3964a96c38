package main

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/registries/nacos"
	"muster/scenarios"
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

// --as-nacos has other defaults for the clients than a run on real Nacos, so the scenarios must choose their own.
func TestBothSidesOfThePredictionHaveTheSameClients(t *testing.T) {
	files, err := filepath.Glob("prediction/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		written, err := scenarios.ReadFile(file)
		require.NoError(t, err)
		var clients []nacos.Client
		for _, spec := range []source.Spec{{Registry: "nacos", Live: true}, {Variant: source.Variant{AsNacos: true}}} {
			resolved, err := spec.Resolve()
			require.NoError(t, err)
			fitted, _, err := fit.Adapt(resolved.Description, written[0])
			require.NoError(t, err)
			l := fitted.Load
			clients = append(clients,
				nacos.Client{Timeout: l.Timeout, ConnectTimeout: l.ConnectTimeout, RandomNodes: l.RandomNodes})
		}
		require.Equal(t, clients[0], clients[1], file)
	}
}
