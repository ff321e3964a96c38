package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/model/words"
)

// matrix shows many runs at a glance, with a row for each scenario and a column for each property. Failures gather in
// its top left corner.
type matrix struct {
	Columns []matrixColumn
	Rows    []matrixRow
}

type matrixColumn struct {
	Property verdict.Property
	Mood     string
}

type matrixRow struct {
	// Variant is what the title has beyond the name of the scenario.
	Scenario, Variant, Link string
	// Runs counts the row's runs, and Mood is their result.
	Runs, Mood string
	// Cells has an entry for each column. It is zero if no run judged the property.
	Cells []indexCell

	tallies map[verdict.Property]*tally
}

// tally counts the verdicts on one property in the runs of one scenario.
type tally struct {
	runs int
	// failed and undecided count unexpected verdicts. violated and holds count the others.
	failed, undecided, violated, holds int
	// link leads to an example of the worst verdict.
	link string
}

// add counts a verdict that n runs had. link leads to one of them.
func (t *tally) add(v verdict.Verdict, n int, link string) {
	before := severity(t.cell("").Mood)
	switch t.runs += n; {
	case !v.AsExpected() && v.Outcome == verdict.Undecided:
		t.undecided += n
	case !v.AsExpected():
		t.failed += n
	case v.Outcome == verdict.Violated:
		t.violated += n
	case v.Outcome == verdict.Holds:
		t.holds += n
	}
	if t.link == "" || severity(t.cell("").Mood) > before {
		t.link = link
	}
}

func (t *tally) cell(property verdict.Property) indexCell {
	cell := func(mood, symbol, what string, n int) indexCell {
		return indexCell{
			Mood: mood, Symbol: symbol, Link: t.link,
			Title: fmt.Sprintf("%s %s in %d of %s", property.Described(), what, n, words.Counted(t.runs, "run")),
		}
	}
	switch {
	case t.failed > 0:
		return cell("bad", fmt.Sprint(t.failed), "failed", t.failed)
	case t.undecided > 0:
		return cell("unsure", fmt.Sprint(t.undecided, "?"), "is undecided", t.undecided)
	case t.violated > 0:
		return cell("quiet", symbol(verdict.Violated), "is violated, as the scenario allows,", t.violated)
	case t.holds > 0:
		return cell("good", symbol(verdict.Holds), "holds", t.holds)
	}
	return cell("", symbol(verdict.Undecided), "is not required, and undecided", t.runs)
}

// severity orders CSS classes from harmless to alarming.
func severity(mood string) int { return slices.Index([]string{"good", "quiet", "unsure", "bad"}, mood) }

// newMatrixRow returns a row without verdicts.
func newMatrixRow(title string, count runCount) matrixRow {
	row := matrixRow{Runs: fmt.Sprintf("%d of %d", count.failed, count.Runs)}
	row.Scenario, row.Variant, _ = strings.Cut(title, " ")
	_, row.Mood = count.headline()
	return row
}

// newMatrix sorts rows and columns by their worst result, and fills in the cells.
func newMatrix(rows []matrixRow) (m matrix) {
	worst := map[verdict.Property]string{}
	for _, row := range rows {
		for property, t := range row.tallies {
			worst[property] = cmp.Or(worst[property], "quiet")
			if mood := t.cell(property).Mood; severity(mood) > severity(worst[property]) {
				worst[property] = mood
			}
		}
	}
	for _, property := range propertiesIn(worst) {
		m.Columns = append(m.Columns, matrixColumn{property, worst[property]})
	}
	slices.SortStableFunc(m.Columns, func(a, b matrixColumn) int { return severity(b.Mood) - severity(a.Mood) })
	for _, row := range rows {
		row.Cells = make([]indexCell, len(m.Columns))
		for i, column := range m.Columns {
			if t := row.tallies[column.Property]; t != nil {
				row.Cells[i] = t.cell(column.Property)
			}
		}
		has := func(mood string) bool {
			return slices.ContainsFunc(row.Cells, func(c indexCell) bool { return c.Mood == mood })
		}
		if has("unsure") && !has("bad") {
			row.Mood = "unsure"
		}
		m.Rows = append(m.Rows, row)
	}
	slices.SortStableFunc(m.Rows, func(a, b matrixRow) int { return severity(b.Mood) - severity(a.Mood) })
	return m
}

// matrixRow returns the group's row. linkOf returns the address of a run's page.
func (g group) matrixRow(linkOf func(Result) string) matrixRow {
	row := newMatrixRow(g.title(), countRuns(g.results))
	row.Link = "#" + anchor(g.title())
	for _, r := range g.results {
		for _, v := range r.Verdicts {
			entryOf(&row.tallies, v.Property).add(v, 1, linkOf(r))
		}
	}
	return row
}

// seedCells returns a link to each of the group's runs, the worst first.
func (g group) seedCells(linkOf func(Result) string) (seeds []indexCell) {
	for _, r := range g.results {
		title, mood := headline(r)
		if _, counted := countRuns([]Result{r}).headline(); counted == "good" {
			mood = counted // an expected violation is no failure
		}
		seeds = append(seeds, indexCell{Mood: mood, Symbol: r.Seed(), Link: linkOf(r), Title: title})
	}
	slices.SortStableFunc(seeds, func(a, b indexCell) int { return severity(b.Mood) - severity(a.Mood) })
	return seeds
}

// matrixRow returns the row of a sweep's scenario. It has no links, because most runs keep no folder.
func (s *sweptScenario) matrixRow() matrixRow {
	row := newMatrixRow(s.title, s.runCount)
	for property, v := range s.verdicts {
		for outcome, n := range map[verdict.Outcome]int{
			verdict.Holds: v.Holds, verdict.Violated: v.Violated, verdict.Undecided: v.Undecided,
		} {
			entryOf(&row.tallies, property).add(verdict.Verdict{Outcome: outcome, Expected: v.Expected}, n, "")
		}
	}
	return row
}
