package explore

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/harness/runner"
	"muster/internal/system/source"
	"muster/model/run"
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

func TestControlBlamesANodeOnlyOnEvidence(t *testing.T) {
	// Each letter is a run: it violates no-ghost (F) or kept (K), is undecided (u) or unplayable (x), passes (.), or
	// its clients exit (E).
	count := func(failed checker.Property, runs string) tally {
		var results []runner.Result
		for _, letter := range runs {
			result := runner.Result{Verdicts: []checker.Verdict{{Property: checker.NoGhost, Outcome: checker.Holds}}}
			switch v := &result.Verdicts[0]; letter {
			case 'F':
				v.Outcome, v.Reason = checker.Violated, "why"
			case 'K':
				v.Property, v.Outcome = checker.Kept, checker.Violated
			case 'u':
				v.Outcome = checker.Undecided
			case 'x':
				result.Run.Interrupted, result.Run.End.Kind = "no leader", run.InjectionFailed
			case 'E':
				result.Run.Interrupted, result.Run.End.Kind = "the clients exited", run.Exited
			}
			results = append(results, result)
		}
		return tallyOf(failed, results)
	}
	for _, c := range []struct {
		failed           checker.Property
		other, own, want string
	}{
		{checker.NoGhost, "FFFFF.", "......", "your node: 5 .*1 passed.*probably in your node"},
		{checker.NoGhost, "FFFFK.", "......", "your node: 4 .*1 passed.*does not show"},
		{checker.NoGhost, "F.....", "......", "own node: .*6 passed.*does not show"},
		{checker.NoGhost, "FFFFFF", "ux....", "2 undecided, 4 passed.*does not show"},
		{checker.NoGhost, "FFFFFF", ".....F", "may be the case or the protocol"},
		{checker.NoGhost, "FFFFFF", ".....K", "does not show"},
		{"", "EEEEEE", "......", "probably in your node"},
		{"", "EEEEEE", ".....E", "5 passed.*may be the case or the protocol"},
	} {
		require.Regexp(t, c.want, describeOwnNode(count(c.failed, c.other), count(c.failed, c.own)), c)
	}
}

func TestASearchNamesWhatItHasNotJudged(t *testing.T) {
	consul, err := source.Spec{Registry: "consul"}.Resolve()
	require.NoError(t, err)
	s := Search{Spec: consul.Spec, Ignored: []string{"expiry"}}
	held := explore.Progress{Held: map[checker.Property]int{checker.Durable: 1}}
	why := map[string]string{}
	for _, o := range s.unjudged(consul.Description, held, nil) {
		why[o.What] = o.Why
	}
	require.Subset(t, why, map[string]string{
		"expiry": "--ignore", "kept": "muster knows of no such promise by consul",
		"no-loss": "consul promises it, but it held in no run so far",
	})
	require.NotContains(t, why, "durable")
}
