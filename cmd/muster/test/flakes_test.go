package test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim/machine"
)

// searchOf searches a test that passes without delays. With delays, failure gives its cause, or "" if it passes.
func searchOf(t *testing.T, failure func(c Case, patience time.Duration) string) (flakes []Flake, _ Rate) {
	rate, err := Search{
		Name: "TestIt", Seed: 1, Runs: 20, MaxDelay: RaceLimit, Found: func(f Flake) { flakes = append(flakes, f) },
		runBinary: func(_ context.Context, _ Selection, c Case, patience time.Duration) (*execution, error) {
			test, e := &Test{Name: "TestIt", Status: Pass}, &execution{sites: []machine.SiteVisits{{Visits: 5}}}
			if len(c.Load) > 0 {
				test.cause = failure(c, patience)
			}
			if test.cause != "" {
				test.Status, e.cutShort = Fail, test.cause == hung && patience != 0
			}
			e.tests = []*Test{test}
			return e, nil
		},
	}.Run(t.Context())
	require.NoError(t, err)
	return flakes, rate
}

func TestSearchReportsAFailureThatDoesNotRecur(t *testing.T) {
	var seen *Case
	flakes, rate := searchOf(t, func(c Case, _ time.Duration) string {
		if seen != nil {
			return ""
		}
		seen = &c
		return "it_test.go:1"
	})
	require.Equal(t, 1, rate.Failed)
	require.Len(t, flakes, 1)
	require.Equal(t, *seen, flakes[0].Case)
	require.Equal(t, Fail, flakes[0].Test.Status)
	require.False(t, flakes[0].Reduced)
}

func TestSearchDoesNotCountSlowRunsAfterAHang(t *testing.T) {
	var hangs uint64
	flakes, rate := searchOf(t, func(c Case, patience time.Duration) string {
		if hangs == 0 {
			hangs = c.Seed
		}
		if c.Seed == hangs || patience != 0 {
			return hung
		}
		return ""
	})
	require.Len(t, flakes, 1)
	require.Equal(t, Rate{Failed: 1, Runs: 21}, rate)
}
