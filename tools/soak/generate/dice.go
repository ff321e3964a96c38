package generate

import (
	"math"
	"math/rand/v2"
	"strconv"
	"time"
)

// dice draws values that are round enough for a person to have written them.
type dice struct{ random *rand.Rand }

func (d dice) chance(p float64) bool { return d.random.Float64() < p }

// between returns a number from low to high, inclusive.
func (d dice) between(low, high int) int { return low + d.random.IntN(high-low+1) }

// duration returns a time from low to high, in steps of 100 ms.
func (d dice) duration(low, high time.Duration) time.Duration {
	const step = 100 * time.Millisecond
	return low + time.Duration(d.between(0, int((high-low)/step)))*step
}

// scaled returns a number from low to high with two significant digits. All orders of magnitude are equally likely.
func (d dice) scaled(low, high float64) float64 {
	exact := low * math.Pow(high/low, d.random.Float64())
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(exact, 'g', 2, 64), 64) // it was just formatted
	return min(max(rounded, low), high)
}

// count is like scaled, for whole numbers.
func (d dice) count(low, high int) int { return int(math.Round(d.scaled(float64(low), float64(high)))) }

// scaledDuration is like scaled, for whole milliseconds.
func (d dice) scaledDuration(low, high time.Duration) time.Duration {
	return time.Duration(d.count(int(low.Milliseconds()), int(high.Milliseconds()))) * time.Millisecond
}

func pick[T any](d dice, choices ...T) T { return choices[d.random.IntN(len(choices))] }

// sometimes returns value with probability p, and otherwise zero.
func sometimes[T any](d dice, p float64, value T) (zero T) {
	if d.chance(p) {
		return value
	}
	return zero
}
