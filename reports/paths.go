package reports

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/reports/opening"
)

// This file puts the table of paths and sides at the top of a run's results.

// design returns which path the run's calls take.
func (r Result) design() account.Design {
	if r.Figures.Paths == nil {
		return account.Design{GoTest: r.fromTest()}
	}
	return r.Figures.Paths.Design
}

func (r Result) table() opening.Table { return opening.Of(r.Run, r.Figures.Paths) }

// table returns the table of the group's only run, or the medians and the worst of several.
func (g group) table() opening.Table {
	var tables []*account.Table
	for _, r := range g.results {
		tables = append(tables, r.withFigures().Figures.Paths)
	}
	if len(tables) == 1 {
		return opening.Of(g.results[0].Run, tables[0])
	}
	return opening.OverSeeds(tables)
}

// tableText returns a table below a title for a terminal, or "" if it is empty.
func tableText(title string, t opening.Table) string {
	if len(t.Rows) == 0 {
		return ""
	}
	return words.Paragraph(escaped(title+": "+t.Caption())) + "\n" + strings.Join(t.Lines(), "\n") + "\n\n"
}

// firstScreen returns all that a terminal shows of a single run.
func (r Result) firstScreen(colour bool) string {
	if r.isPassedFamily() {
		return fmt.Sprintf("%s: passed; %v\n%s\n", escaped(r.title()), r.Tally, r.Folder.Path(run.ReportFile))
	}
	r = r.withFigures()
	b := r.brief()
	if len(b.Items) == 0 {
		b.Holding = r.holding()
	}
	var notable []brief.Note
	for _, v := range r.Verdicts {
		isMet := v.Objective != nil && v.Outcome == verdict.Holds
		yieldsToFailure := len(b.Items) > 0 && !isMet
		if yieldsToFailure || isRoutine(v) {
			continue
		}
		if v.Objective == nil {
			notable = append(notable, brief.Note{
				Label: outcomeText(v), Text: v.Property.Described(),
			})
		} else {
			notable = append(notable, brief.Note{
				Label: outcomeText(v), Text: fmt.Sprint(v.Property, " ", againstLimit(v)), IsResult: true,
			})
		}
	}
	b.Notes = slices.Concat(notable, r.clockNotes(), b.Notes)
	for _, note := range knownOf(r).Notes() {
		b.Notes = append(b.Notes, brief.Note{Text: note})
	}
	if rate := r.Figures.MissedRate; rate != nil {
		b.Notes = append(b.Notes, brief.Note{Text: rate.String()})
	}
	rows := r.lastRows(b)
	if note, command := r.onePhase(); note != "" {
		b.Notes = append(b.Notes, brief.Note{Text: note, IsResult: true})
		rows = append([]brief.Row{{Label: fmt.Sprint("all ", run.Phases), Text: command}}, rows...)
	}
	lines := b.ScreenWithTable(r.title(), r.table(), rows...)
	if colour && slices.ContainsFunc(b.Items, brief.Item.Fails) {
		red := coloured(b.Result(), verdict.Verdict{Outcome: verdict.Violated, Expected: verdict.Holds}, colour)
		lines[0] = strings.Replace(lines[0], ": "+b.Result(), ": "+red, 1)
	}
	return strings.Join(lines, "\n") + "\n"
}

// holding counts the checks of a run that has passed.
func (r Result) holding() string {
	if !r.Judged || r.Unchecked() {
		return ""
	}
	routine := slices.DeleteFunc(slices.Clone(r.Verdicts), func(v verdict.Verdict) bool { return !isRoutine(v) })
	text := words.Plural(len(routine), "check holds", "checks hold")
	if v, judged := r.verdict(verdict.Linearizable); judged && isRoutine(v) {
		text += "; the history is linearizable"
	}
	if n := r.unpromised(); n > 0 {
		text += "; " + words.Plural(n, "other check does", "other checks do") + " not apply here"
	}
	return text + "."
}
