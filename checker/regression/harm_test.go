package regression

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	"muster/checker/verdict"
)

func TestAReportLeadsWithTheWorstHarm(t *testing.T) {
	eight := func(value float64) []float64 { return slices.Repeat([]float64{value}, 8) }
	violated := func(where string, property verdict.Property, confirmed bool) Series {
		f := Failure{Property: property, Outcome: verdict.Violated}
		return Series{
			Case: where, Name: f.String(), Failure: &f, Base: eight(0), Changed: eight(1), Confirmed: confirmed,
		}
	}
	outage := func(where, kind string, ms float64, confirmed bool) Series {
		name := kind + "_unavailable_total_ms"
		return Series{Case: where, Name: name, Unit: "ms", Base: eight(2000), Changed: eight(ms), Confirmed: confirmed}
	}
	report := func(all ...Series) Report {
		return NewReport(all, Size{}, func(string) []Sample { return []Sample{{TwoPaths: true}} })
	}
	probed := violated("a", verdict.Probed, true)
	endless := outage("b", "persistent_write", verdict.Never, true)
	for want, all := range map[string][]Series{
		"Property available": {probed, violated("a", verdict.Available, false)},
		"Property no-loss":   {probed, violated("b", verdict.NoLoss, true)},
		"Property durable":   {endless, violated("c", verdict.Durable, true)},
		"Property probed":    {probed, outage("a", "beat", 30_000, true)},
		"Persistent writes on Raft (CP) never recovered": {probed, endless},
		"Heartbeats on Distro (AP) are unavailable":      {outage("a", "beat", 30_000, true)},
	} {
		require.Contains(t, report(all...).Regressions[0].Lead(), want)
	}
	endless.Confirmed = false
	require.True(t, report(probed, endless).WorseSuspicion())
	require.False(t, report(violated("a", verdict.Durable, true), endless).WorseSuspicion())
}

func TestAFigureThatOneBuildLacksIsNamed(t *testing.T) {
	changed := elected(1, 2000)
	changed.Figures = append(changed.Figures, measure.Figure{Name: "beat_ok_count", Value: 7})
	var test Sequential
	test.Add("split", elected(1, 2000), changed)
	require.Equal(t, NoWorse, test.Outcome())
	require.Equal(t, []Omission{{"only the changed build's runs have them", []string{"beat_*"}}},
		test.Report().Omissions)
}
