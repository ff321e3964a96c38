package reports

import (
	"fmt"
	"strings"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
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
		if judged < total && property != verdict.Answers { // it has other causes, which partlyChecked gives
			shares = append(shares, fmt.Sprintf("%s %d%%", property, 100*judged/total))
		}
	}
	if len(shares) == 0 {
		return ""
	}
	return "share of the checks that no fault or recent write left open: " + strings.Join(shares, ", ")
}

// partlyChecked names the properties that hold although a part of them could not be checked. For a single run it gives
// the reasons.
func partlyChecked(results []Result) (notes []brief.Note) {
	var partial []verdict.Verdict
	runs := 0
	for _, r := range results {
		before := len(partial)
		for _, v := range r.Verdicts {
			if v.Unchecked != "" && v.Outcome == verdict.Holds {
				partial = append(partial, v)
			}
		}
		runs += min(1, len(partial)-before)
	}
	names := func(verdicts []verdict.Verdict) string {
		properties := group{results: []Result{{Verdicts: verdicts}}}.properties()
		return "part of " + words.ListOf(verdict.Described(properties...))
	}
	if runs > 0 && len(results) > 1 {
		label := fmt.Sprintf("%s in %d of %d runs", run.NotChecked, runs, len(results))
		return []brief.Note{{Label: label, Text: names(partial), Why: "the reports say why"}}
	}
	with, reasons := facts.Grouped(partial, func(v verdict.Verdict) string { return v.Unchecked }, strings.Compare)
	for _, reason := range reasons {
		notes = append(notes, brief.Note{Label: string(run.NotChecked), Text: names(with[reason]), Why: reason})
	}
	return notes
}
