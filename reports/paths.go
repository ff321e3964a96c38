package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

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

// maxHarms limits the harms that a screen describes besides its table.
const maxHarms = 8

// minHarmsInSight is how many harms a page shows unfolded even if the screen only counts them.
const minHarmsInSight = 3

// screenHarms returns that limit for the run. A screen needs no sentence about a minor harm. After a single fault, it
// needs none about an allowed harm that is shorter than one in the table.
func (r Result) screenHarms() int {
	table, a := r.Figures.Paths, r.Figures.Account
	if table == nil || a == nil {
		return maxHarms
	}
	var longestInTable time.Duration
	for _, h := range a.Harms {
		if h.InTable && len(table.Faults)+len(table.OtherFaults) <= 1 {
			longestInTable = max(longestInTable, h.Length)
		}
	}
	needed := 0
	for n, h := range slices.DeleteFunc(slices.Clone(a.Harms), func(h account.Harm) bool { return h.InTable }) {
		outlastsTable := !h.IsMinor() && h.Length > longestInTable
		if h.Worst.IsRejected() || h.Kind == account.Stopped || outlastsTable {
			needed = n + 1
		}
	}
	return min(needed, maxHarms)
}

func (r Result) table(maxHarms int) opening.Table {
	return opening.Of(r.Run, r.Figures.Paths, r.Figures.Account, maxHarms)
}

// table returns the table of the group's only run, or the medians and the worst of several. linkOf returns the address
// of a run's page.
func (g group) table(linkOf func(Result) string) opening.Table {
	if len(g.results) == 1 {
		r := g.results[0].withFigures()
		return r.table(r.screenHarms()).In(linkOf(r))
	}
	var runs []opening.Run
	for _, r := range g.results {
		figures := r.withFigures().Figures
		runs = append(runs, opening.Run{
			Seed: r.Seed(), Page: linkOf(r), Table: figures.Paths, Account: figures.Account,
		})
	}
	return opening.OverSeeds(runs)
}

// tableText returns a table below a title for a terminal, or "" if it is empty.
func tableText(title string, t opening.Table) string {
	if len(t.Rows) == 0 {
		return ""
	}
	caption := cmp.Or(strings.TrimSpace(strings.Join(t.Faults, " ")+" "+t.Caption), brief.NoFaults)
	return words.Paragraph(escaped(title+": "+caption)) + "\n" + strings.Join(t.Lines(), "\n") + "\n\n"
}

// firstScreen returns all that a terminal shows of a single run.
func (r Result) firstScreen(colour bool) string {
	if r.isPassedFamily() {
		return fmt.Sprintf("%s: passed; %v\n%s\n", escaped(r.title()), r.Tally, r.Folder.Path(run.ReportFile))
	}
	r = r.withFigures()
	b := r.wholeBrief(r.screenHarms())
	rows := r.lastRows(b)
	if _, command := r.onePhase(); command != "" {
		rows = append([]brief.Row{{Label: "seeds", Text: command}}, rows...)
	}
	lines := b.Screen(r.title(), rows...)
	if colour && slices.ContainsFunc(b.Items, brief.Item.Fails) {
		red := coloured(b.Result(), verdict.Verdict{Outcome: verdict.Violated, Expected: verdict.Holds}, colour)
		lines[0] = strings.Replace(lines[0], ": "+b.Result(), ": "+red, 1)
	}
	return strings.Join(lines, "\n") + "\n"
}

// wholeBrief returns what both the screen and the page of a single run say.
func (r Result) wholeBrief(maxHarms int) brief.Brief {
	b := r.briefWithNotes()
	b.Table = r.table(maxHarms)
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
		text := v.Property.Described()
		if v.Objective != nil {
			text = fmt.Sprint(v.Property, " ", againstLimit(v))
		}
		notable = append(notable, brief.Note{Label: outcomeText(v), Text: text, IsGood: isMet})
	}
	b.Notes = slices.Concat(notable, b.Notes)
	for _, note := range knownOf(r).Notes() {
		b.Notes = append(b.Notes, brief.Note{Text: note})
	}
	if rate := r.Figures.MissedRate; rate != nil {
		b.Notes = append(b.Notes, brief.Note{Text: rate.String()})
	}
	if note, _ := r.onePhase(); note != "" {
		b.Notes = append(b.Notes, brief.Note{Text: note})
	}
	return b
}

// holding counts the checks of a run that has passed.
func (r Result) holding() string {
	if !r.Judged || r.Unchecked() || !r.IsApplicable() {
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
