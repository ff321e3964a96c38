// Package stats computes medians, and the limits that chance sets to a count. The three definitions of a median differ
// only for an even number of values.
package stats

import (
	"cmp"
	"math"
	"slices"
)

// Median returns the mean of the lower and the upper median, or NaN if there are no values.
func Median(values []float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	return (LowerMedian(values) + UpperMedian(values)) / 2
}

// LowerMedian returns the lower of the two middle values. Unlike Median, it is a value that occurred, and one high
// outlier does not move it. values must not be empty.
func LowerMedian[T cmp.Ordered](values []T) T { return nth(values, (len(values)-1)/2) }

// UpperMedian returns the higher of the two middle values. It suits the published cost of a search, which must not be
// understated. values must not be empty.
func UpperMedian[T cmp.Ordered](values []T) T { return nth(values, len(values)/2) }

func nth[T cmp.Ordered](values []T, n int) T { return slices.Sorted(slices.Values(values))[n] }
