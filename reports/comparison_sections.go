package reports

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker/regression"
	"muster/model/difference"
	"muster/model/words"
	"muster/reports/opening"
)

// passage is a section of a comparison. The terminal, Markdown and the page lay out the same sections.
type passage struct {
	// Label says what it is, such as "Regression 1". It may be empty.
	Label, Lead, Mood string
	// Story is prose. Code and Records are never wrapped, and Commands can be copied.
	Story          []difference.Row
	Table          opening.Table
	Code, Commands []difference.Row
	Records        []string
	Links          []runLink
	// IsFirst is set if it belongs on the one screen of a pull request. A terminal omits it if IsFolded is set, and
	// the page shows it after a click.
	IsFirst, IsFolded bool
	// isFinding is set for a regression or a suspicion.
	isFinding bool
}

// The most suspicions, differences and unreached lines that are shown without a click.
const maxSuspicions, maxDifferences, maxUnreached = 3, 3, 5

// Sections returns the parts of the comparison, the most important first.
func (s shownComparison) Sections() (all []passage) {
	for i, f := range slices.Concat(s.suspected, s.Regressions) {
		one, number := s.ofFinding(f), i+1-len(s.suspected)
		one.Label, one.Mood, one.IsFirst = "Suspected, not confirmed", "unsure", i == 0 || number == 1
		if number > 0 {
			one.Label, one.Mood = fmt.Sprint("Regression ", number), "bad"
		}
		all = append(all, one)
	}
	for i, d := range s.Exact.Differences {
		one := s.ofDifference(d)
		one.IsFirst = len(all) == 0
		one.IsFolded = s.Pair == nil && (len(s.Regressions) > 0 || i >= maxDifferences)
		all = append(all, one)
	}
	if s.Pair != nil {
		all = append(all, s.Pair.tables...)
	} else if len(s.Changes) > 0 {
		all = append(all, passage{Lead: "All changes and failures:", Table: s.changesTable(), IsFolded: true})
	}
	if s.Decide != "" {
		all = append(all, passage{Lead: "To decide:", Records: strings.Split(s.Decide, "\n"), IsFirst: true})
	}
	if s.Repeat != "" {
		all = append(all, passage{
			Lead: "To repeat the comparison:", Records: []string{s.Repeat}, IsFolded: true,
			IsFirst: !slices.ContainsFunc(all, func(one passage) bool { return one.IsFirst }),
		})
	}
	for _, f := range s.Others {
		all = append(all, passage{Lead: f.Sentence(), Records: []string{f.Replay}})
	}
	if n := len(s.Unreached); n > 0 {
		lead := "No run reached the changed lines in " + words.Counted(n, "place") + ":"
		all = append(all, passage{Lead: lead, Records: s.Unreached[:min(n, maxUnreached)], IsFirst: true})
	}
	if len(s.Unreached) > maxUnreached {
		all = append(all, passage{Lead: "The other such places:", Records: s.Unreached[maxUnreached:], IsFolded: true})
	}
	return all
}

// rowsOf returns a row for each pair of a label and a text, unless the text is empty.
func rowsOf(labelsAndTexts ...string) (rows []difference.Row) {
	for pair := range slices.Chunk(labelsAndTexts, 2) {
		if pair[1] != "" {
			rows = append(rows, difference.Row{Label: pair[0], Text: pair[1]})
		}
	}
	return rows
}

// ofFinding describes a regression or a suspicion: its case, what its clients suffered before and after the change,
// and the changed lines that may be at fault.
func (s shownComparison) ofFinding(f regression.Finding) passage {
	harm, place, example := readBeforeAndAfter(f), f.Case, ""
	if f.Replay != "" {
		place += fmt.Sprint(", seed ", f.Seed)
	}
	if len(f.Also) > 0 {
		place += " (also in " + words.SomeOf(f.Also) + ")"
	}
	if harm.After == "" {
		example = words.Elided(f.Evidence, 200)
	}
	if s.Pair != nil { // its own table has all harms that differ
		harm.Table = opening.Table{}
	}
	return passage{
		Lead: f.Lead(), Table: harm.Table, isFinding: true,
		Story: rowsOf("typical", f.Rest(), "case", sentences(place+".", harm.Faults), "before", harm.Before,
			"after", harm.After, "example", example),
		Code: difference.Difference{Lines: f.Lines}.Rows(), Commands: rowsOf("repeat", f.Repeat, "replay", f.Replay),
		Links: s.links(f.BaseFolder, f.Folder, "report", ""),
	}
}

func (s shownComparison) ofDifference(d regression.Difference) passage {
	place := ", " + d.Where + "."
	if d.Runs > 1 {
		place = fmt.Sprintf(", in %d runs. The simplest example is %s.", d.Runs, d.Where)
	}
	one := passage{
		Label: "Difference", Mood: "quiet", Lead: words.Capitalized(d.Kind) + place, Code: d.Rows(), Records: d.Records,
		Commands: rowsOf("repeat", d.Repeat),
	}
	if s.Pair != nil && d.At > 0 {
		moment := fmt.Sprintf("#timeline?at=%.6f", d.At.Seconds())
		one.Links = s.links(s.Pair.BaseFolder, s.Pair.Folder, "timeline", moment)
	}
	return one
}

// changesTable has a row for each measure that has changed, for better or worse, and for each failure.
func (c Comparison) changesTable() opening.Table {
	t := opening.Table{Head: []string{"result", "measure"}}
	for _, s := range c.Changes {
		cells := []opening.Cell{{Text: s.Result()}, {Text: s.Clause()}}
		t.Rows = append(t.Rows, opening.Row{Name: s.Case, Cells: cells})
	}
	return t
}
