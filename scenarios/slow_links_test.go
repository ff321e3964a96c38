package scenarios_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

func TestLeadersOnSlowLinks(t *testing.T) {
	slow.Test(t, "it makes a run for each case and seed")
	t.Parallel()
	const (
		load      = "tolerances: []\nload: {persistent_clients: 3, ephemeral_clients: 4, operations_per_second: 3}\n"
		slowLinks = "plan:\n  - {at: 15s, fault: {kind: slow-link, delay: %s}}\n"
		crash     = "  - {at: 25s, fault: {kind: crash, on: leader}}\n"
	)
	at350 := fmt.Sprintf(slowLinks, "350ms")
	for _, c := range []struct {
		name, text string
		seeds      int
		want       verdict.Outcome
	}{
		{"the leader stays", load + "objectives: {elections: 0}\n" + at350, 2, verdict.Holds},
		// The bound is 5 s and six round trips. Without the rule for rivals, about one seed in eight splits the votes.
		{"it is replaced", load + "objectives: {leaderless: 9200ms}\n" + at350 + crash, 16, verdict.Holds},
		{"no leader stays", "expect: {linearizable: holds}\n" + fmt.Sprintf(slowLinks, "900ms"), 1, verdict.Undecided},
	} {
		for seed := range uint64(c.seeds) {
			t.Run(fmt.Sprint(c.name, " ", seed+1), func(t *testing.T) {
				t.Parallel()
				path := filepath.Join(t.TempDir(), "slow.yaml")
				require.NoError(t, os.WriteFile(path, []byte(c.text), 0o600))
				read, err := scenarios.ReadFile(path)
				require.NoError(t, err)
				_, folder := runOnce(t, read[0], seed+1, trace.None)
				verdicts := verdictsOn(t, read[0], seed+1, folder)
				require.Equal(t, c.want, verdicts[verdict.Available].Outcome, "%s", verdicts[verdict.Available])
				for _, v := range verdicts {
					require.True(t, v.Objective == nil || v.AsExpected(), "%s", v)
				}
			})
		}
	}
}
