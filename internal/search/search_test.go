package search

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/runner"
	"muster/scenarios/explore"
)

func TestWhenASearchEnds(t *testing.T) {
	s := Search{Patience: 10, StopAfter: 2, Runs: 50}
	for want, p := range map[string]explore.Progress{
		"^$":                          {Runs: 49, Quiet: 9, Findings: make([]explore.Finding, 1)},
		"no run after run 20 reached": {Runs: 30, Quiet: 10},
		"--runs":                      {Runs: 50},
		"--stop-after 3":              {Findings: make([]explore.Finding, 2)},
	} {
		require.Regexp(t, want, s.enough(p))
	}
}

func TestPropertiesOfNodesAloneDoNotPassASearch(t *testing.T) {
	held := map[checker.Property]int{
		checker.OneLeader: 3, checker.Running: 3, checker.Asserted: 3, checker.Unblocked: 3,
	}
	require.False(t, judgedClients(explore.Progress{Held: held}))
	held[checker.Kept] = 1
	require.True(t, judgedClients(explore.Progress{Held: held}))
}

func TestDescribeOwn(t *testing.T) {
	for want, outcomes := range map[string][2]checker.Outcome{
		"does not fail this case: no-ghost: holds (why)":   {checker.Holds, checker.Undecided},
		"leaves this case open: no-ghost: undecided (why)": {checker.Undecided, checker.Holds},
		"fails this case too: no-ghost is violated: why":   {checker.Violated, checker.Holds},
		"fails this case too: kept is violated: why":       {checker.Holds, checker.Violated},
	} {
		result := runner.Result{Verdicts: []checker.Verdict{
			{Property: checker.NoGhost, Outcome: outcomes[0], Reason: "why"},
			{Property: checker.Kept, Outcome: outcomes[1], Reason: "why"},
		}}
		require.Equal(t, "muster's own node "+want, describeOwn(checker.NoGhost, result))
	}
}
