package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/model/run"
	"muster/reports/timeline"
)

// sitesShown limits the rows in the table of delays, and delaysDrawn the delays in the timeline.
const (
	sitesShown  = 40
	delaysDrawn = 2000
)

// shownDelays is the table of delays. Sites holds the sites with the most delays, and AllSites counts all sites.
type shownDelays struct {
	Count, AllSites int
	Sites           []run.SiteDelays
}

func showDelays(delays []run.Delay) shownDelays {
	sites := run.DelaysBySite(delays)
	return shownDelays{Count: len(delays), AllSites: len(sites), Sites: sites[:min(len(sites), sitesShown)]}
}

// withDelays merges the longest delays into the lines of a timeline.
func withDelays(log []timeline.Line, delays []run.Delay) []timeline.Line {
	delays = slices.Clone(delays)
	slices.SortStableFunc(delays, func(a, b run.Delay) int { return cmp.Compare(b.For, a.For) })
	for _, d := range delays[:min(len(delays), delaysDrawn)] {
		log = append(log, timeline.Line{
			T: d.T, Node: d.Machine, Name: "goroutine.delayed",
			Text: fmt.Sprintf("%s, in %s", strings.TrimPrefix(d.String(), d.Machine+": "), d.Function),
		})
	}
	slices.SortStableFunc(log, func(a, b timeline.Line) int { return cmp.Compare(a.T, b.T) })
	return log
}
