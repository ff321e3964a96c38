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

// review sets several scenarios against their objectives. The terminal, the summary for CI and the index all show it.
type review struct {
	Heading string
	// Answer counts the scenarios that meet all their objectives.
	Answer, Mood string
	Columns      []studyColumn
	// Rows has one for each scenario, followed by one for each of its zones.
	Rows []reviewRow
	// Findings has a paragraph on the objectives of each scenario. Checks has those on muster's own checks.
	Findings, Checks []string
}

type reviewRow struct {
	Name   string
	IsZone bool
	Cells  []studyCell
}

// checksHeading precedes review.Checks.
const checksHeading = "Apart from your objectives"

// newReview returns the review of the runs with objectives, and the other runs. It is nil unless several scenarios have
// objectives. linkOf returns the address of a run's page, or "".
func newReview(results []Result, linkOf func(Result) string) (_ *review, others []Result) {
	var reviewed []Result
	for _, r := range results {
		if _, objectives := splitObjectives(r.Verdicts); len(objectives) > 0 && len(r.Run.Varied.Values) == 0 {
			reviewed = append(reviewed, r)
		} else {
			others = append(others, r)
		}
	}
	all := groups(reviewed)
	if len(all) < 2 {
		return nil, results
	}
	v := &review{Heading: "Review of " + words.Counted(len(all), "scenario") + takeCommonTitle(all)}
	if len(reviewed) > len(all) {
		v.Heading += fmt.Sprintf(": the worst values of %d runs", len(reviewed))
	}
	figures, limits := figuresWithLimits(reviewed)
	for _, figure := range figures {
		v.Columns = append(v.Columns, studyColumn{string(figure), limits[figure]})
	}
	outcomes := map[verdict.Outcome]int{}
	for _, g := range all {
		c := combination{results: g.results}
		for _, zone := range append([]string{""}, run.Zones(g.results[0].Run.Machines)...) {
			row := reviewRow{Name: cmp.Or(zone, g.title()), IsZone: zone != ""}
			for _, name := range figures {
				if row.IsZone {
					name = name.In(zone)
				}
				row.Cells = append(row.Cells, reviewCell(c.overSeeds(name), limits[name] == "", linkOf))
			}
			v.Rows = append(v.Rows, row)
		}
		finding, outcome := g.finding()
		outcomes[outcome]++
		v.Findings = append(v.Findings, finding)
		if checks := g.ownChecks(); checks != "" {
			v.Checks = append(v.Checks, g.title()+": "+checks+".")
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

// takeCommonTitle removes from the titles of some groups what all of them have, and returns it.
func takeCommonTitle(all []group) string {
	shared := group{stage: all[0].stage, profile: all[0].profile, protocol: all[0].protocol, nodes: all[0].nodes}
	parts := func(g *group) []*string { return []*string{&g.stage, &g.profile, &g.protocol, &g.nodes} }
	for at, part := range parts(&shared) {
		if slices.ContainsFunc(all, func(g group) bool { return *parts(&g)[at] != *part }) {
			*part = ""
			continue
		}
		for i := range all {
			*parts(&all[i])[at] = ""
		}
	}
	return shared.title()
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

// reviewCell returns the worst value of a figure, and the outcome of its objective if it has one.
func reviewCell(o overSeeds, needsLimit bool, linkOf func(Result) string) studyCell {
	text := "–"
	if len(o.measured) > 0 || o.objective != nil {
		text = o.parts(false)[0]
	}
	if needsLimit && o.objective != nil {
		text += " (" + limitText(o.objective) + ")"
	}
	return studyCell{text, o.mood(), linkOf(o.worstRun)}
}

// finding says how a scenario did against its objectives, and returns the worst of their outcomes.
func (g group) finding() (text string, outcome verdict.Outcome) {
	var missed, undecided []verdict.Verdict
	var seeds []string
	all := 0
	for _, name := range g.properties() {
		o := combination{results: g.results}.overSeeds(name)
		if o.objective == nil {
			continue
		}
		all++
		switch v, _ := o.worstRun.verdict(name); o.outcome() {
		case verdict.Violated:
			missed = append(missed, v)
			seeds = append(seeds, o.worstRun.Seed())
		case verdict.Undecided:
			undecided = append(undecided, g.firstUndecided(name))
		}
	}
	of := words.Counted(all, "objective")
	switch {
	case len(missed) > 0:
		at := furthest(missed)
		text = fmt.Sprintf("%s misses %d of %s. The worst is %s", g.title(), len(missed), of, missed[at].Property)
		if len(g.results) > 1 {
			text += " with seed " + seeds[at]
		}
		if worst := missed[at].Objective.Measured; worst != nil && worst.Worst != nil {
			text += ": " + worst.Worst.Text
		}
		outcome = verdict.Violated
	case len(undecided) > 0:
		text = fmt.Sprintf("%s meets %d of %s", g.title(), all-len(undecided), of)
		outcome = verdict.Undecided
	default:
		text = g.title() + " meets all its objectives"
		outcome = verdict.Holds
	}
	sentences := append([]string{text}, timersBehind(missed)...)
	for _, v := range undecided {
		sentences = append(sentences, fmt.Sprintf("%s is undecided: %s", v.Property, v.Reason))
	}
	return strings.Join(sentences, ". ") + ".", outcome
}

// firstUndecided returns the first verdict on an objective that does not hold.
func (g group) firstUndecided(name verdict.Property) verdict.Verdict {
	for _, r := range g.results {
		if v, found := r.verdict(name); found && v.Outcome != verdict.Holds {
			return v
		}
	}
	return verdict.Verdict{Property: name, Reason: "only some runs have this objective"}
}

// furthest returns the index of the missed objective whose time exceeds its limit by most. Counts come last.
func furthest(missed []verdict.Verdict) (at int) {
	excess := func(v verdict.Verdict) float64 {
		if o := v.Objective; o.Unit == verdict.UnitTime && o.Measured != nil {
			return verdict.Rank(*o.Measured) - o.Limit
		}
		return 0
	}
	for i, v := range missed {
		if excess(v) > excess(missed[at]) {
			at = i
		}
	}
	return at
}

// timersBehind returns a sentence for each timer that the nodes logged with the worst cases of some objectives.
func timersBehind(missed []verdict.Verdict) (sentences []string) {
	var timers []verdict.Timer
	names := map[string][]string{}
	for _, v := range missed {
		if m := v.Objective.Measured; m != nil && m.Timer != nil {
			if names[m.Timer.Setting] == nil {
				timers = append(timers, *m.Timer)
			}
			names[m.Timer.Setting] = append(names[m.Timer.Setting], string(v.Property))
		}
	}
	for _, t := range timers {
		sentences = append(sentences, fmt.Sprintf("For %s, %s", words.ListOf(names[t.Setting]), t))
	}
	return sentences
}

// The sorts of unexpected verdicts on properties, the worst first.
var checkSorts = []string{
	"violates", "exceeds only muster's default time limits for", "has the server's known failures in",
	"is undecided on",
}

// ownChecks says what the group's runs showed besides their objectives, or returns "".
func (g group) ownChecks() string {
	var clauses []string
	sorted := make([][]string, len(checkSorts))
	for _, name := range g.properties() {
		worst := len(checkSorts)
		for _, r := range g.results {
			if v, found := r.verdict(name); found && v.Objective == nil && (!v.AsExpected() || v.Known) {
				worst = min(worst, checkSortOf(v))
			}
		}
		if worst < len(checkSorts) {
			sorted[worst] = append(sorted[worst], name.Described())
		}
	}
	for at, names := range sorted {
		if len(names) > 0 {
			clauses = append(clauses, checkSorts[at]+" "+words.ListOf(names))
		}
	}
	if at := slices.IndexFunc(g.results, Result.cutShort); at >= 0 {
		clauses = append(clauses, "ended early: "+g.results[at].EndedEarly())
	}
	return strings.Join(clauses, "; ")
}

// checkSortOf returns an index of checkSorts.
func checkSortOf(v verdict.Verdict) int {
	isBeyondDefault := func(i verdict.Incident) bool {
		return i.Known != "" || i.Kind == verdict.Late && i.Bound != nil && i.Bound.Origin == verdict.OriginDefault
	}
	isWorse := func(i verdict.Incident) bool { return !isBeyondDefault(i) }
	onlyLate := len(v.Incidents) > 0 && !slices.ContainsFunc(v.Incidents, isWorse)
	isUndecided := v.Outcome == verdict.Undecided && !v.Known
	return slices.Index([]bool{!onlyLate && !v.Known && !isUndecided, onlyLate && !v.Known, v.Known, isUndecided}, true)
}
