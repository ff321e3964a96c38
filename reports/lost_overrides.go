package reports

import (
	"fmt"

	"muster/checker/measure"
	"muster/reports/brief"
)

// This file words the values that an operator has set and the registry has lost. No verdict need show them.

// lostOverridesByKind groups a run's lost overrides, in the order of the first of each kind.
func (r Result) lostOverridesByKind() [][]measure.LostOverride {
	return groupedBy(r.Figures.LostOverrides, func(lost measure.LostOverride) string { return lost.Kind })
}

// lostLabel names a kind of loss: "weight lost".
func lostLabel(lost measure.LostOverride) string { return lost.Kind + " lost" }

// lostOverrideNotes describes the first lost override of each kind in some runs, and counts the others.
func lostOverrideNotes(results []Result) (all []brief.Note) {
	runs := map[string]int{}
	for _, r := range results {
		for _, ofKind := range r.lostOverridesByKind() {
			note := brief.Note{Label: lostLabel(ofKind[0]), Text: ofKind[0].Text}
			if more := len(ofKind) - 1; more > 0 {
				note.Text += fmt.Sprintf("; figures.json has %d more", more)
			}
			if len(results) > 1 {
				note.Text = "in " + r.title() + ", " + note.Text
			}
			if runs[note.Label]++; runs[note.Label] == 1 {
				all = append(all, note)
			}
		}
	}
	for i := range all {
		all[i].Label += inRuns(runs[all[i].Label], len(results))
	}
	return all
}
