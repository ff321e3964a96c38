package reports

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker"
	"muster/checker/verdict"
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
	var reasons, all []string
	properties, runs := map[string][]string{}, 0
	for _, r := range results {
		partly := false
		for _, v := range r.Verdicts {
			if v.Unchecked == "" || v.Outcome != verdict.Holds {
				continue
			}
			partly = true
			if properties[v.Unchecked] == nil {
				reasons = append(reasons, v.Unchecked)
			}
			if name := string(v.Property); !slices.Contains(all, name) {
				all = append(all, name)
			}
			properties[v.Unchecked] = append(properties[v.Unchecked], string(v.Property))
		}
		if partly {
			runs++
		}
	}
	if runs > 0 && len(results) > 1 {
		return []brief.Note{{Text: fmt.Sprintf("checked only in part in %d of %d runs, whose reports say why: %s",
			runs, len(results), strings.Join(all, ", "))}}
	}
	for _, reason := range reasons {
		names := strings.Join(properties[reason], ", ")
		notes = append(notes, brief.Note{Label: "checked only in part", Text: names, Why: reason})
	}
	return notes
}
