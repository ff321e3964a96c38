package markdown

import (
	"fmt"
	"strings"
)

// Header returns the first two lines of a table. A title that ends in a colon aligns its column to the right.
func Header(titles ...string) string {
	cells, rule := make([]any, len(titles)), "|"
	for i, title := range titles {
		title, right := strings.CutSuffix(title, ":")
		if title != "" {
			cells[i] = title
		}
		if right {
			rule += "--:|"
		} else {
			rule += "---|"
		}
	}
	return Row(cells...) + rule + "\n"
}

// keepInCell escapes what would end a cell or a row. It leaves alone what is already escaped.
var keepInCell = strings.NewReplacer(`\|`, `\|`, "|", `\|`, "\n", " ", "\r", " ")

// Row returns a line of a table. Cells are formatted with %v, and nil leaves one blank. No text can leave its cell, but
// links, code and emphasis keep their meaning: pass what users or programs wrote through text.Markdown.
func Row(cells ...any) string {
	line := "|"
	for _, cell := range cells {
		if cell != nil {
			line += " " + keepInCell.Replace(fmt.Sprint(cell))
		}
		line += " |"
	}
	return line + "\n"
}

// Cells converts a list to arguments of Row.
func Cells(texts []string) (cells []any) {
	for _, text := range texts {
		cells = append(cells, text)
	}
	return cells
}
