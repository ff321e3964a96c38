package reports

import (
	"fmt"
	"strings"

	"muster/checker/regression"
	"muster/model/difference"
	"muster/model/words"
	"muster/reports/plots"
)

// shownFinding is a regression or a suspicion, with the texts that all formats share.
type shownFinding struct {
	regression.Finding
	// Number counts the regressions from 1. It is 0 for a suspicion.
	Number   int
	Harm     beforeAndAfter
	Pictures []plots.Picture
}

func showFinding(f regression.Finding, number int) shownFinding {
	f.Evidence = words.Elided(f.Evidence, 200)
	return shownFinding{Finding: f, Number: number, Harm: readBeforeAndAfter(f)}
}

// Label says what the finding is: "Regression 1".
func (f shownFinding) Label() string {
	if f.Number == 0 {
		return "Suspected, not confirmed"
	}
	return fmt.Sprint("Regression ", f.Number)
}

// Story returns the rows that precede the table: the case, and what its clients suffered before and after the change.
func (f shownFinding) Story() (rows []difference.Row) {
	add := func(label, text string) {
		if text != "" {
			rows = append(rows, difference.Row{Label: label, Text: text})
		}
	}
	add("typical", f.Rest())
	add("case", strings.TrimSpace(f.place()+" "+f.Harm.Faults))
	add("before", f.Harm.Before)
	add("after", f.Harm.After)
	if f.Harm.After == "" {
		add("example", f.Evidence)
	}
	return rows
}

// place names the case and the seed of the run that is described, and counts or names the other cases.
func (f shownFinding) place() string {
	text := f.Case
	if f.Replay != "" {
		text += fmt.Sprint(", seed ", f.Seed)
	}
	const maxNamed = 3
	switch {
	case len(f.Also) > maxNamed:
		text += fmt.Sprintf(" (also in %s and %d more)", strings.Join(f.Also[:maxNamed-1], ", "),
			len(f.Also)-maxNamed+1)
	case len(f.Also) > 0:
		text += " (also in " + words.ListOf(f.Also) + ")"
	}
	return text + "."
}

// Causes returns a row for each changed line that may be at fault, the likeliest first.
func (f shownFinding) Causes() []difference.Row { return difference.Difference{Lines: f.Lines}.Rows() }

// commands returns the rows that end the finding in a terminal.
func (f shownFinding) commands() (rows []difference.Row) {
	if f.Repeat != "" {
		rows = append(rows, difference.Row{Label: "repeat", Text: f.Repeat})
	}
	if f.Replay != "" {
		rows = append(rows, difference.Row{Label: "replay", Text: f.Replay})
	}
	return rows
}
