package explore

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

func TestASearchRunsAndVariesTheTrialsOfEachFamily(t *testing.T) {
	slow.Test(t, "it surveys the families")
	s := opened(t, t.TempDir())
	first := slices.IndexFunc(usualCycle, func(t turn) bool { return t.kind == trialRound })
	require.NotNil(t, s.planned(first).trial)
	require.Empty(t, s.trials.passes, "planning makes no survey")
	for number, family := range s.trials.families {
		entries, err := s.run(t.Context(), round{trial: &number})
		require.NoError(t, err)
		parent := entries[0]
		require.Equal(t, family.Name, parent.Special)
		require.Equal(t, facts.SearchedScenario, parent.Scenario.Name)
		require.NoError(t, domain{}.CheckEntry(parent))
		require.Nil(t, parent.Failure)
		require.False(t, parent.missed, "the survey has foreseen the call")
		if variations := s.variations(t, parent); len(variations) > 0 {
			forked, err := s.run(t.Context(), round{trunk: parent.Case, branches: variations[:1]})
			require.NoError(t, err)
			alone, err := s.Try(t.Context(), variations[0].Case)
			require.NoError(t, err)
			require.Equal(t, alone, forked[0], "the saved scenario repeats the fork")
		}
	}
	require.Positive(t, s.Progress().Novel)
}

func TestATrialLacksTheIgnoredProperties(t *testing.T) {
	calm, err := scenarios.Find("calm")
	require.NoError(t, err)
	restricted, isValid := Space{Ignored: []verdict.Property{verdict.Converged}}.Restrict(calm)
	require.True(t, isValid)
	require.NotContains(t, restricted.Expect, verdict.Converged)
	require.Contains(t, calm.Expect, verdict.Converged)
}

func TestASurveyHasTheLoadOfItsRestrictedBranches(t *testing.T) {
	space := Space{Only: []string{"every-place"}, Ignored: []verdict.Property{verdict.Linearizable}}
	for _, survey := range space.Families()[0].Members() {
		restricted, _ := space.Restrict(survey.Scenario)
		require.Equal(t, restricted.Load, survey.Scenario.Load)
		require.NotContains(t, survey.Scenario.Expect, verdict.Linearizable)
	}
}

func TestAVariationOfATrialHasTheBoundsAndFaultsThatSuitIt(t *testing.T) {
	c := Case{Scenario: scenarios.Families()[0].Members()[0].Scenario, Trial: true}
	require.True(t, Space{}.suits(&c, run.KindSlowLink))
	c.Scenario.Harsh = true
	c.Scenario.Cluster.Settings = map[string]string{"sync-bytes": "1"}
	require.False(t, Space{}.suits(&c, run.KindSlowLink))
	c.allowAnyFaults()
	require.Equal(t, history.DefaultBounds().Detect, c.Scenario.Bounds.Detect)
	require.Equal(t, history.DefaultBounds().Sync, c.Scenario.Bounds.Sync)
}

func TestASearchStartsOnlyFromFamiliesThatItHas(t *testing.T) {
	only := Space{Only: []string{"every-place"}}
	require.NoError(t, only.Validate())
	require.Len(t, only.Families(), 1)
	require.ErrorContains(t, Space{Only: []string{"split"}}.Validate(), `only from a family, got "split"`)
	only.Preempting = scenarios.PreemptAll
	require.ErrorContains(t, only.Validate(), "every-place does not apply")
}
