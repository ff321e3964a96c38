package reports

import (
	"fmt"
	"strings"

	"muster/checker"
)

// coverageNote says what share of their checks the verdicts of some runs have judged. It leaves out the properties that
// have judged all, and is "" if no other is left.
func coverageNote(results []Result) string {
	var shares []string
	for _, property := range checker.Properties {
		judged, total := 0, 0
		for _, r := range results {
			v, _ := r.verdict(property)
			judged, total = judged+v.Coverage.Judged, total+v.Coverage.Total
		}
		if judged < total {
			shares = append(shares, fmt.Sprintf("%s %d%%", property, 100*judged/total))
		}
	}
	if len(shares) == 0 {
		return ""
	}
	return "share that could be judged: " + strings.Join(shares, ", ")
}
