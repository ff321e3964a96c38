package reports

import (
	"fmt"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"muster/model/markdown"
	escape "muster/model/text"
	"muster/model/words"
)

// text returns the review for a terminal. Columns that do not fit continue in another table.
func (v *review) text(colour bool) string {
	out := words.Paragraph(escaped(v.Heading))
	for from := 0; from < len(v.Columns); {
		to := len(v.Columns)
		for to > from+1 && text.LongestLineLen(v.table(from, to, colour)) > words.Width {
			to--
		}
		out += v.table(from, to, colour) + "\n"
		from = to
	}
	out += words.Paragraph(escaped(v.Legend)) + "\n"
	list := func(items []string) {
		for _, item := range items {
			out += strings.Join(words.Hanging("- ", escaped(item), words.Width), "\n") + "\n"
		}
	}
	list(v.Findings)
	out += "\n" + v.Answer + ".\n\n"
	if len(v.Checks) > 0 {
		out += checksHeading + ":\n"
		list(v.Checks)
	}
	return out
}

// table returns some columns of the review.
func (v *review) table(from, to int, colour bool) string {
	writer := plainTable()
	writer.Style().Box.PaddingLeft = ""
	writer.Style().Box.PaddingRight = "  "
	writer.SuppressTrailingSpaces()
	head := table.Row{"scenario"}
	for _, c := range v.Columns[from:to] {
		head = append(head, strings.TrimSpace(c.Name+"\n"+c.Limit))
	}
	writer.AppendHeader(head)
	for _, r := range v.Rows {
		row := table.Row{wrapValue(r.Name)}
		if r.IsZone {
			row[0] = "  " + escaped(r.Name)
		}
		for _, c := range r.Cells[from:to] {
			switch {
			case c.Mood == "": // it has no symbol
				c.Text = "  " + c.Text
			case colour:
				c.Text = moodColours[c.Mood].EscapeSeq() + c.Text + text.EscapeReset
			}
			row = append(row, c.Text)
		}
		writer.AppendRow(row)
	}
	return writer.Render()
}

// markdown returns the review for a summary for CI.
func (v *review) markdown() string {
	head := []string{"scenario"}
	for _, c := range v.Columns {
		head = append(head, strings.TrimSuffix(cell(c.Name)+"<br>"+c.Limit, "<br>"))
	}
	out := fmt.Sprintf("## %s\n\n**%s.**\n\n%s", cell(v.Heading), v.Answer, markdown.Header(head...))
	for _, r := range v.Rows {
		row := []any{"**" + cell(r.Name) + "**"}
		if r.IsZone {
			row[0] = cell(r.Name)
		}
		for _, c := range r.Cells {
			if c.Link != "" && c.Mood != "" {
				row = append(row, escape.MarkdownLink(cell(c.Text), c.Link))
			} else {
				row = append(row, cell(c.Text))
			}
		}
		out += markdown.Row(row...)
	}
	out += "\n" + cell(v.Legend) + "\n\n" + markdownList(v.Findings)
	if len(v.Checks) > 0 {
		out += checksHeading + ":\n\n" + markdownList(v.Checks)
	}
	return out
}
