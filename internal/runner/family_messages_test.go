package runner

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/runnertest"
	"muster/model/testing/slow"
	"muster/scenarios"
)

func TestEveryMessageTellsKindsApart(t *testing.T) {
	slow.Test(t, "it runs the surveys of a family")
	entry, err := scenarios.Find("every-message")
	require.NoError(t, err)
	r := Runner{System: runnertest.Own(t), Jobs: 1}
	family, _ := entry.Family()
	trials, err := r.Trials(t.Context(), family, 1, "")
	require.NoError(t, err)
	var places []string
	for _, trial := range trials {
		places = append(places, trial.Places...)
	}
	places = slices.Compact(places)
	require.InDelta(t, 65, len(places), 35, places)
	for _, kind := range []string{
		"send to port 8848 (DELETE nacos ns instance) in ", "send to port 8848 (PUT nacos ns instance beat)",
		"send to port 9849 (DistroDataRequest dataOperation CHANGE) in ",
		"send to port 9849 (DistroDataRequest dataOperation VERIFY) in ",
		"send from port 9848 (InstanceResponse", "send over UDP",
	} {
		require.Contains(t, strings.Join(places, "\n"), kind)
	}
}
