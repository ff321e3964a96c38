package explore

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner/findings"
	"muster/internal/runner/system/source"
	"muster/internal/search/control"
	"muster/internal/search/explore"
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
	held := map[verdict.Property]int{
		verdict.OneLeader: 3, verdict.Running: 3, verdict.Asserted: 3, verdict.Unblocked: 3,
	}
	require.False(t, judgedClients(explore.Progress{Held: held}))
	held[verdict.Kept] = 1
	require.True(t, judgedClients(explore.Progress{Held: held}))
}

func TestControlBlamesANodeOnlyOnEvidence(t *testing.T) {
	type tally = control.Tally
	for _, c := range []struct {
		other, own tally
		want       string
	}{
		{tally{Same: 5, Passed: 1}, tally{Passed: 6}, "your node: 5 .*1 passed.*probably in your node"},
		{tally{Same: 4, Otherwise: 1, Passed: 1}, tally{Passed: 6}, "your node: 4 .*1 passed.*does not show"},
		{tally{Same: 1, Passed: 5}, tally{Passed: 6}, "own node: .*6 passed.*does not show"},
		{tally{Same: 6}, tally{Undecided: 2, Passed: 4}, "2 undecided, 4 passed.*does not show"},
		{tally{Same: 6}, tally{Same: 1, Passed: 5}, "5 passed.*may be the case or the protocol"},
		{tally{Same: 6}, tally{Otherwise: 1, Passed: 5}, "does not show"},
	} {
		require.Regexp(t, c.want, describeOwnNode(c.other, c.own), c)
	}
}

func TestASearchNamesWhatItHasNotJudged(t *testing.T) {
	consul, err := source.Spec{Registry: "consul"}.Resolve()
	require.NoError(t, err)
	s := Search{Spec: consul.Spec, Ignored: []string{"expiry"}}
	held := explore.Progress{Held: map[verdict.Property]int{verdict.Durable: 1}}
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

func TestOnlyItsSymptomEndsTheSearchForABug(t *testing.T) {
	s := Search{Patience: 10, StopAfter: 1, bug: findings.All()[0]}
	failure := &explore.Failure{}
	p := explore.Progress{Findings: []explore.Finding{{Entry: explore.Entry{Failure: failure}}}}
	require.Empty(t, s.enough(p))
	failure.ShowsBug = true
	require.Contains(t, s.enough(p), "a run failed")
}

func TestASearchKeepsTheCorpusOfAnEarlierRelease(t *testing.T) {
	for registry, former := range map[string]string{
		"etcd@3.6.16": "explore-hunt-etcd-3.6.16", "etcd-store@3.6.16": "explore-hunt-etcd-v3.6.16",
		"etcd-store": "explore-hunt-etcd", "raft": "explore-hunt-raft",
	} {
		var given source.Spec
		given.Select(registry)
		resolved, err := given.Resolve()
		require.NoError(t, err)
		s := Search{Spec: resolved.Spec, Out: t.TempDir()}
		for _, folder := range []string{filepath.Join(s.Out, former), s.folder()} {
			require.NoError(t, os.Mkdir(folder, 0o755))
			require.NoError(t, os.WriteFile(filepath.Join(folder, explore.JournalFile), nil, 0o644))
			require.Equal(t, folder, s.folder(), registry)
		}
	}
}
