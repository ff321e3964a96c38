package simulated_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
)

// extremes returns copies of a fault with a parameter at, near and beyond its limits.
func extremes(f scenarios.Fault, measure run.Parameter) []scenarios.Fault {
	const year = 365 * 24 * time.Hour
	switch measure {
	case run.ParameterOffset:
		return varied(&f, &f.Offset, 1, -200*year, 200*year, 201*year)
	case run.ParameterDrift:
		return varied(&f, &f.Drift, math.NaN(), -1e6-1, -999_999.9999, 1e-9, 1e6, 1e6+1)
	case run.ParameterDelay:
		return varied(&f, &f.Delay, 1, time.Hour, time.Hour+1, year, year+1)
	case run.ParameterShare:
		return varied(&f, &f.Share, math.NaN(), math.SmallestNonzeroFloat64, 0.999e-6, 1e-6, 1, 1.001)
	case run.ParameterRate:
		return varied(&f, &f.Rate, 1, 1e15, 1e15+1)
	case run.ParameterRoom:
		return varied(&f, &f.Room, -1, 0, 1e15, 1e15+1)
	case run.ParameterBits:
		return varied(&f, &f.Bits, 0, 1, 1e6+1) // flipping a million takes seconds
	case run.ParameterPeriod:
		return varied(&f, &f.Period, 2, time.Millisecond, year, year+2)
	}
	return nil
}

// varied returns a copy of a fault for each value of one of its fields.
func varied[T any](f *scenarios.Fault, field *T, values ...T) (all []scenarios.Fault) {
	for _, *field = range values {
		all = append(all, *f)
	}
	return all
}

func TestEveryValidParameterIsInjected(t *testing.T) {
	for _, c := range faultCases {
		scenario, kind := short(), c.fault.Kind.Fault()
		scenario.Lasts = 50 * time.Millisecond
		for _, measure := range slices.Concat(kind.Required, kind.Optional) {
			for _, fault := range extremes(c.fault, measure) {
				longer := scenario
				longer.Plan = append(slices.Clip(scenario.Plan), scenarios.At(10*time.Millisecond, fault))
				if longer.Validate() == nil {
					scenario = longer
				}
			}
		}
		if len(scenario.Plan) == 0 {
			continue
		}
		t.Run(string(c.fault.Kind), func(t *testing.T) {
			folder, err := drive(t.Context(), t, scenario)
			require.NoError(t, err)
			injected, err := folder.ReadPlan()
			require.NoError(t, err)
			for _, injection := range injected.Injections {
				require.Empty(t, injection.Skipped, injection.Text)
			}
		})
	}
}
