package reports

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/results/brief"
	"muster/model/run"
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
		if judged < total && property != checker.Answers { // it has other causes, which partlyChecked gives
			shares = append(shares, fmt.Sprintf("%s %d%%", property, 100*judged/total))
		}
	}
	if len(shares) == 0 {
		return ""
	}
	return "share of the checks that no fault or recent write left open: " + strings.Join(shares, ", ")
}

// unjudgedFailures says which calls failed under a fault for which the system promises nothing. Of several runs, it
// gives the first with such calls.
func unjudgedFailures(results []Result) []brief.Note {
	var affected []Result
	for _, r := range results {
		if v, _ := r.verdict(checker.Available); v.Unjudged != "" {
			affected = append(affected, r)
		}
	}
	if len(affected) == 0 {
		return nil
	}
	first, _ := affected[0].verdict(checker.Available)
	text := first.Unjudged
	if len(results) > 1 {
		text = fmt.Sprintf("calls failed in %d of %d runs; in %s, %s", len(affected), len(results),
			affected[0].title(), text)
	}
	// As a Why, the reason would be dropped on a full screen, and the text joined with the names of properties.
	text += " (not promised under this fault)"
	return []brief.Note{{Label: string(run.NotJudged), Text: text, IsResult: true}}
}

// partlyChecked names the properties that hold although a part of them could not be checked. For a single run it gives
// the reasons.
func partlyChecked(results []Result) (notes []brief.Note) {
	var reasons, all []string
	properties, runs := map[string][]string{}, 0
	for _, r := range results {
		partly := false
		for _, v := range r.Verdicts {
			if v.Unchecked == "" || v.Outcome != checker.Holds {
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
