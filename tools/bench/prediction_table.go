package main

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model/markdown"
	"muster/model/stats"
)

// judged holds a run's verdicts and its impacts.
type judged struct {
	verdicts map[verdict.Property]verdict.Outcome
	seconds  map[verdict.Property]float64
}

// sides holds the runs of one scenario.
type sides struct{ real, simulated []judged }

// outages are the impacts that are compared.
var outages = []verdict.Property{"write_outage", "live_missing", "live_unhealthy"}

const (
	// noticeable is the shortest outage that is compared, in seconds. Lists are polled twice a second.
	noticeable = 1.0
	// tolerance is the share of the real outage by which the simulated one may differ.
	tolerance = 0.25
)

// score counts agreements. A violation is a property that some run of a scenario violates.
type score struct {
	verdicts, agreed int
	// violations counts those of real Nacos. The simulator shows predicted of them with some seed, and usually of them
	// with most seeds. extra counts those that only the simulator shows.
	violations, predicted, usually, extra int
	// outages counts those that are noticeable on either side, and near those within the tolerance.
	outages, near int
}

// predictionTable returns a row for each scenario, and then the totals. A scenario that lacks the runs of one side is
// marked, and not counted.
func predictionTable(all map[string]sides) string {
	titles := []string{"scenario", "real runs", "violated in Nacos", "violated in the simulator"}
	for _, outage := range outages {
		titles = append(titles, fmt.Sprintf("`%s`", outage))
	}
	text := markdown.Header(titles...)
	var c score
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s := all[name]
		if len(s.real) == 0 || len(s.simulated) == 0 {
			text += markdown.Row(append([]any{name, "not measured"}, make([]any, len(titles)-2)...)...)
			continue
		}
		c.add(s)
		cells := []any{name, len(s.real), unmet(s.real), unmet(s.simulated)}
		for _, outage := range outages {
			cells = append(cells, pair(medianOutage(s.real, outage), medianOutage(s.simulated, outage)))
		}
		text += markdown.Row(cells...)
	}
	return text + "\n" + markdown.Header("in total", "count") +
		markdown.Row("violations of Nacos that some seed predicts", share(c.predicted, c.violations)) +
		markdown.Row("violations of Nacos that most seeds predict", share(c.usually, c.violations)) +
		markdown.Row("violations that only the simulator shows", c.extra) +
		markdown.Row("verdicts that agree", share(c.agreed, c.verdicts)) +
		markdown.Row("outages within 25 %", share(c.near, c.outages))
}

// add compares the two sides of a scenario.
func (c *score) add(s sides) {
	for property := range s.real[0].verdicts {
		c.verdicts++
		if usual(s.real, property) == usual(s.simulated, property) {
			c.agreed++
		}
		seeds := countOutcome(s.simulated, property, verdict.Violated)
		if countOutcome(s.real, property, verdict.Violated) == 0 {
			c.extra += min(seeds, 1)
			continue
		}
		c.violations, c.predicted = c.violations+1, c.predicted+min(seeds, 1)
		if 2*seeds > len(s.simulated) {
			c.usually++
		}
	}
	for _, outage := range outages {
		if was, is := medianOutage(s.real, outage), medianOutage(s.simulated, outage); max(was, is) >= noticeable {
			c.outages++
			if math.Abs(is-was) <= tolerance*was {
				c.near++
			}
		}
	}
}

// usual returns the most frequent outcome of a property. The worse one wins a tie.
func usual(results []judged, property verdict.Property) verdict.Outcome {
	order := []verdict.Outcome{verdict.Violated, verdict.Undecided, verdict.Holds, ""} // "" is not judged
	return slices.MaxFunc(order, func(a, b verdict.Outcome) int {
		return cmp.Compare(countOutcome(results, property, a), countOutcome(results, property, b))
	})
}

func countOutcome(results []judged, property verdict.Property, outcome verdict.Outcome) (n int) {
	for _, r := range results {
		if r.verdicts[property] == outcome {
			n++
		}
	}
	return n
}

// unmet names the properties that some runs violate or leave undecided, with the count unless all do.
func unmet(results []judged) string {
	var found []string
	for _, property := range checker.Properties {
		for _, outcome := range []verdict.Outcome{verdict.Violated, verdict.Undecided} {
			n, text := countOutcome(results, property, outcome), fmt.Sprintf("`%s`", property)
			if outcome == verdict.Undecided {
				text += " undecided"
			}
			if n < len(results) {
				text += fmt.Sprintf(" (%d/%d)", n, len(results))
			}
			if n > 0 {
				found = append(found, text)
			}
		}
	}
	return cmp.Or(strings.Join(found, ", "), "nothing")
}

// medianOutage returns the median of an outage, in seconds. A run that cannot show it has none.
func medianOutage(results []judged, outage verdict.Property) float64 {
	var all []float64
	for _, r := range results {
		all = append(all, r.seconds[outage])
	}
	return stats.Median(all)
}

func pair(real, simulated float64) string { return fmt.Sprintf("%.1f / %.1f", real, simulated) }

func share(part, whole int) string {
	return fmt.Sprintf("%d of %d (%.0f %%)", part, whole, 100*float64(part)/float64(max(whole, 1)))
}
