package golden

import (
	"fmt"
	"slices"
	"strings"

	"muster/model/text"
)

// Count counts cases by outcome.
type Count struct{ Strict, Compatible, Different, Skipped int }

// Played returns the number of cases that were not skipped.
func (c Count) Played() int { return c.Strict + c.Compatible + c.Different }

// Shares returns percentages of the replayed cases. compatible includes strict.
func (c Count) Shares() (strict, compatible float64) {
	played := float64(max(c.Played(), 1))
	return 100 * float64(c.Strict) / played, 100 * float64(c.Strict+c.Compatible) / played
}

func (c *Count) add(o Outcome) {
	switch o {
	case Strict:
		c.Strict++
	case Compatible:
		c.Compatible++
	case Different:
		c.Different++
	default:
		c.Skipped++
	}
}

// Row is a line of a matrix.
type Row struct {
	Topic string
	Count
}

// Matrix counts outcomes by topic.
type Matrix struct {
	Rows []Row
	All  Count
}

// MatrixOf counts results. Topics without a case have no row.
func MatrixOf(results []Result) Matrix {
	var m Matrix
	for _, topic := range Topics {
		row := Row{Topic: topic}
		for _, r := range results {
			if r.Topic == topic {
				row.add(r.Outcome)
				m.All.add(r.Outcome)
			}
		}
		if row.Count != (Count{}) {
			m.Rows = append(m.Rows, row)
		}
	}
	return m
}

// headings names the columns. Compatible cases include the strict ones.
var headings = []string{"topic", "cases", "identical", "compatible", "different", "skipped"}

func (c Count) cells(topic string) []string {
	return []string{
		topic, fmt.Sprint(c.Played()), share(c.Strict, c.Played()), share(c.Strict+c.Compatible, c.Played()),
		fmt.Sprint(c.Different), fmt.Sprint(c.Skipped),
	}
}

func share(part, whole int) string {
	if whole == 0 {
		return "0"
	}
	return fmt.Sprintf("%d (%.1f %%)", part, 100*float64(part)/float64(whole))
}

func (m Matrix) table() [][]string {
	table := [][]string{headings}
	for _, row := range m.Rows {
		table = append(table, row.cells(row.Topic))
	}
	return append(table, m.All.cells("all"))
}

// String formats the matrix for a terminal.
func (m Matrix) String() string {
	table := m.table()
	widths := make([]int, len(headings))
	for _, line := range table {
		for i, cell := range line {
			widths[i] = max(widths[i], len(cell))
		}
	}
	var text strings.Builder
	rule := strings.Repeat("-", widths[0])
	for _, width := range widths[1:] {
		rule += strings.Repeat("-", 2+width)
	}
	for number, line := range table {
		if number == 1 || number == len(table)-1 {
			text.WriteString(rule + "\n")
		}
		fmt.Fprintf(&text, "%-*s", widths[0], line[0])
		for i := 1; i < len(line); i++ {
			fmt.Fprintf(&text, "  %*s", widths[i], line[i])
		}
		text.WriteString("\n")
	}
	return text.String()
}

// Markdown formats the matrix and lists each case that does not match strictly, with its known reason.
func Markdown(results []Result, meant map[string]string) string {
	cell := text.Markdown
	var text strings.Builder
	for number, line := range MatrixOf(results).table() {
		fmt.Fprintf(&text, "| %s |\n", strings.Join(line, " | "))
		if number == 0 {
			text.WriteString("|---|" + strings.Repeat("---:|", len(line)-1) + "\n")
		}
	}
	differing := slices.DeleteFunc(slices.Clone(results), func(r Result) bool {
		return r.Outcome == Strict || r.Outcome == Skipped && r.Needs == ""
	})
	if len(differing) == 0 {
		return text.String()
	}
	text.WriteString(
		"\n| case | outcome | first significant difference | reason, if deliberate |\n|---|---|---|---|\n")
	for _, r := range differing {
		if r.Needs != "" {
			fmt.Fprintf(&text, "| `%s` | not applicable | the server does not offer %s | |\n", r.Name(), cell(r.Needs))
			continue
		}
		fmt.Fprintf(&text, "| `%s` | %s | %s | %s |\n", r.Name(), r.Outcome, cell(r.Worst()), meant[r.Name()])
	}
	return text.String()
}

// Worst returns the text of a difference that decided the outcome, or "".
func (r Result) Worst() string {
	for _, d := range r.Differences {
		if !d.Minor {
			return d.Text
		}
	}
	if len(r.Differences) > 0 {
		return r.Differences[0].Text
	}
	return ""
}
