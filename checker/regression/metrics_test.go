package regression

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
)

func TestALateBriefDisagreementRaisesNoSuspicion(t *testing.T) {
	converged := func(ms float64) Sample {
		figure := measure.Figure{Name: "convergence_ms", Value: ms, Unit: "ms", LowerIsBetter: true}
		return Sample{Figures: []measure.Figure{figure}}
	}
	var test Sequential
	test.Add("an expiry after the last fault", converged(0), converged(15_000))
	require.Empty(t, test.Wanted())
}
