package open

import (
	"fmt"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/source"
	"muster/scenarios"
)

func TestALiveRunThatSkipsAFaultDoesNotJudgeItsClaim(t *testing.T) {
	spec, err := source.Spec{Live: true}.Resolve()
	require.NoError(t, err)
	s, err := scenarios.Find("far-leader")
	require.NoError(t, err)
	fitted, err := fit.All(spec.Description, []scenarios.Scenario{s})
	require.NoError(t, err)
	require.NoError(t, keepRunnable(spec, fit.Host{}, &fitted, false, io.Discard))
	require.Contains(t, fmt.Sprint(fitted.Omitted), "what far-leader is meant to show clogged-link cannot be injected")
}
