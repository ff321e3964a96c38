package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/search"
	"muster/scenarios"
)

func TestGuidanceTriesMoreForTheSameWork(t *testing.T) {
	tried := func(unguided bool) (traits, aimed int) {
		s := dry(Options{Unguided: unguided, Space: Space{Preempting: scenarios.PreemptNone}}) // that is not guided
		for work := 0.0; work < 60_000; {
			r := s.planned(s.corpus.Rounds)
			if len(r.branches) > 0 {
				r.trunk = r.branches[0].Case
			}
			require.NoError(t, r.trunk.validate())
			require.NoError(t, s.corpus.Record([]Entry{pretend(r.trunk, "a")}))
			work += r.trunk.cost()
		}
		return len(s.corpus.Tried), s.Progress().Aimed
	}
	guided, aimed := tried(false)
	random, _ := tried(true)
	require.Greater(t, guided, random)
	require.Positive(t, aimed)
}

func TestASearchForRacesVariesItsCorpus(t *testing.T) {
	s := dry(Options{Space: Space{Preempting: scenarios.PreemptAll}})
	first := slices.IndexFunc(racesCycle, func(t turn) bool { return t.kind == momentsRound })
	for number := range first {
		require.NoError(t, s.corpus.Record([]Entry{pretend(s.planned(number).trunk, "a")}))
	}
	require.NotEmpty(t, s.planned(first).branches)
}

// Both plans of a load are compared with the same corpus. The traits are finite, so two corpora converge.
func TestChosenFaultsTryMoreWithTheSameLoads(t *testing.T) {
	s, random := dry(Options{}), rand.New(rand.NewPCG(1, 1))
	untried := func(c Case) int {
		return len(slices.DeleteFunc(traitsOf(c), func(trait string) bool { return s.corpus.Tried[trait] > 0 }))
	}
	var ofDrawn, ofChosen int
	for range 30 {
		drawn := s.fresh(random)
		chosen := s.improve(drawn, random)
		require.Equal(t, drawn.Scenario.Load, chosen.Scenario.Load)
		ofDrawn, ofChosen = ofDrawn+untried(drawn), ofChosen+untried(chosen)
		require.NoError(t, s.corpus.Record([]Entry{pretend(chosen, "a")}))
	}
	require.Greater(t, ofChosen, ofDrawn*3/2)
}

// A fork needs that. The rounds include calm ones, and those with preemption alone.
func TestVariationsBeginLikeTheirParents(t *testing.T) {
	s, varied := dry(Options{}), 0
	for number := range 60 {
		parent := pretend(s.planned(number).trunk, "a")
		parent.Moments = append(parent.Moments, Moment{At: 9 * time.Second, Node: 1, Label: "raft.snapshot sent"})
		parent.Delays = []Moment{{At: 8 * time.Second, For: time.Millisecond, Node: 3, Label: "log.go:88"}}
		for _, b := range s.variations(t, parent) {
			require.NoError(t, b.validate())
			requireHealed(t, b.Case)
			later := func(step scenarios.Step) bool { return step.At >= b.at }
			require.ElementsMatch(t, slices.DeleteFunc(slices.Clone(parent.Scenario.Plan), later),
				slices.DeleteFunc(slices.Clone(b.Scenario.Plan), later))
			varied++
		}
	}
	require.Greater(t, varied, 100)
}

func TestARareLabelGetsAsManyTriesAsACommonOne(t *testing.T) {
	s, random := dry(Options{}), rand.New(rand.NewPCG(1, 1))
	event := func(number int) Moment {
		return Moment{At: 7 * time.Second, Node: 1, Label: fmt.Sprintf("store.event%d", number)}
	}
	for number := range 100 {
		e := Entry{Case: small(nil, writers), Moments: []Moment{event(0)}}
		if number%10 == 9 {
			e.Moments = []Moment{event(number)}
		}
		require.NoError(t, s.corpus.Record([]Entry{e}))
	}
	require.Len(t, s.corpus.targets.parents, firstParents+10)
	for turn := range 110 {
		for _, b := range s.vary(turn, random).branches {
			require.NoError(t, s.corpus.Record([]Entry{{Case: b.Case}}))
		}
	}
	require.Len(t, s.corpus.targets.tried, 11)
	for label, tries := range s.corpus.targets.tried {
		require.InDelta(t, 10, tries, 6, label)
	}
}

func TestNewCodeUnderFaultsIsRewardedOnce(t *testing.T) {
	probed, err := opened(t, t.TempDir()).programs.Probed(t.Context())
	require.NoError(t, err)
	s := &Search{programs: probed, corpus: newCorpus()}
	const restart = 8 * time.Second
	c := small(scenarios.Plan{
		scenarios.At(6*time.Second, scenarios.Crash(scenarios.Node(2))),
		scenarios.At(restart, scenarios.Restart(scenarios.Victims)),
	}, writers)
	c.Scenario.Lasts = 15 * time.Second
	run := func() Entry {
		entries, err := s.run(t.Context(), round{trunk: c, known: s.corpus.known()})
		require.NoError(t, err)
		require.NoError(t, s.corpus.Record(entries))
		return entries[0]
	}
	isCode := func(f Feature) bool { return f.Sort() == search.CodeUnderFaults }
	require.True(t, slices.ContainsFunc(run().Features, isCode), "the recovery is new code")
	require.False(t, slices.ContainsFunc(run().Features, isCode))
}
