package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
)

func TestAVerdictThatTheBaselineLacksHasNoFormerExpectation(t *testing.T) {
	written := func(baseline, current Set) string {
		comparison, err := Compare(baseline, current, CompareOptions{})
		require.NoError(t, err)
		var text strings.Builder
		require.NoError(t, comparison.WriteMarkdown(&text))
		return text.String()
	}
	current := setOf(VerdictSet{Expected: verdict.Holds, Violated: 1})
	unrelated := setOf(VerdictSet{Expected: verdict.Holds, Holds: 1})
	unrelated.Scenarios[0].Scenario = "calm"
	require.Contains(t, written(unrelated, current), "| linearizable | holds | – | 1 violated |")
	require.Contains(t, written(setOf(VerdictSet{Holds: 1}), current), "| holds (was: –) |")
}
