package explore

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/cmd/muster/explore/discovery"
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

func TestPatienceDoesNotEndTheSearchForABug(t *testing.T) {
	s := Search{Patience: 10, StopAfter: 1, Runs: 50, bug: findings.All()[0]}
	require.Empty(t, s.enough(explore.Progress{Runs: 49, Quiet: 48}))
}

func TestOnlyItsPropertyPassesTheSearchForABug(t *testing.T) {
	s := Search{bug: findings.Finding{Property: verdict.Durable}}
	require.Error(t, s.checkJudged(explore.Progress{Runs: 3, Idle: 3}))
	require.Error(t, s.checkJudged(explore.Progress{Held: map[verdict.Property]int{verdict.Kept: 1}}))
	require.NoError(t, s.checkJudged(explore.Progress{Held: map[verdict.Property]int{verdict.Durable: 1}}))
}

func TestEachFirstSeedOfABugHasItsOwnCorpus(t *testing.T) {
	s := Search{bug: findings.All()[0]}
	usual := s.folder()
	s.Seed = new(uint64(1))
	require.Equal(t, usual, s.folder())
	s.Seed = new(uint64(4))
	require.Equal(t, usual+"-from4", s.folder())
}

func TestAControlSaysWhetherItFails(t *testing.T) {
	for want, tally := range map[string]control.Tally{
		"^the same 2 seeds passed":                 {Passed: 2},
		"fails too.*1 failed in the same way":      {Same: 1, Passed: 1},
		"fails too.*1 in another way":              {Otherwise: 1},
		"is undecided, with the same.*1 undecided": {Undecided: 1, Passed: 1},
	} {
		require.Regexp(t, want, describeSeeds(tally))
	}
}

func TestASearchOfAClientWithoutARunIsUndecided(t *testing.T) {
	var out strings.Builder
	err := Search{Stdout: &out}.searchClient(t.Context(), discovery.Test{Bug: discovery.All()[0]})
	require.Equal(t, exit.Failed, exit.Code(err))
	require.Regexp(t, `after 0 runs: the time limit`, out.String())
}

func TestASearchKeepsTheCorpusOfAnEarlierRelease(t *testing.T) {
	for registry, formers := range map[string][]string{
		"etcd":              {"explore-hunt-etcd", "explore-hunt-etcd-3.6.18"},
		"etcd-store":        {"explore-hunt-etcd", "explore-hunt-etcd-3.6.18"},
		"etcd-store@v3.7.4": {"explore-hunt-etcd"},
		"etcd@3.6.16":       {"explore-hunt-etcd-3.6.16"},
		"etcd-store@3.6.16": {"explore-hunt-etcd-v3.6.16"},
		"raft":              {"explore-hunt-raft"},
	} {
		var given source.Spec
		given.Select(registry)
		resolved, err := given.Resolve()
		require.NoError(t, err)
		require.Subset(t, Search{Spec: resolved.Spec}.formerFolders(), formers, registry)
	}
	require.NotContains(t, Search{}.formerFolders(), Search{}.folder())
}
