package timings_test

import (
	"context"
	"flag"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/simulated"
	"muster/internal/runner/timings"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/model/timing"
	"muster/scenarios"
	"muster/sim/trace"
)

// To look at one experiment closely: go test ./internal/runner/timings -v -run Experiments -experiment
// isolate-leader-20s -seed 7
var (
	seedFlag       = flag.Uint64("seed", 1, "the seed of the experiments' runs")
	experimentFlag = flag.String("experiment", "", "run this experiment instead of those that stand for all")
)

var buildGuests = sync.OnceValues(func() (*simulated.Programs, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return nil, err
	}
	return simulated.BuildPrograms(context.Background(), root)
})

// guests returns the programs for simulated machines, which are built once for all tests.
func guests(t *testing.T) *simulated.Programs {
	slow.Test(t, "it simulates several minutes")
	programs, err := buildGuests()
	require.NoError(t, err)
	return programs
}

// measureOnce runs an experiment once and measures it.
func measureOnce(t *testing.T, name string, seed uint64, defects ...string) []timing.Row {
	t.Helper()
	experiment := named(t, name)
	return playedAs(t, experiment.Profile, experiment, seed, defects...)
}

func named(t *testing.T, name string) timings.Experiment {
	t.Helper()
	catalog := timings.Catalog()
	at := slices.IndexFunc(catalog, func(e timings.Experiment) bool { return e.Name == name })
	require.GreaterOrEqual(t, at, 0, "there is no experiment %s", name)
	return catalog[at]
}

// playedAs does so with nodes of a profile that may be another than the experiment's.
func playedAs(
	t *testing.T, profile scenarios.Profile, experiment timings.Experiment, seed uint64, defects ...string,
) []timing.Row {
	t.Helper()
	experiment.Profile = profile
	return timings.Table(sampled(t, experiment, seed, defects...))
}

// sampled runs an experiment once and returns what it measured.
func sampled(
	t *testing.T, experiment timings.Experiment, seed uint64, defects ...string,
) map[timing.Key]timing.Samples {
	t.Helper()
	programs := guests(t)
	folder := run.Folder(filepath.Join(t.TempDir(), "run"))
	stage := simulated.New(programs, simulated.Options{Trace: trace.None})
	defer func() { require.NoError(t, stage.Close()) }()
	scenario := experiment.Scenario(seed)
	scenario.Cluster = scenario.Cluster.With(defects...)
	_, err := scenarios.Drive(t.Context(), stage, scenario, seed, folder)
	require.NoError(t, err)
	samples, err := experiment.Measure(folder)
	require.NoError(t, err)
	return samples
}

func find(t *testing.T, rows []timing.Row, quantity, at string) timing.Row {
	t.Helper()
	i := slices.IndexFunc(rows, func(r timing.Row) bool { return r.Quantity == quantity && r.At == at })
	require.GreaterOrEqual(t, i, 0, "no row of %s, %s", quantity, at)
	return rows[i]
}

// What was measured of a real cluster is found, and what lies outside its spread has a reason. `make timings` has all
// experiments, with many seeds.
func TestExperiments(t *testing.T) {
	names := []string{"expiry", "visibility", "pause", "udp-push", "nacos1-expiry", "nacos1-udp-push"}
	if *experimentFlag != "" {
		names = []string{*experimentFlag}
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// Some rows have one sample a run, which may be an outlier. The median of three runs is not.
			pooled, experiment := map[timing.Key]timing.Samples{}, named(t, name)
			for i := range uint64(3) {
				timings.Merge(pooled, sampled(t, experiment, *seedFlag+i))
			}
			compared := 0
			for _, row := range timings.Table(pooled) {
				t.Logf("%-16s %s: %v | %v %s", row.Standing(), row.Key, row.Measured, row.Simulated, row.Reason)
				require.False(t, row.Unexplained(), "%s: measured %v, simulated %v", row.Key,
					row.Measured, row.Simulated)
				if row.Standing() != timing.Unmeasured {
					compared++
				}
			}
			require.NotZero(t, compared)
		})
	}
}

// What surprised in the real cluster comes up with the switches that bring it back, and does not without them.
func TestSurprises(t *testing.T) {
	const (
		kept      = "consensus/keepBrokenConnections"
		forwarded = "consensus/forwardToFormerLeader"
	)
	believing := []string{"distro/deleteFromAnyone", "distro/changeFromAnyone", "liveness/takeOverLastBeats"}
	// value is the only sample of a row.
	value := func(t *testing.T, rows []timing.Row, quantity, at string) float64 {
		samples := find(t, rows, quantity, at).Simulated
		require.Equal(t, 1, samples.Count())
		return samples.Summary().Median
	}
	t.Run("a follower is cut off for 60 s", func(t *testing.T) {
		t.Parallel()
		const experiment, caughtUp, removed, refused = "isolate-follower-60s",
			"after the heal: persistent instances caught up",
			"after the heal: living HTTP instances removed", "refused writes that are listed in the end"
		right := measureOnce(t, experiment, 1)
		require.Less(t, value(t, right, caughtUp, "isolated"), 15.0,
			"raft tries a peer that has failed often every 10 s")
		require.Zero(t, value(t, right, removed, "any node"))
		require.Zero(t, value(t, right, refused, "all nodes"))

		broken := measureOnce(t, experiment, 1, kept, forwarded)
		require.Greater(t, value(t, broken, caughtUp, "isolated"), 35.0, "a healed cut is not healed for raft")
		require.Greater(t, value(t, broken, refused, "all nodes"), 100.0, "refused writes come true")
		require.Zero(t, value(t, broken, "acknowledged writes missing in the end", "all nodes"))

		broken = measureOnce(t, experiment, 1, believing...)
		require.NotZero(t, value(t, broken, removed, "any node"), "a heal removes the living")
	})
	t.Run("a follower of nodes like those of 1.x is cut off for 60 s", func(t *testing.T) {
		t.Parallel()
		// Whether the living are removed or only turn unhealthy differs from seed to seed.
		harm := func(defects ...string) (caughtUp, harmed, refused float64) {
			rows := playedAs(t, scenarios.Nacos1, named(t, "isolate-follower-60s"), 1, defects...)
			harmed = value(t, rows, "after the heal: living HTTP instances removed", "any node") +
				value(t, rows, "after the heal: living HTTP instances turned unhealthy", "any node")
			return value(t, rows, "after the heal: persistent instances caught up", "isolated"), harmed,
				value(t, rows, "refused writes that are listed in the end", "all nodes")
		}
		caughtUp, harmed, refused := harm()
		require.Less(t, caughtUp, 15.0)
		require.Zero(t, harmed)
		require.Zero(t, refused)
		caughtUp, harmed, refused = harm(slices.Concat(believing, []string{kept, forwarded})...)
		require.Greater(t, caughtUp, 35.0)
		require.NotZero(t, harmed)
		require.NotZero(t, refused)
	})
	t.Run("a leader is cut off for 20 s", func(t *testing.T) {
		t.Parallel()
		const experiment, unhealthy = "isolate-leader-20s", "after the heal: living HTTP instances turned unhealthy"
		require.Zero(t, value(t, measureOnce(t, experiment, 1), unhealthy, "any node"))
		require.NotZero(t, value(t, measureOnce(t, experiment, 1, believing...), unhealthy, "any node"),
			"a heal turns the living unhealthy")
	})
	t.Run("a link is cut for 60 s", func(t *testing.T) {
		t.Parallel()
		removed := func(defects ...string) int {
			return find(t, measureOnce(t, "one-way", 1, defects...), "removed: living HTTP instance",
				"third node").Simulated.Summary().N
		}
		require.Zero(t, removed())
		disagreeing := slices.Concat(believing, []string{"openapi/refusesForwarded", "membership/trustsOwnView"})
		require.NotZero(t, removed(disagreeing...), "who sees everybody drops the living, too")
	})
	t.Run("an owner of nodes like those of 1.x is killed", func(t *testing.T) {
		t.Parallel()
		removed := func(defects ...string) int {
			return find(t, measureOnce(t, "nacos1-kill-leader", 1, defects...),
				"beating instance of dead owner removed", "survivor").Simulated.Summary().N
		}
		require.Zero(t, removed())
		require.NotZero(t, removed("liveness/takeOverLastBeats"), "its heirs remove whom they have not heard")
	})
	t.Run("leaders are cut off one after the other", func(t *testing.T) {
		t.Parallel()
		const experiment = "isolate-leader-20s-soon-after-60s"
		known := func(defects ...string) timing.Samples {
			return find(t, measureOnce(t, experiment, 1, defects...), "new leader known", "follower").Simulated
		}
		right := known()
		require.Zero(t, right.Never)
		require.Less(t, right.Summary().Greatest, 10.0)
		require.Zero(t, known(kept).Summary().N, "a majority has no leader for as long as the cut lasts")
	})
	t.Run("a node starts slowly", func(t *testing.T) {
		t.Parallel()
		removed := func(defects ...string) timing.Samples {
			return find(t, measureOnce(t, "restart-one", 1, append(defects, "membership/startsSlowly")...),
				"after the start: living HTTP instances removed", "others").Simulated
		}
		require.Zero(t, removed().Summary().Greatest)
		require.NotZero(t, removed(believing...).Summary().Median, "its start removes the living everywhere")
	})
}

func TestEveryMeasurementBelongsToAnExperiment(t *testing.T) {
	names := map[string]bool{}
	for _, e := range timings.Catalog() {
		require.False(t, names[e.Name], "%s twice", e.Name)
		names[e.Name] = true
		require.NoError(t, e.Scenario(1).Validate())
		require.NotEqual(t, e.Scenario(1).Load, e.Scenario(2).Load, "%s is not shifted", e.Name)
		require.True(t, strings.HasSuffix(e.Claim, "."), e.Claim)
	}
	for _, key := range timings.Measured() {
		require.True(t, names[key.Experiment], key)
	}
}

func TestEveryReasonIsOfAKnownKind(t *testing.T) {
	kinds := timing.Kinds()
	for _, key := range timings.Measured() {
		for _, value := range []float64{-1000, 1000} {
			for _, row := range timings.Table(map[timing.Key]timing.Samples{key: {Values: []float64{value}}}) {
				if row.Key == key && row.Reason != "" {
					require.Contains(t, kinds, row.Kind, row.Reason)
				}
			}
		}
	}
}
