package opening

import (
	"fmt"
	"slices"
	"strings"

	"muster/model/markdown"
	"muster/model/words"
)

// gap is the least space before each column of a terminal.
const gap = 2

// Lines returns the table without its faults and its caption for a terminal, with control characters escaped. If it is
// too wide, the longest cells get narrower words, and are then wrapped.
func (t Table) Lines() (lines []string) {
	if len(t.Rows) == 0 {
		return nil
	}
	grid := t.grid()
	widths := widthsOf(grid, func(c Cell) string { return c.Text })
	// The last column has the caveats about a recovery, so it keeps its full texts longest.
	for i, narrow := range widthsOf(grid, Cell.narrowed) {
		if room := spare(widths); room < 0 && narrow < widths[i] {
			widths[i] = max(narrow, widths[i]+room)
		}
	}
	shrink(widths, slices.Repeat([]int{min(widths[0], words.Width/len(widths)-gap)}, len(widths)))
	spacing := gap + min(gap, spare(widths)/len(widths))
	for _, row := range grid {
		var cells [][]string
		for i, cell := range row {
			cells = append(cells, fitted(widths[i], cell.Text, cell.narrowed()))
		}
		lines = append(lines, sideBySide(cells, widths, spacing)...)
	}
	if len(t.Also) > 1 {
		lines = append(lines, "")
	}
	return slices.Concat(lines, Labelled("also", textsOf(t.Also)...), Labelled("clocks", t.clockSummary()...))
}

// clockSummary returns the first sentence about wrong clocks, if there is one.
func (t Table) clockSummary() []string { return textsOf(t.Clocks[:min(1, len(t.Clocks))]) }

func textsOf(all []Linked) (texts []string) {
	for _, l := range all {
		texts = append(texts, l.Text)
	}
	return texts
}

// Labelled returns some paragraphs for a terminal, with a label before the first.
func Labelled(label string, paragraphs ...string) (lines []string) {
	for _, text := range paragraphs {
		lines = append(lines, words.Hanging(fmt.Sprintf("  %-6s  ", words.VisibleLine(label)), text, words.Width)...)
		label = strings.Repeat(" ", widthOf(label))
	}
	return lines
}

// grid returns the cells with the head above them, and the names before them.
func (t Table) grid() [][]Cell {
	grid := [][]Cell{{{}}}
	for _, name := range t.Head {
		grid[0] = append(grid[0], plain(unknown, name))
	}
	hasHeading := false
	for _, row := range t.Rows {
		name := row.Name
		hasHeading = hasHeading || row.Heading
		if !row.Heading && hasHeading {
			name = "  " + name
		}
		grid = append(grid, append([]Cell{plain(unknown, name)}, row.Cells...))
	}
	return grid
}

func widthOf(text string) int { return words.Columns(words.VisibleLine(text)) }

func widthsOf(grid [][]Cell, text func(Cell) string) []int {
	widths := make([]int, len(grid[0]))
	for _, row := range grid {
		for i, cell := range row {
			widths[i] = max(widths[i], widthOf(text(cell)), 1)
		}
	}
	return widths
}

// spare returns the room that columns leave on a line. It is negative if they do not fit.
func spare(widths []int) int {
	room := words.Width
	for _, width := range widths {
		room -= gap + width
	}
	return room
}

// shrink narrows the widest columns until all fit, or each has its least width.
func shrink(widths, least []int) {
	for spare(widths) < 0 {
		widest := -1
		for i, width := range widths {
			isWider := widest < 0 || width > widths[widest]
			if width > least[i] && isWider {
				widest = i
			}
		}
		if widest < 0 {
			return
		}
		widths[widest]--
	}
}

// fitted returns the first of some texts that fits a width, or else the lines of the last.
func fitted(width int, texts ...string) []string {
	for _, text := range texts {
		if widthOf(text) <= width {
			return []string{words.VisibleLine(text)}
		}
	}
	return words.Wrapped(texts[len(texts)-1], width)
}

// sideBySide joins the lines of a row's cells.
func sideBySide(cells [][]string, widths []int, spacing int) (lines []string) {
	start := gap
	for i, parts := range cells {
		for n, part := range parts {
			if n == len(lines) {
				lines = append(lines, "")
			}
			padding := strings.Repeat(" ", max(0, start-words.Columns(lines[n])))
			lines[n] = strings.TrimRight(lines[n]+padding+part, " ")
		}
		start += widths[i] + spacing
	}
	return lines
}

// Markdown returns the table with its caption. escape turns text into Markdown for one line.
func (t Table) Markdown(escape func(string) string) string {
	if len(t.Rows) == 0 {
		return ""
	}
	head := []string{""}
	for _, name := range t.Head {
		head = append(head, escape(name))
	}
	text := escape(strings.TrimSpace(strings.Join(t.Faults, " ")+" "+t.Caption)) + "\n\n" + markdown.Header(head...)
	for _, row := range t.Rows {
		cells := []any{escape(row.Name)}
		if row.Heading {
			cells[0] = "**" + escape(row.Name) + "**"
		}
		for _, cell := range row.Cells {
			cells = append(cells, escape(cell.Text))
		}
		text += markdown.Row(cells...)
	}
	sentences := append(textsOf(t.Also), t.clockSummary()...)
	if len(sentences) > 0 {
		text += "\n"
	}
	for _, sentence := range sentences {
		text += "- " + escape(sentence) + "\n"
	}
	return text
}
