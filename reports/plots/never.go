package plots

import (
	"slices"

	"gonum.org/v1/plot"
)

// An outage that never ended has the value +Inf. It is drawn beyond all times, at a tick of its own.

// neverAt returns the place of that tick on an axis whose times end at top.
func neverAt(top float64) float64 { return 1.25 * top }

// ticksWithNever labels such an axis.
func ticksWithNever(top float64, label string) plot.ConstantTicks {
	times := slices.DeleteFunc(roundTicks(0, top), func(t plot.Tick) bool { return t.Value > top })
	return append(times, plot.Tick{Value: neverAt(top), Label: label})
}
