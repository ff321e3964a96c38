package scenarios_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/scenarios"
	"muster/sim/trace"
)

// Each incident's story describes it, and every figure in the story is computed again from the run's records.
func TestStoriesAgreeWithTheHistory(t *testing.T) {
	expected := map[string]string{
		"clients-paused": `^5 instances expired .* All were back by .* all 5 live instances were missing .* ` +
			`The clients were paused from 9.0 s to 50.0 s\.`,
		"nodes-start-empty": `^From .* live instances were missing.* No call succeeded from 9\.\d s to `,
		"nodes-move": `n3 was asked to shut down at 4.0 s and was restarted with another address at 7.0 s\..* ` +
			`another address at 14.0 s\..* another address at 21.0 s\.`,
		"snapshot-among-noise": `^From .* until the end, \d+ persistent instances were .* to 10.0 s, with resets\. ` +
			`n\d restored a snapshot at .* The timeline also has, .* clock-jump faults`,
		"long-cut": `persistent instances were .* e1 fell silent at 9\.\d s\.`,
	}
	all, err := scenarios.ReadFile("testdata/stories.json")
	require.NoError(t, err)
	require.Len(t, all, len(expected))
	for _, scenario := range all {
		t.Run(scenario.Name, func(t *testing.T) {
			t.Parallel()
			_, folder := runOnce(t, scenario, *seedFlag, trace.None)
			_, _, err := checker.JudgeFolder(t.Context(), folder)
			require.NoError(t, err)
			story, _, err := checker.ReadStory(folder)
			require.NoError(t, err)
			var texts []string
			for _, sentence := range story {
				texts = append(texts, sentence.Text)
			}
			t.Log("\n" + strings.Join(texts, "\n"))
			require.Regexp(t, expected[scenario.Name], strings.Join(texts, " "))
			if scenario.Name == "clients-paused" {
				require.NotContains(t, strings.Join(texts, " "), "No call", "nobody called")
			}
			auditStory(t, folder)
		})
	}
}
