package scenarios_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/story"
	"muster/checker/story/claim"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/reports"
	"muster/scenarios"
	"muster/sim/trace"
)

// Each incident's story describes it, and every figure in the story is computed again from the run's records.
func TestStoriesAgreeWithTheHistory(t *testing.T) {
	slow.Test(t, "it makes a run for each incident")
	expected := map[string]func(t *testing.T, summary, all []story.Sentence){
		"clients-paused": func(t *testing.T, _, all []story.Sentence) {
			require.Equal(t, claim.Flaws{facts.FlawMissing: 5}, firstClaim[claim.WrongLists](t, all).Flaws)
			require.Equal(t, run.KindPause, firstClaim[claim.Fault](t, all).Step.Kind)
			require.Equal(t, 5, firstClaim[claim.Expired](t, all).Instances)
			require.Equal(t, 5, firstClaim[claim.Back](t, all).Instances)
			require.Empty(t, claimsOf[claim.Outage](all), "nobody called")
		},
		"nodes-start-empty": func(t *testing.T, _, all []story.Sentence) {
			require.Equal(t, facts.FlawMissing, firstClaim[claim.WrongLists](t, all).Class)
			outage := firstClaim[claim.Outage](t, all)
			require.Equal(t, 9*time.Second, outage.From.Truncate(time.Second))
			require.Equal(t, claim.Down, outage.Causes[0].State)
			require.Len(t, outage.Causes[0].Nodes, 3)
		},
		"nodes-move": func(t *testing.T, _, all []story.Sentence) {
			require.Len(t, claimsOf[claim.Reboot](all), 3)
			require.Equal(t, run.KindMove, firstClaim[claim.Reboot](t, all).Boot.Kind)
		},
		"snapshot-among-noise": func(t *testing.T, summary, all []story.Sentence) {
			require.True(t, firstClaim[claim.WrongLists](t, summary).ToTheEnd)
			restored := firstClaim[claim.Circumstance](t, summary).Event.(claim.Logged)
			require.Equal(t, run.EventRaftSnapshot, restored.Event)
			require.True(t, firstClaim[claim.Preceded](t, summary).Shrinkable)
			require.Equal(t, "clock-jump fault", firstClaim[claim.Omitted](t, all).Classes[0].Class)
		},
		"long-cut": func(t *testing.T, _, all []story.Sentence) {
			require.True(t, slices.ContainsFunc(claimsOf[claim.WrongLists](all), func(c claim.WrongLists) bool {
				return c.Class == facts.FlawLost
			}))
			require.Equal(t, []string{"e1"}, firstClaim[claim.FellSilent](t, all).Clients)
		},
		"lost-writes": func(t *testing.T, _, all []story.Sentence) {
			require.Regexp(t, `^on n2, /data/\S+ lost its last \d+ of`, firstClaim[claim.Losses](t, all).Step.Losses)
		},
		"two-of-six-heartbeats": func(t *testing.T, _, all []story.Sentence) {
			missed := firstClaim[claim.MissedHeartbeats](t, all)
			require.Len(t, missed.Clients, 2)
			require.Equal(t, claim.Reason{Peer: "n1", State: claim.Down}, missed.Causes[0].Reason)
		},
	}
	all, err := scenarios.ReadFile("testdata/stories.json")
	require.NoError(t, err)
	require.Len(t, all, len(expected))
	for _, scenario := range all {
		t.Run(scenario.Name, func(t *testing.T) {
			t.Parallel()
			_, folder := runOnce(t, scenario, *seedFlag, trace.None)
			sentences := auditStory(t, folder)
			for _, s := range sentences {
				t.Log(s.Text)
			}
			expected[scenario.Name](t, reports.StorySummary(sentences), sentences)
		})
	}
}

func firstClaim[C claim.Claim](t *testing.T, sentences []story.Sentence) C {
	t.Helper()
	found := claimsOf[C](sentences)
	require.NotEmpty(t, found, "%T", found)
	return found[0]
}
