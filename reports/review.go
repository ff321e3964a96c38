package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// newReview returns the review of the runs with objectives, and the other runs. It is nil unless several scenarios have
// objectives. linkOf returns the address of a run's page, or "".
func newReview(results []Result, linkOf func(Result) string) (_ *grid, others []Result) {
	isReviewed := func(r Result) bool { return r.hasObjectives() && len(r.Run.Varied.Values) == 0 }
	reviewed, others := partition(results, isReviewed)
	all := groups(reviewed)
	if len(all) < 2 {
		return nil, results
	}
	v := &grid{Keys: []string{"scenario"}}
	v.Heading = "Review of " + words.Counted(len(all), "scenario") + takeCommonTitle(all)
	if len(reviewed) > len(all) {
		v.Heading += fmt.Sprintf(": the worst values of %d runs", len(reviewed))
	}
	figures, limits := figuresWithLimits(reviewed)
	for _, figure := range figures {
		v.Columns = append(v.Columns, gridColumn{string(figure), limits[figure]})
	}
	v.Legend = reviewLegend(reviewed)
	outcomes := map[verdict.Outcome]int{}
	for _, g := range all {
		c := combination{results: g.results}
		for _, zone := range g.places() {
			row := gridRow{Names: []string{cmp.Or(zone, g.title())}, IsZone: zone != ""}
			for _, figure := range figures {
				row.Cells = append(row.Cells, gridCell{c.reviewCell(figure, zone, limits[figure] == "", linkOf)})
			}
			v.Rows = append(v.Rows, row)
		}
		finding, outcome := g.finding()
		outcomes[outcome]++
		v.Findings = append(v.Findings, finding)
		if checks := g.ownChecks(); checks != "" {
			v.Checks = append(v.Checks, checks)
		}
	}
	v.Answer = fmt.Sprintf("%d of %d scenarios meet all their objectives", outcomes[verdict.Holds], len(all))
	v.Mood = "good"
	if n := outcomes[verdict.Undecided]; n > 0 {
		v.Answer += ", and " + words.Plural(n, "is undecided", "are undecided")
		v.Mood = "unsure"
	}
	if outcomes[verdict.Violated] > 0 {
		v.Mood = "bad"
	}
	return v, others
}

// places returns "" for the whole cluster, the zones, and the subscribers if they have objectives of their own.
func (g group) places() []string {
	all := append([]string{""}, run.Zones(g.results[0].Run.Machines)...)
	for _, name := range g.properties() {
		if _, place := name.Split(); !slices.Contains(all, place) {
			all = append(all, place)
		}
	}
	return all
}

// figuresWithLimits returns the figures that some run limits, in any zone. limits has the text of each limit that all
// those runs put on the whole cluster.
func figuresWithLimits(results []Result) (figures []verdict.Property, limits map[verdict.Property]string) {
	limits = map[verdict.Property]string{}
	for _, figure := range measure.ImpactNames() {
		var texts []string
		for _, r := range results {
			for _, v := range r.Verdicts {
				if name, _ := v.Property.Split(); name == figure && v.Objective != nil {
					figures = append(figures, figure)
				}
				if v.Property == figure && v.Objective != nil {
					texts = append(texts, limitText(v.Objective))
				}
			}
		}
		if len(slices.Compact(texts)) == 1 {
			limits[figure] = texts[0]
		}
	}
	return slices.Compact(figures), limits
}

func limitText(o *verdict.Objective) string { return "limit " + verdict.FormatImpact(o.Limit, o.Unit) }

// reviewLegend says what the clusters were, and what the signs mean.
func reviewLegend(results []Result) (legend string) {
	var zones []string
	for _, r := range results {
		for _, zone := range run.Zones(r.Run.Machines) {
			nodes := slices.DeleteFunc(r.Run.Nodes(), func(node string) bool { return r.Run.ZoneOf(node) != zone })
			if text := zone + " has " + strings.Join(nodes, ", ") + "; "; !slices.Contains(zones, text) {
				zones = append(zones, text)
			}
		}
	}
	return strings.Join(zones, "") + "✓ is met, ✗ missed and ? undecided; ≥ marks a lower bound."
}

// reviewCell returns the worst value of a figure in a zone, or with "" in the whole cluster. It has the outcome of its
// own objective, and is marked as missed if it exceeds the limit for the whole cluster.
func (c combination) reviewCell(
	figure verdict.Property, zone string, lacksLimit bool, linkOf func(Result) string,
) gridLine {
	whole := c.overSeeds(figure)
	o := whole
	if zone != "" {
		o = c.overSeeds(figure.In(zone))
	}
	cell := gridLine{o.parts(false)[0], o.mood(), o.link(linkOf)}
	switch {
	case o.objective != nil && (lacksLimit || zone != ""):
		cell.Text += " (" + limitText(o.objective) + ")"
	case o.objective != nil:
	case whole.objective == nil, len(o.measured) == 0:
		cell.Text = "–"
	case o.worst().Value > whole.objective.Limit:
		cell.Text = symbol(verdict.Violated) + " " + cell.Text
		cell.Mood = whole.mood()
	}
	return cell
}
