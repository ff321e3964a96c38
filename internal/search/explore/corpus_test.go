package explore

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/scenarios"
)

func TestRunWithoutEffectiveFaultIsCountedApart(t *testing.T) {
	// The nodes know each other by address, so they never ask the resolver.
	idle := small(scenarios.Plan{
		scenarios.At(5*time.Second, scenarios.SilentResolver(scenarios.Node(1))),
		scenarios.At(6*time.Second, scenarios.Heal()),
	}, writers)
	idle.Scenario.Lasts, idle.Scenario.Load.Stop = 15*time.Second, 7*time.Second
	search := opened(t, t.TempDir())
	entry, err := search.Try(t.Context(), idle)
	require.NoError(t, err)
	require.Nil(t, entry.Failure)
	require.Contains(t, entry.Held, verdict.Linearizable)
	require.Contains(t, entry.Idle, "no fault had an effect")

	require.NoError(t, search.corpus.Record([]Entry{entry}))
	require.Equal(t, 1, search.Progress().Idle)
	require.Empty(t, search.Progress().Held)
}

func TestAMergedCorpusRunsTheCasesOfBothFirst(t *testing.T) {
	own, former := t.TempDir(), t.TempDir()
	for _, folder := range []string{own, former} {
		c := newCorpus()
		require.NoError(t, c.Open(folder, "old"))
		require.NoError(t, c.Record([]Entry{{Case: small(nil, writers), Failure: &Failure{}}}))
		require.NoError(t, c.Close())
	}
	for range 2 {
		require.NoError(t, Merge(own, former))
		c := newCorpus()
		require.NoError(t, c.Open(own, "new"))
		require.Len(t, c.Inherited, 2)
		require.NoError(t, c.Close())
	}
}
