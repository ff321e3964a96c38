package reports

import (
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"muster/model/markdown"
	escape "muster/model/text"
	"muster/model/words"
)

// grid sets figures against their limits: those of several scenarios in a review, or those of one scenario with each
// value of --vary. The terminal, the summary for CI and the index all show it.
type grid struct {
	Heading string
	// Answer says which rows meet all objectives, and Mood is its CSS class. It may be empty.
	Answer, Mood string
	// Keys are the heads of the columns that name a row.
	Keys    []string
	Columns []gridColumn
	Rows    []gridRow
	// Legend says how to read the cells. It may be empty.
	Legend string
	// Findings has a paragraph on the objectives of each scenario. Checks has those on muster's own checks.
	Findings, Checks []string
}

type gridColumn struct{ Name, Limit string }

type gridRow struct {
	Names []string
	// IsZone is set if the row has a part of the scenario above it.
	IsZone bool
	// Cells has an entry for each column.
	Cells []gridCell
}

// gridCell has a cell's lines.
type gridCell []gridLine

// gridLine is a figure or a remark. Link leads to the run that has it, and may be empty.
type gridLine struct{ Text, Mood, Link string }

// checksHeading precedes grid.Checks.
const checksHeading = "Apart from your objectives"

// text returns the grid for a terminal, without its answer. Columns that do not fit continue in another table.
func (g grid) text(colour bool) string {
	out := words.Paragraph(escaped(g.Heading))
	for from := 0; from < len(g.Columns); {
		to := len(g.Columns)
		for to > from+1 && text.LongestLineLen(g.table(from, to, colour)) > words.Width {
			to--
		}
		out += g.table(from, to, colour) + "\n"
		from = to
	}
	out += words.Paragraph(escaped(g.Legend))
	if len(g.Findings) > 0 {
		out += "\n" + listText(g.Findings)
	}
	if len(g.Checks) > 0 {
		out += "\n" + checksHeading + ":\n" + listText(g.Checks)
	}
	return out
}

// table returns some columns of the grid.
func (g grid) table(from, to int, colour bool) string {
	writer := plainTable()
	var head table.Row
	for _, key := range g.Keys {
		head = append(head, wrapName(key))
	}
	for _, c := range g.Columns[from:to] {
		head = append(head, strings.TrimSpace(escaped(c.Name)+"\n"+c.Limit))
	}
	writer.AppendHeader(head)
	for _, r := range g.Rows {
		var row table.Row
		for _, name := range r.Names {
			if name = wrapName(name); r.IsZone {
				name = "  " + name
			}
			row = append(row, name)
		}
		for at := from; at < to; at++ {
			hasSymbols := slices.ContainsFunc(g.Rows, func(r gridRow) bool { return r.Cells[at][0].Mood != "" })
			var lines []string
			for _, line := range r.Cells[at] {
				shown := painted(escaped(line.Text), line.Mood, colour)
				if line.Mood == "" && hasSymbols {
					shown = "  " + shown
				}
				lines = append(lines, shown)
			}
			row = append(row, strings.Join(lines, "\n"))
		}
		writer.AppendRow(row)
	}
	return writer.Render()
}

// wrapName returns a key or a row's name as visible text that fits its column.
func wrapName(name string) string {
	const width = 22
	return wrapCell(escaped(words.Truncated(name, 4*width)), width)
}

// markdown returns the grid for a summary for CI.
func (g grid) markdown() string {
	var head []string
	for _, key := range g.Keys {
		head = append(head, cell(key))
	}
	for _, c := range g.Columns {
		head = append(head, strings.TrimSuffix(cell(c.Name)+"<br>"+c.Limit, "<br>"))
	}
	out := "### " + cell(g.Heading) + "\n\n"
	if g.Answer != "" {
		out += "**" + cell(words.Capitalized(g.Answer)) + ".**\n\n"
	}
	out += markdown.Header(head...)
	for _, r := range g.Rows {
		var row []any
		for _, name := range r.Names {
			if name = cell(name); !r.IsZone {
				name = "**" + name + "**"
			}
			row = append(row, name)
		}
		for _, c := range r.Cells {
			var lines []string
			for _, line := range c {
				shown := cell(line.Text)
				if line.Link != "" && line.Mood != "" {
					shown = escape.MarkdownLink(shown, line.Link)
				}
				lines = append(lines, shown)
			}
			row = append(row, strings.Join(lines, "<br>"))
		}
		out += markdown.Row(row...)
	}
	out += "\n" + cell(g.Legend) + "\n\n" + markdownList(g.Findings)
	if len(g.Checks) > 0 {
		out += checksHeading + ":\n\n" + markdownList(g.Checks)
	}
	return out
}

// gridsOf returns the review of some runs, if they have one, and a grid for each other scenario that varies a field, or
// that has objectives and several seeds. unreviewed are the runs that are in no review. linkOf returns the address of a
// run's page, or "".
func gridsOf(results []Result, linkOf func(Result) string) (all []grid, unreviewed []Result) {
	review, unreviewed := newReview(results, linkOf)
	if review != nil {
		all = append(all, *review)
	}
	for _, s := range latestFirst(studies(unreviewed)) {
		if len(s.fields) == 0 && (len(s.objectives) == 0 || !s.severalSeeds()) {
			continue
		}
		one := s.grid(linkOf)
		if slices.ContainsFunc(all, func(other grid) bool { return other.Heading == one.Heading }) {
			one.Heading += " (earlier runs, with another file, build or flag)"
		}
		all = append(all, one)
	}
	return all, unreviewed
}

func unlinked(Result) string { return "" }
