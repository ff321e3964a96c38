package findings_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/findings"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// TestEtcdIsDeterministic runs three etcd members with the official client, and kills one. Two runs with the same seed
// must be identical.
func TestEtcdIsDeterministic(t *testing.T) {
	slow.Campaign(t, "the replay of etcd in TestMatrixOfSystemsAndCommands")
	finding, err := findings.Find("etcd#20221")
	require.NoError(t, err)
	short := finding.Scenario
	short.Plan = scenarios.Plan{scenarios.At(6*time.Second, scenarios.Kill(scenarios.Node(1)))}
	short.Load.Stop, short.Lasts = 10*time.Second, 15*time.Second
	short.Load.Subscribers, short.Load.ReadShare = 4, 0.3
	short.Expect[verdict.KeysLinearizable] = verdict.Holds
	hashes := map[string]bool{}
	for range 2 {
		folder, r := drive(t, finding, finding.Has, short)
		hashes[r.TraceHash] = true
		verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
		require.NoError(t, err)
		for _, v := range verdicts {
			require.Equal(t, verdict.Holds, v.Outcome, v.String())
		}
		t.Logf("%v simulated in %v of processor time", r.Lasted, r.Cost.CPU)
	}
	require.Len(t, hashes, 1)
}

func TestEtcdVerifiesItselfOnlyAsAStore(t *testing.T) {
	for name, want := range map[string]bool{"etcd-store": true, "etcd#20221": false} {
		finding, err := findings.Find(name)
		require.NoError(t, err)
		require.Equal(t, want, slices.Contains(finding.Server(finding.Has).Env, "ETCD_VERIFY=assert"), name)
	}
}
