package fit

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/scenarios"
)

func TestOnlySimulatedNodesAreProbedByDefault(t *testing.T) {
	calm, err := scenarios.Find("calm")
	require.NoError(t, err)
	imitation := system.OwnNode()
	imitation.Server.ImitatesNacos = true
	for _, c := range []struct {
		name     string
		system   system.Description
		isProbed bool
	}{
		{"simulated", system.OwnNode(), true},
		{"processes", system.OwnNode().OnProcesses(), false},
		{"target", system.OwnNode().OnTarget([]string{"http://127.0.0.1:8848"}), false},
		{"imitation", imitation, false},
		{"registry", realNacos(), false},
	} {
		fitted, _, err := Adapt(c.system, calm)
		require.NoError(t, err, c.name)
		assert.Equal(t, c.isProbed, fitted.Load.SteadyCalls.Servers, c.name)
		assert.Equal(t, c.isProbed, slices.Contains(fitted.Promised, verdict.Probed), c.name)
		assert.Positive(t, fitted.Load.SteadyCalls.Interval, c.name)
	}
}
