package scenarios_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
	"muster/sim/trace"
)

// Each run loses what was written before a power cut. The cluster then takes writes again, and clients overwrite the
// loss. durable must report it all the same, also for a registry that offers only local reads.
func TestDurableSeesALossThatIsOverwritten(t *testing.T) {
	slow.Test(t, "it makes many runs")
	t.Parallel()
	read, err := scenarios.ReadFile("testdata/all-data-lost.json")
	require.NoError(t, err)
	lyingDisks := read[0]
	neverSync := lyingDisks
	neverSync.Plan = slices.DeleteFunc(slices.Clone(neverSync.Plan), func(s scenarios.Step) bool {
		return s.Fault.Kind == run.KindLyingDisk || s.Fault.Kind == run.KindDiskRepair
	})
	neverSync.Cluster = neverSync.Cluster.With("storage/neverSync")
	// Without a snapshot the nodes lose their membership too, and never take a write again.
	neverSync.Cluster.Arguments = []string{"--snapshot-every", "40"}
	for name, c := range map[string]struct {
		scenario scenarios.Scenario
		seeds    uint64
	}{"lying disks": {lyingDisks, slow.Size[uint64](1, 5)}, "neverSync": {neverSync, 1}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := uint64(1); seed <= c.seeds; seed++ {
				_, folder := runOnce(t, c.scenario, seed, trace.None)
				in, _, err := checker.ReadInput(folder)
				require.NoError(t, err)
				const restart, recovered = 22 * time.Second, 42 * time.Second
				require.True(t, slices.ContainsFunc(in.History.Operations(), func(o model.Operation) bool {
					kind, _ := facts.KindOf(o.Invoked)
					return kind == facts.PersistentWrite && o.Invoked.T > restart && o.Completed.Phase == model.OK
				}), "seed %d: no write succeeded after the restart", seed)

				for _, reads := range []string{"linearizable", "local"} {
					v := checker.Judge(t.Context(), in, map[verdict.Property]verdict.Outcome{verdict.Durable: ""})[0]
					require.Equal(t, verdict.Violated, v.Outcome, "seed %d, %s reads: %s", seed, reads, v)
					first := v.Evidence[0]
					require.True(t, restart < first.T && first.T < recovered, "seed %d: %s", seed, first.Text)
					for i := range in.History.Records {
						in.History.Records[i].Read = model.ReadLocal
					}
				}
			}
		})
	}
}

// With hashicorp/raft's own handler for heartbeats, the former leader keeps a write that the others never get.
func TestAFormerLeaderAppendsNothingInItsSuccessorsTerm(t *testing.T) {
	t.Parallel()
	read, err := scenarios.ReadFile("testdata/former-leader.json")
	require.NoError(t, err)
	for seed := uint64(1); seed <= slow.Size[uint64](1, 4); seed++ {
		verdicts := judged(t, read[0], seed)
		for property := range read[0].Expect {
			require.Equal(t, verdict.Holds, verdicts[property].Outcome, "seed %d: %s", seed, verdicts[property])
		}
	}
}
