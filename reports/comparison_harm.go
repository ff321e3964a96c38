package reports

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/reports/opening"
)

// beforeAndAfter sets the first screens of one case and seed on both builds side by side. It only selects from what
// those screens say, and measures nothing.
type beforeAndAfter struct {
	// Faults names the faults that Table is about, or else those that preceded the harm.
	Faults string
	// Before and After give the result of each run, and its worst harm. Each is empty if its run was not kept.
	Before, After string
	// Table has the worst cells of the changed build that are worse than those of the base.
	Table opening.Table
}

const (
	// maxContrasted limits the cells of the table, and maxEvents the events that preceded a violation.
	maxContrasted, maxEvents = 4, 2
	// maxHarm and maxCaption limit the characters of a run's worst harm, and of the text on its faults.
	maxHarm, maxCaption = 400, 180
)

func readBeforeAndAfter(f regression.Finding) (b beforeAndAfter) {
	after, isKept := readKept(f.Folder)
	if !isKept {
		return b
	}
	var events []string
	b.After, events = worstHarm(after, f)
	before, hasBase := readKept(f.BaseFolder)
	if hasBase {
		b.Before, _ = worstHarm(before, f)
	}
	was, is := before.table(), after.table()
	// A table shows only the worst period of its run, which may be another one on each build.
	if hasBase && shortestCaption(was) == shortestCaption(is) {
		b.Table = contrasted(namedCells(before), namedCells(after))
		b.Faults = fittingCaption(is)
	}
	if len(b.Table.Rows) == 0 && len(events) > 0 {
		b.Faults = sentences(events...)
	}
	if hasBase && was.Footer != is.Footer {
		b.Before = sentences(b.Before, was.Footer)
		b.After = sentences(b.After, is.Footer)
	}
	return b
}

// readKept reads a run. A report is complete without it, so an error only leaves it out.
func readKept(folder run.Folder) (_ Result, isKept bool) {
	if folder == "" {
		return Result{}, false
	}
	r, err := ReadResult(folder)
	return r, err == nil
}

// worstHarm returns a run's result with the first item of its brief that fails it, and the events before that item.
// It prefers the property that a finding names.
func worstHarm(r Result, f regression.Finding) (text string, events []string) {
	b := r.brief()
	for _, s := range slices.Backward(f.Series) {
		if s.Failure == nil {
			continue
		}
		if v, isJudged := r.verdict(s.Failure.Property); isJudged && v.Outcome == verdict.Violated && !v.AsExpected() {
			b = r.briefOf(v)
		}
	}
	first := slices.IndexFunc(b.Items, brief.Item.Fails)
	switch {
	case first >= 0:
		worst := b.Items[first]
		for _, e := range worst.Before.Events[:min(len(worst.Before.Events), maxEvents)] {
			events = append(events, words.Elided(e.Text, maxCaption))
		}
		return sentences("Failed.", words.Elided(worst.Text, maxHarm), worst.Limit, worst.Violates), events
	case slices.ContainsFunc(b.Items, func(i brief.Item) bool { return i.Label == brief.Undecided }):
		return "No check failed, but not all were decided.", nil
	}
	return words.Capitalized(b.Result()) + ".", nil
}

func sentences(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), " ")
}

// fittingCaption returns the longest caption within maxCaption, or else the shortest.
func fittingCaption(t opening.Table) string {
	for _, caption := range t.Captions {
		if len(caption) <= maxCaption {
			return caption
		}
	}
	return shortestCaption(t)
}

func shortestCaption(t opening.Table) string {
	if len(t.Captions) == 0 {
		return ""
	}
	return t.Captions[len(t.Captions)-1]
}

// namedCell is a cell with the names of its path, row and column: "Raft (CP) writes, n1 (cut off)".
type namedCell struct {
	opening.Cell
	name   string
	column int
	// longest is the longest time that the cell records. It only orders cells, and is never shown.
	longest time.Duration
}

func namedCells(r Result) (cells []namedCell) {
	t := r.table()
	if len(t.Rows) == 0 {
		return nil
	}
	columns, path, next := r.Figures.Paths.Columns(), "", 0
	for _, row := range t.Rows {
		name := row.Name
		if row.Heading {
			path = row.Name
			name = "leader"
		}
		isOfCalls := next < len(columns[0].Cells) && name == string(columns[0].Cells[next].Use)
		for i, c := range row.Cells {
			cell := namedCell{Cell: c, name: sentences(path, name) + ", " + t.Head[i], column: i}
			if isOfCalls {
				cell.longest = longestIn(columns[i].Cells[next])
			} else if leader := columns[i].Leader; leader != nil {
				cell.longest = max(leader.Vacant, leader.Whole)
			}
			cells = append(cells, cell)
		}
		if isOfCalls {
			next++
		}
	}
	return cells
}

func longestIn(c account.Cell) time.Duration {
	longest := max(c.Outage, c.Failing, c.Slowest)
	if c.Back != nil {
		longest = max(longest, c.Back.After)
	}
	if c.Flawed != nil {
		longest = max(longest, c.Flawed.Whole)
	}
	if c.Whole != nil {
		longest = max(longest, c.Whole.Length())
	}
	return longest
}

// harmOf is 0 for a cell that shows no harm, 1 for impaired calls, and 2 for stopped ones.
func harmOf(c opening.Cell) int { return 1 + slices.Index([]string{"unsure", "bad"}, c.Mood()) }

// minLonger is how much longer a harm of the same severity must last to be shown.
const minLonger = time.Second

// contrasted returns the cells whose harm is more severe or longer on the changed build. Calls that have newly stopped
// come first, the latest of them first because a fault may excuse the others. Then come those that have grown most.
func contrasted(was, is []namedCell) opening.Table {
	base := map[string]namedCell{}
	for _, c := range was {
		base[c.name] = c
	}
	growth := func(c namedCell) int { return harmOf(c.Cell) - harmOf(base[c.name].Cell) }
	longer := func(c namedCell) time.Duration { return c.longest - base[c.name].longest }
	var stopped, others []namedCell
	for _, c := range is {
		// The base may have had no such calls, or no such column, since the columns follow the leader.
		isComparable := base[c.name].Mood() != "quiet"
		hasStopped := harmOf(c.Cell) == 2
		// If no call succeeded on either build, the times say only when clients tried.
		lastsLonger := growth(c) == 0 && harmOf(c.Cell) == 1 && longer(c) >= minLonger && c.Text != base[c.name].Text
		switch {
		case !isComparable:
		case growth(c) > 0 && hasStopped:
			stopped = append(stopped, c)
		case growth(c) > 0, lastsLonger:
			others = append(others, c)
		}
	}
	slices.SortStableFunc(stopped, func(a, b namedCell) int { return b.column - a.column })
	slices.SortStableFunc(others, func(a, b namedCell) int { return cmp.Compare(longer(b), longer(a)) })
	cells := append(stopped, others...)
	t := opening.Table{Head: []string{"before", "after"}}
	for _, c := range cells[:min(len(cells), maxContrasted)] {
		t.Rows = append(t.Rows, opening.Row{Name: c.name, Cells: []opening.Cell{base[c.name].Cell, c.Cell}})
	}
	return t
}
