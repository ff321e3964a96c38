package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/base/markdown"
	"muster/internal/base/stats"
)

// judged holds a run's verdicts and its impacts.
type judged struct {
	verdicts map[checker.Property]checker.Outcome
	seconds  map[checker.Property]float64
}

// sides holds the runs of one scenario.
type sides struct{ real, simulated []judged }

// outages are the impacts that are compared.
var outages = []checker.Property{"write_outage", "live_missing", "live_unhealthy"}

const (
	// noticeable is the shortest outage that is compared, in seconds. Lists are polled twice a second.
	noticeable = 1.0
	// tolerance is the share of the real outage by which the simulated one may differ.
	tolerance = 0.25
)

// score counts agreements.
type score struct {
	// verdicts counts the verdicts on real Nacos, and doubtful those that do not hold on both sides.
	verdicts, doubtful, agreed int
	scenarios                  int
	// real and simulated hold the pairs of medians in which either is noticeable, by outage.
	real, simulated map[checker.Property][]float64
}

// predictionTable returns a row for each scenario, and then the agreement for all and for the unseen ones.
// A scenario that lacks the runs of one side is marked, and not counted.
func predictionTable(all map[string]sides, studied, unseen []string) string {
	titles := []string{"scenario", "violated in Nacos", "violated in the simulator", "verdicts that agree"}
	totals := []string{"scenarios", "verdicts that agree", "without those that hold in both", "outages within 25 %"}
	for _, outage := range outages {
		titles, totals = append(titles, fmt.Sprintf("`%s`", outage)), append(totals, fmt.Sprintf("median `%s`", outage))
	}
	text := markdown.Header(titles...)
	whole, apart := newScore(), newScore()
	for _, name := range slices.Concat(studied, unseen) {
		s, own := all[name], newScore()
		scores := []*score{own, whole}
		if slices.Contains(unseen, name) {
			name, scores = name+" (unseen)", append(scores, apart)
		}
		if len(s.real) == 0 || len(s.simulated) == 0 {
			text += markdown.Row(append([]any{name, "not measured"}, make([]any, len(titles)-2)...)...)
			continue
		}
		for _, c := range scores {
			c.add(s)
		}
		cells := []any{name, findings(s.real), findings(s.simulated), fmt.Sprintf("%d of %d", own.agreed, own.verdicts)}
		for _, outage := range outages {
			cells = append(cells, pair(medianOutage(s.real, outage), medianOutage(s.simulated, outage)))
		}
		text += markdown.Row(cells...)
	}
	return text + "\n" + markdown.Header(totals...) + whole.row("all") + apart.row("unseen")
}

func newScore() *score {
	return &score{real: map[checker.Property][]float64{}, simulated: map[checker.Property][]float64{}}
}

// add compares the two sides of a scenario.
func (c *score) add(s sides) {
	c.scenarios++
	for property := range s.real[0].verdicts {
		was, is := usual(s.real, property), usual(s.simulated, property)
		c.verdicts++
		if was == is {
			c.agreed++
		}
		if was != checker.Holds || is != checker.Holds {
			c.doubtful++
		}
	}
	for _, outage := range outages {
		if was, is := medianOutage(s.real, outage), medianOutage(s.simulated, outage); max(was, is) >= noticeable {
			c.real[outage], c.simulated[outage] = append(c.real[outage], was), append(c.simulated[outage], is)
		}
	}
}

// row returns the row of the totals.
func (c *score) row(title string) string {
	near, compared := 0, 0
	var medians []any
	for _, outage := range outages {
		was, is := c.real[outage], c.simulated[outage]
		for i := range was {
			if compared++; math.Abs(is[i]-was[i]) <= tolerance*was[i] {
				near++
			}
		}
		if len(was) == 0 {
			medians = append(medians, "none")
		} else {
			medians = append(medians, pair(stats.Median(was), stats.Median(is)))
		}
	}
	return markdown.Row(append([]any{
		fmt.Sprintf("%s (%d)", title, c.scenarios), share(c.agreed, c.verdicts),
		share(c.doubtful-(c.verdicts-c.agreed), c.doubtful), share(near, compared),
	}, medians...)...)
}

// usual returns the most frequent outcome of a property. The worse one wins a tie.
func usual(results []judged, property checker.Property) checker.Outcome {
	order := []checker.Outcome{checker.Violated, checker.Undecided, checker.Holds, ""} // "" is not judged
	return slices.MaxFunc(order, func(a, b checker.Outcome) int {
		return cmp.Compare(countOutcome(results, property, a), countOutcome(results, property, b))
	})
}

func countOutcome(results []judged, property checker.Property, outcome checker.Outcome) (n int) {
	for _, r := range results {
		if r.verdicts[property] == outcome {
			n++
		}
	}
	return n
}

// findings names the properties that some runs violate or leave undecided, with the count unless all do.
func findings(results []judged) string {
	var found []string
	for _, property := range checker.Properties {
		for _, outcome := range []checker.Outcome{checker.Violated, checker.Undecided} {
			n, text := countOutcome(results, property, outcome), fmt.Sprintf("`%s`", property)
			if outcome == checker.Undecided {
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
func medianOutage(results []judged, outage checker.Property) float64 {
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
