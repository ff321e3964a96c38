package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/words"
)

// againstLimit returns the figure of an objective with its limit: "1.5 s (limit 3.0 s)".
func againstLimit(v verdict.Verdict) string {
	limit := "limit " + verdict.FormatImpact(v.Objective.Limit, v.Objective.Unit)
	figure := v.Objective.Measured
	if figure == nil {
		return "(" + limit + ")"
	}
	if text := atSubscribers(*figure); text != "" {
		limit += "; " + text
	}
	return figure.String() + " (" + limit + ")"
}

// atSubscribers returns a figure in the subscribers' lists alone, or "" unless that differs from the whole figure.
func atSubscribers(figure verdict.Impact) string {
	text := verdict.FormatImpact(*cmp.Or(figure.AtSubscribers, &figure.Value), figure.Unit)
	if text == verdict.FormatImpact(figure.Value, figure.Unit) {
		return ""
	}
	return text + " at subscribers"
}

// outcomeText returns a verdict's symbol and word, and says if they are not the bad or good news that they seem.
func outcomeText(v verdict.Verdict) string {
	word := symbol(v.Outcome) + " " + escaped(v.Word())
	switch {
	case v.Outcome == verdict.Holds && !v.AsExpected():
		return word + ", unexpectedly"
	case v.Outcome == verdict.Holds:
		return word
	case v.Known:
		return word + ", known"
	case v.Expected == "":
		return word + ", not required"
	case v.AsExpected():
		return word + ", as expected"
	}
	return word
}

// measuredText returns the figure of an objective, or "".
func measuredText(v verdict.Verdict) string {
	if v.Objective == nil || v.Objective.Measured == nil {
		return ""
	}
	if v.Objective.Measured.NeverRecovered {
		return v.Objective.Measured.String()
	}
	return "measured " + impactCell(*v.Objective.Measured)
}

// isRoutine reports whether a verdict is counted in a run's row, and not named.
func isRoutine(v verdict.Verdict) bool {
	return v.Outcome == verdict.Holds && v.AsExpected() && v.Objective == nil
}

// tabulateVerdicts returns a row for each run, followed by what the named properties guarantee. A scenario in which
// every check of every run holds is only counted.
func tabulateVerdicts(all []group, colour bool) string {
	writer := plainTable()
	writer.AppendHeader(table.Row{"scenario", "seed", "verdicts"})
	writer.SetColumnConfigs([]table.ColumnConfig{
		{Number: 1, WidthMax: 24, WidthMaxEnforcer: wrapCell},
		{Number: 2, Align: text.AlignRight, AlignHeader: text.AlignRight},
	})
	isNotable := func(r Result) bool {
		hasNotableVerdict := slices.ContainsFunc(r.Verdicts, func(v verdict.Verdict) bool { return !isRoutine(v) })
		return hasNotableVerdict || r.ExitCode() != exit.OK || r.Tally != nil
	}
	var listed []Result
	passed := 0
	for _, g := range all {
		title := escaped(g.title())
		if !slices.ContainsFunc(g.results, isNotable) {
			passed++
			continue
		}
		for _, r := range g.results {
			writer.AppendRow(table.Row{title, escaped(r.Seed()), verdictsCell(r, colour)})
			title = ""
		}
		listed = append(listed, g.results...)
	}
	if len(listed) == 0 {
		return ""
	}
	out := writer.Render() + "\n" + legendOf(listed)
	if passed > 0 {
		out += "Every check holds in " + words.Counted(passed, "other scenario") + ".\n"
	}
	return out
}

// verdictsWidth limits the column of verdicts, so that the table fits a terminal.
const verdictsWidth = 80

// verdictsCell counts the properties that hold as expected, and has a line for each other verdict.
func verdictsCell(r Result, colour bool) string {
	if why := r.WhyNotApplicable(); why != "" {
		return wrapCell(verdict.NotApplicable+": "+escaped(why), verdictsWidth)
	}
	var lines []string
	routine := 0
	for _, v := range r.Verdicts {
		if isRoutine(v) {
			routine++
			continue
		}
		mark, word, _ := strings.Cut(outcomeText(v), " ")
		line := fmt.Sprintf("%s %s: %s", mark, escaped(v.Property), word)
		if len(v.Incidents) > 0 { // the worst is first, so a mere delay does not read as a loss
			line += fmt.Sprintf(" (%s)", v.Incidents[0].Kind)
		}
		if figure := measuredText(v); figure != "" {
			line += ", " + figure
		}
		for _, part := range words.Wrapped(line, verdictsWidth) {
			lines = append(lines, coloured(part, v, colour))
		}
	}
	if r.isPassedFamily() {
		return coloured(symbol(verdict.Holds)+" "+r.Tally.String(), r.Verdicts[0], colour)
	}
	if routine == 0 {
		return cmp.Or(strings.Join(lines, "\n"), "none")
	}
	count := fmt.Sprintf("%d hold", routine)
	switch {
	case routine == 1:
		count = "1 holds"
	case len(lines) == 0:
		count = "all " + count
	}
	count = coloured(symbol(verdict.Holds)+" "+count, r.Verdicts[slices.IndexFunc(r.Verdicts, isRoutine)], colour)
	return strings.Join(append(lines, count), "\n")
}

// legendOf says what the properties guarantee that the rows name.
func legendOf(results []Result) (legend string) {
	for _, property := range (group{results: results}).properties() {
		named := slices.ContainsFunc(results, func(r Result) bool {
			v, judged := r.verdict(property)
			return judged && !isRoutine(v) && r.IsApplicable()
		})
		if named && property.Phrase() != "" {
			legend += property.Described() + "\n"
		}
	}
	return legend
}

// wrapCell returns the text of a table's cell in lines of a width.
func wrapCell(text string, width int) string { return strings.Join(words.Wrapped(text, width), "\n") }
