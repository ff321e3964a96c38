package against

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	"muster/checker/regression"
	"muster/internal/runner/coverage"
	"muster/internal/search/changes"
	"muster/scenarios"
)

func named(names string) (all []*candidate) {
	for name := range strings.FieldsSeq(names) {
		all = append(all, &candidate{scenario: scenarios.Scenario{Name: name}, seed: 1, minimum: 1})
	}
	return all
}

func TestOnlySuspectsGetFreshSeeds(t *testing.T) {
	c := &comparison{
		Options: Options{Limit: time.Hour}, began: time.Now(), source: &listed{named("same outlier slow")},
		worst: map[string]float64{},
	}
	elected := func(seed uint64, ms float64) *outcome {
		figure := measure.Figure{Name: "election_ms", Value: ms + float64(seed), Unit: "ms", LowerIsBetter: true}
		return &outcome{Sample: regression.Sample{Seed: seed, Figures: []measure.Figure{figure}}}
	}
	seeds := map[string][]uint64{}
	for next := c.next(); next.candidate != nil; next = c.next() {
		name := next.scenario.Name
		if next.changed = elected(next.seed, 2000); name == "slow" || name == "outlier" && next.seed == 1 {
			next.changed = elected(next.seed, 9000)
		}
		if next.paired {
			require.NotContains(t, seeds[name], next.seed)
			next.base, seeds[name] = elected(next.seed, 2000), append(seeds[name], next.seed)
		}
		c.record(next)
	}
	require.Len(t, seeds["same"], 1)
	require.Greater(t, len(seeds["outlier"]), 1)
	require.Greater(t, len(seeds["slow"]), len(seeds["outlier"]))
	require.Equal(t, 2*(1+len(seeds["outlier"])+len(seeds["slow"])), c.runs)
	require.Len(t, c.test.Report().Regressions, 1)
	require.Equal(t, "slow", c.test.Report().Regressions[0].Case)
}

func TestCasesWithRareChangedCodeComeFirst(t *testing.T) {
	a := aim{Targets: changes.Targets{
		Changed: coverage.Blocks{{File: "p/f.go", Function: "often"}, {File: "p/f.go", Function: "seldom"}},
	}}
	ran := map[string][]string{
		"elsewhere": {"p.other"}, "usual": {"p.often"}, "also": {"p.often", "p.other"}, "rare": {"p.seldom"},
	}
	require.False(t, a.relevant(ran["elsewhere"]))
	require.True(t, a.relevant(ran["also"]))
	cases := named("elsewhere unknown usual also rare")
	a.order(cases, func(c *candidate) ([]string, bool) { return ran[c.scenario.Name], ran[c.scenario.Name] != nil })
	require.Equal(t, named("rare usual also unknown elsewhere"), cases)
}

func TestADamagedCacheNeverReturnsAWrongValue(t *testing.T) {
	c, got := cache{folder: t.TempDir()}, 0
	c.write("key", 12345)
	require.True(t, c.read("key", &got))
	require.False(t, c.read("other", &got))
	require.False(t, cache{folder: c.folder, writeOnly: true}.read("key", &got))
	content, err := os.ReadFile(c.path("key"))
	require.NoError(t, err)
	for i := range content {
		content[i] ^= 1
		for _, damaged := range [][]byte{content, content[:i]} {
			require.NoError(t, os.WriteFile(c.path("key"), damaged, 0o666))
			require.True(t, !c.read("key", &got) || got == 12345)
		}
		content[i] ^= 1
	}
}
