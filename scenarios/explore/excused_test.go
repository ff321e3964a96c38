package explore

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/scenarios"
)

func TestASearchCountsWhatWasExcused(t *testing.T) {
	all, err := scenarios.ReadFile("../testdata/tolerances.json")
	require.NoError(t, err)
	search := opened(t, t.TempDir())
	var entry Entry
	for _, s := range all {
		if s.Name == string(checker.MemoryOnly) {
			entry, err = search.Try(t.Context(), Case{Scenario: s, Seed: 1, Until: s.Plan[1].At})
			require.NoError(t, err)
		}
	}
	require.Nil(t, entry.Failure)
	search.corpus.count(entry, nil)
	search.corpus.count(entry, nil)
	require.Equal(t, map[checker.Tolerance]int{checker.MemoryOnly: 2}, search.Progress().Excused)
}
