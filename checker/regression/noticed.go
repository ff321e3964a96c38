package regression

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"muster/model/stats"
)

// noticed describes the smallest changes of the main measures that would have been Large in half of their cases, and
// the rarest failure that the runs would have shown with a probability of 95 %.
func noticed(all []Series, size Size) (changes []string) {
	for _, m := range []struct{ name, phrase string }{
		{"election_ms", "elections longer by %s"},
		{"probe_outage_longest_ms", "failover longer by %s"},
		{"persistent_write_latency_p50_ms", "persistent writes slower by %s"},
		{"ephemeral_write_unavailable_total_ms", "%s more without ephemeral writes"},
		{"store_write_unavailable_total_ms", "%s more without writes"},
		{"push_delay_p50_ms", "pushes later by %s"},
		{"missing_instance_seconds", "%s more of missing instances"},
	} {
		var margins []float64
		var unit string
		for _, s := range all {
			if s.Name == m.name && len(s.Base) > 0 && len(s.Changed) > 0 && Unrecovered(s.Base) == 0 {
				margins, unit = append(margins, s.margin()), s.Unit
			}
		}
		if len(margins) > 0 {
			changes = append(changes, fmt.Sprintf(m.phrase, amount(stats.Median(margins), unit)))
		}
	}
	share := 1 - math.Pow(0.05, 1/float64(max(1, size.ChangedRuns)))
	return append(changes, fmt.Sprintf("a new violation in %.0f %% of all runs", math.Ceil(100*share)))
}

// margin returns how much the base's values must grow to make the series Large, with as many runs as the changed build
// has. The changed build's own values do not matter.
func (s Series) margin() float64 {
	grain, grown, base := s.metric().step/10, s, slices.Sorted(slices.Values(s.Base))
	grown.Changed = make([]float64, len(s.Changed))
	return grain * float64(sort.Search(1<<24, func(grains int) bool {
		for i := range grown.Changed { // evenly spaced quantiles
			grown.Changed[i] = base[(2*i+1)*len(base)/(2*len(s.Changed))] + grain*float64(grains)
		}
		return grown.Large()
	}))
}
