package main

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/regression"
)

// failingShare returns the share of measurements that fail, if each comparison of equal builds errs at a rate.
func failingShare(rate float64) float64 {
	const measurements, rows = 2000, 5
	random, failed := rand.New(rand.NewPCG(1, 1)), 0.0
	for range measurements {
		for range rows {
			worse := 0
			for range perRow {
				if random.Float64() < rate {
					worse++
				}
			}
			if fewAlarms(outcomes{regression.Worse: worse}) != nil {
				failed++
				break
			}
		}
	}
	return failed / measurements
}

func TestOnlyABrokenComparisonExceedsTheLimitOfAlarms(t *testing.T) {
	require.Less(t, failingShare(regression.FalseAlarm), 0.012) // the exact share is 0.005
	require.Greater(t, failingShare(5*regression.FalseAlarm), 0.99)
}

func TestALargeRegressionMustBeConfirmed(t *testing.T) {
	require.NoError(t, fewMisses(outcomes{regression.Worse: 180, regression.Undecided: 20}))
	require.ErrorContains(t, fewMisses(outcomes{regression.Worse: 179, regression.Undecided: 21}), "at least 180")
	require.ErrorContains(t, fewMisses(outcomes{regression.Worse: 190, regression.NoWorse: 10}), "no worse")
}
