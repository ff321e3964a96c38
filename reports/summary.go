package reports

import (
	"fmt"
	"slices"

	"muster/checker/measure"
)

// missing describes the longest absence of live instances at a node or subscriber: "3 at n1 for 12 s".
func (r Result) missing() string {
	switch all := r.Figures.Missing; {
	case r.Run.Interrupted != "":
		return "interrupted"
	case len(all) > 0:
		worst := all[0]
		for _, impact := range r.Figures.Impacts { // unlike Missing, it has no allowance
			if impact.Name != "live_missing" || impact.Worst == nil {
				continue
			}
			at := slices.IndexFunc(all, func(m measure.MissingFigures) bool { return m.Node == impact.Worst.Node })
			worst = all[max(at, 0)]
			worst.Longest = impact.Value
		}
		return fmt.Sprintf("%d at %s for %.0f s", worst.Instances, worst.Node, max(1, worst.Longest/1000))
	case r.Figures.Living > 0:
		return "none"
	}
	return "–"
}
