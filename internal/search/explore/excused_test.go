package explore

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/scenarios"
)

func TestASearchCountsWhatWasExcused(t *testing.T) {
	all, err := scenarios.ReadFile("../../../scenarios/testdata/tolerances.json")
	require.NoError(t, err)
	search := opened(t, t.TempDir())
	var entry Entry
	for _, s := range all {
		if s.Name == string(verdict.MemoryOnly) {
			entry, err = search.Try(t.Context(), Case{Scenario: s, Seed: 1, Until: s.Plan[1].At})
			require.NoError(t, err)
		}
	}
	require.Nil(t, entry.Failure)
	search.corpus.count(entry, nil)
	search.corpus.count(entry, nil)
	require.Equal(t, map[verdict.Tolerance]int{verdict.MemoryOnly: 2}, search.Progress().Excused)
}
