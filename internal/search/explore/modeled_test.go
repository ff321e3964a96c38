package explore

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/execution"
)

func TestTheNodeAgreesWithTheModelOnGeneratedRequests(t *testing.T) {
	c, possible := Space{}.drawModeled(rand.New(rand.NewPCG(1, 1)))
	require.True(t, possible)
	again, _ := Space{}.drawModeled(rand.New(rand.NewPCG(1, 1)))
	require.Equal(t, c, again)
	running, err := opened(t, t.TempDir()).begin(t.Context(), c, execution.NoFolder)
	require.NoError(t, err)
	result, _ := runner.Conclude(t.Context(), running)
	for _, v := range result.Verdicts {
		require.Equal(t, verdict.Holds, v.Outcome, v.Reason)
	}
	answers, _ := result.Verdict(verdict.Answers)
	require.Greater(t, answers.Coverage.Judged, max(500, answers.Coverage.Total*9/10), answers.Reason)
}
