package simulated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
)

func TestAFaultCanNameAListedSite(t *testing.T) {
	stage := simulated.New(guests(t), simulated.Options{CallSites: true})
	defer stage.Close()
	_, err := execution.Drive(t.Context(), stage, resolved(t, short(), 1), run.Folder(t.TempDir()))
	require.NoError(t, err)
	label, latest := "", time.Duration(0)
	for _, site := range stage.CallSites("n1") {
		for _, at := range site.Times {
			if site.Call == "sync" && at > latest {
				label, latest = site.String(), at
			}
		}
	}
	require.NotEmpty(t, label)
	stall := scenarios.At(latest-1, scenarios.StallCall(one, label, time.Millisecond))
	folder, err := drive(t.Context(), t, short(stall))
	require.NoError(t, err)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	require.Contains(t, plan.Injections[0].Evidence, "hit the "+label)
}
