package registries

import (
	"math"
	"math/rand/v2"
	"strconv"
)

// Range holds the values that a search may give a setting. Small timers, batches and limits make rare paths common, and
// values that differ between nodes keep their timers out of phase.
type Range struct {
	// Setting is the name, as in Tuning.Settings.
	Setting string `json:"setting"`
	// Min and Max bound a whole number of at least 1. Unit follows the number, as in "50ms".
	Min  int    `json:"min"`
	Max  int    `json:"max"`
	Unit string `json:"unit"`
	// Values, if not empty, are drawn instead of a number.
	Values []string `json:"values"`
	// Common is set if all nodes must have the same value.
	Common bool `json:"common"`
	// Size is set if the setting limits a batch, a buffer, a cache or a file, and is no timer.
	Size bool `json:"size,omitempty"`
	// Compacts is set if the values make the server take snapshots or drop its history within seconds. Such settings
	// work only together, so most cases of a search get all of them.
	Compacts bool `json:"compacts,omitempty"`
	// Retains is set if the setting makes the server drop its history after a time. The clients of a store compact it
	// themselves, and must know when, so their cases get no value.
	Retains bool `json:"-"`
	// Always is set if every case gets a value, because the default does not suit a search.
	Always bool `json:"always,omitempty"`
	// Checks is set if the setting only makes the server check itself. A search draws it even with an operator's file.
	Checks bool `json:"-"`
}

// Draw returns a value. A third of the numbers are Min. The others are as often small as large, in proportion.
func (r Range) Draw(random *rand.Rand) string {
	if len(r.Values) > 0 {
		return r.Values[random.IntN(len(r.Values))]
	}
	number := r.Min
	if random.IntN(3) > 0 {
		number = min(int(float64(r.Min)*math.Pow(float64(r.Max+1)/float64(r.Min), random.Float64())), r.Max)
	}
	return strconv.Itoa(number) + r.Unit
}

// Least returns the smallest number, or the first of the Values.
func (r Range) Least() string {
	if len(r.Values) > 0 {
		return r.Values[0]
	}
	return strconv.Itoa(r.Min) + r.Unit
}

// SmallestSizes returns the least value of each range that is a size, or that makes the server take snapshots.
func SmallestSizes(ranges []Range) map[string]string {
	settings := map[string]string{}
	for _, r := range ranges {
		takesSnapshots := r.Compacts && !r.Retains
		if r.Size || takesSnapshots {
			settings[r.Setting] = r.Least()
		}
	}
	return settings
}

// DrawLarge is like Draw, but returns a number from the upper half of the range. Timers with such values drift apart,
// and leave the widest gaps between the events of different nodes.
func (r Range) DrawLarge(random *rand.Rand) string {
	if len(r.Values) > 0 {
		return r.Draw(random)
	}
	return strconv.Itoa(r.Max-random.IntN((r.Max-r.Min)/2+1)) + r.Unit
}
