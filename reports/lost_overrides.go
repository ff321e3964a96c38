package reports

import (
	"fmt"
	"slices"

	"muster/checker/measure"
	"muster/model/words"
	"muster/reports/brief"
)

// This file words the values that an operator has set and the registry has lost. No verdict need show them.

// lostOverrideNotes describes the first lost override of each kind in a run, and counts the others.
func (r Result) lostOverrideNotes() (notes []brief.Note) {
	for _, ofKind := range r.lostOverridesByKind() {
		note := brief.Note{Label: lostLabel(ofKind[0]), Text: ofKind[0].Text}
		if more := len(ofKind) - 1; more > 0 {
			note.Text += fmt.Sprintf("; figures.json has %d more", more)
		}
		notes = append(notes, note)
	}
	return notes
}

// lostOverridesByKind groups a run's lost overrides, in the order of the first of each kind.
func (r Result) lostOverridesByKind() (kinds [][]measure.LostOverride) {
	for _, lost := range r.Figures.LostOverrides {
		at := slices.IndexFunc(kinds, func(known []measure.LostOverride) bool { return known[0].Kind == lost.Kind })
		if at < 0 {
			at = len(kinds)
			kinds = append(kinds, nil)
		}
		kinds[at] = append(kinds[at], lost)
	}
	return kinds
}

// lostLabel names a kind of loss: "weight lost".
func lostLabel(lost measure.LostOverride) string { return lost.Kind + " lost" }

// lostOverrideLines returns a line for each kind of override that some runs have lost, with the first as an example.
func lostOverrideLines(results []Result) (lines []string) {
	var labels []string
	examples, runs := map[string]string{}, map[string]int{}
	for _, r := range results {
		for _, note := range r.lostOverrideNotes() {
			if runs[note.Label]++; runs[note.Label] == 1 {
				labels = append(labels, note.Label)
				examples[note.Label] = r.title() + ": " + note.Text
			}
		}
	}
	for _, label := range labels {
		lines = append(lines, fmt.Sprintf("%s in %d of %s, as in %s", label, runs[label],
			words.Counted(len(results), "run"), examples[label]))
	}
	return lines
}
