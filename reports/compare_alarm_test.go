package reports

import (
	"compress/gzip"
	"encoding/json"
	"hash/crc32"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// world draws runs that resemble real ones. Its sample is a frozen baseline of the catalog.
type world struct {
	random *rand.Rand
	real   Set
}

func newWorld(t *testing.T, seed uint64) *world {
	return &world{rand.New(rand.NewPCG(seed, 0)), realRuns(t, "sample-runs")}
}

// realRuns reads a compressed baseline file of testdata.
func realRuns(t *testing.T, name string) (real Set) {
	file, err := os.Open("testdata/" + name + ".json.gz")
	require.NoError(t, err)
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	require.NoError(t, err)
	require.NoError(t, json.NewDecoder(unpacked).Decode(&real))
	return real
}

// withSeeds returns the runs of a set at some indexes of its seeds. It omits the figures that some seeds lack.
func withSeeds(all Set, indexes []int) (part Set) {
	slices.Sort(indexes)
	for _, s := range all.Scenarios {
		one := s
		one.Seeds, one.Figures = nil, nil
		for _, i := range indexes {
			one.Seeds = append(one.Seeds, s.Seeds[i])
		}
		for _, f := range s.Figures {
			if values := f.Values; len(values) == len(s.Seeds) {
				f.Values = nil
				for _, i := range indexes {
					f.Values = append(f.Values, values[i])
				}
				one.Figures = append(one.Figures, f)
			}
		}
		part.Scenarios = append(part.Scenarios, one)
	}
	return part
}

// The sample has six scenarios with 16 seeds. Some figures, such as the time of the first election, depend only on the
// seed.
func TestRealRunsOfOneBuildAreNoWorseWithOtherSeeds(t *testing.T) {
	all, random, alarms := realRuns(t, "shared-seeds"), rand.New(rand.NewPCG(3, 0)), 0
	for i := range 20 {
		order, n := random.Perm(16), []int{3, 5, 6, 8}[i%4]
		comparison := Compare(withSeeds(all, order[:n]), withSeeds(all, order[n:2*n]))
		if isWorse(comparison) {
			alarms++
		}
	}
	require.LessOrEqual(t, alarms, 1)
}

func TestRealSlowElectionsAreFoundWithEightSeeds(t *testing.T) {
	all, slow := realRuns(t, "shared-seeds"), realRuns(t, "slow-elections")
	for name, indexes := range map[string][]int{
		"the same seeds": {0, 1, 2, 3, 4, 5, 6, 7}, "other seeds": {8, 9, 10, 11, 12, 13, 14, 15},
		"overlapping seeds": {4, 5, 6, 7, 8, 9, 10, 11}, "more seeds": {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13},
	} {
		comparison := Compare(withSeeds(all, indexes), slow)
		found := comparison.Regressions
		require.NotEmpty(t, found, name)
		require.Contains(t, found[0].Sentence(), "lections take", name)
	}
}

// set draws a number of runs of some scenarios. A run is one of the real ones, so that what goes together there does so
// here, with each figure moved by the difference of two others: what is constant stays so, what is often 0 is so here,
// and outliers come as often. A seed stands for the same real seeds in every scenario, so scenarios depend on each
// other as they really do.
func (w *world) set(scenarios []int, runs int) Set {
	var seeds []uint64
	for range runs {
		seeds = append(seeds, w.random.Uint64())
	}
	slices.Sort(seeds)
	set := Set{Format: SetFormat}
	for _, at := range scenarios {
		one := w.real.Scenarios[at]
		one.Seeds, one.Figures = seeds, nil
		for _, f := range w.real.Scenarios[at].Figures {
			values, name := f.Values, uint64(crc32.ChecksumIEEE([]byte(f.Name)))
			f.Values = nil
			for _, seed := range seeds {
				ofFigure := rand.New(rand.NewPCG(seed, name))
				noise := values[ofFigure.IntN(len(values))] - values[ofFigure.IntN(len(values))]
				value := values[seed%uint64(len(values))] + noise/2
				if f.Unit == "operations" {
					value = math.Round(value)
				}
				f.Values = append(f.Values, max(0, value))
			}
			one.Figures = append(one.Figures, f)
		}
		set.Scenarios = append(set.Scenarios, one)
	}
	return set
}

func (w *world) some(scenarios int) []int { return w.random.Perm(len(w.real.Scenarios))[:scenarios] }

// thoroughness multiplies how many comparisons are drawn; 20 takes some minutes of processor time and shows the same.
const thoroughness = 1

func TestUnchangedCodeRaisesNoAlarm(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	w := newWorld(t, 1)
	comparisons, alarms := 0, 0
	for _, size := range []struct{ scenarios, baseline, current, times int }{
		{1, 3, 3, 100}, {1, 5, 5, 100}, {1, 8, 8, 100}, {1, 12, 4, 100}, {2, 8, 8, 100}, {2, 20, 3, 100}, {6, 5, 5, 50},
		{6, 12, 4, 50}, {6, 8, 8, 50},
		{6, 40, 40, 10}, {45, 2, 2, 10}, {45, 3, 3, 10}, {45, 5, 5, 10}, {45, 8, 8, 10},
		{45, 20, 1, 10}, {45, 20, 6, 10},
	} {
		of := 0
		for range size.times * thoroughness {
			some := w.some(size.scenarios)
			comparison := Compare(w.set(some, size.baseline), w.set(some, size.current))
			if isWorse(comparison) {
				of++
			}
		}
		t.Logf("%d of %d raise an alarm: %d scenarios, %d runs against %d",
			of, size.times*thoroughness, size.scenarios, size.current, size.baseline)
		comparisons, alarms = comparisons+size.times*thoroughness, alarms+of
	}
	require.LessOrEqual(t, alarms*100, comparisons, "at most 1 in 100")
}

func TestRealRegressionsAreFound(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	w := newWorld(t, 2)
	whole := w.some(len(w.real.Scenarios))
	for name, c := range map[string]struct {
		scenarios         []int
		baseline, current int
		changed           string // the scenario in which the figure changes; empty: in all
		figure            string
		factor            float64
	}{
		"one scenario, eight against eight, a failover takes twice as long": {
			w.named("leader-isolated"), 8, 8, "", "failover_ms", 2,
		},
		"two scenarios, writes are slower by a quarter in one": {
			w.named("leader-killed", "split"), 8, 8, "split", "persistent_write_latency_p50_ms", 1.25,
		},
		"the catalog, five against five, all writes slower by a sixth": {
			whole, 5, 5, "", "persistent_write_latency_p50_ms", 1.16,
		},
		"the catalog, five against five, all failovers longer by half": {whole, 5, 5, "", "failover_ms", 1.5},
		"the catalog, six against twenty, all failovers longer by half": {
			whole, 20, 6, "", "failover_ms", 1.5,
		},
		"the catalog, six against twenty, writes slower in one scenario": {
			whole, 20, 6, "calm", "persistent_write_latency_p50_ms", 1.25,
		},
		"the catalog, six against twenty, a failover takes twice as long in one": {
			whole, 20, 6, "leader-isolated", "failover_ms", 2,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, found := newWorld(t, 3), 0 // the subtests run in any order
			const times = 10 * thoroughness
			for range times {
				baseline, current := w.set(c.scenarios, c.baseline), w.set(c.scenarios, c.current)
				for _, scenario := range current.Scenarios {
					for _, f := range scenario.Figures {
						if f.Name == c.figure && (c.changed == "" || c.changed == scenario.Scenario) {
							for i := range f.Values {
								f.Values[i] *= c.factor
							}
						}
					}
				}
				comparison := Compare(baseline, current)
				if isWorse(comparison) {
					found++
				}
			}
			t.Logf("found in %d of %d", found, times)
			require.GreaterOrEqual(t, found*10, times*8, "at least 8 in 10")
		})
	}
}

func (w *world) named(names ...string) (scenarios []int) {
	for i, s := range w.real.Scenarios {
		if slices.Contains(names, s.Scenario) {
			scenarios = append(scenarios, i)
		}
	}
	return scenarios
}
