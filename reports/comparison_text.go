package reports

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"muster/model/difference"
	"muster/model/words"
)

// WriteText writes the comparison for a terminal.
func (c Comparison) WriteText(w io.Writer) error {
	var out comparisonText
	s := c.shown()
	out.paragraph("", "Result: "+s.Headline)
	for _, warning := range c.Warnings {
		out.paragraph("", warning)
	}
	for _, f := range s.Findings {
		out.finding(f)
	}
	if n := len(c.Exact.Differences); n > 0 && len(s.Regressions) > 0 && c.Pair == nil {
		s.Differences = nil
		s.Further = "The page also lists " + words.Plural(n, "kind", "kinds") + " of differing answers."
	}
	for _, d := range s.Differences {
		out.difference(d)
	}
	for _, t := range cmp.Or(c.Pair, &Pair{}).Tables {
		fmt.Fprintf(&out, "\n%s:\n%s\n", t.Caption(), strings.Join(t.Lines(), "\n"))
	}
	if s.Decide != "" {
		fmt.Fprintf(&out, "\nTo decide:\n   %s\n", strings.ReplaceAll(s.Decide, "\n", "\n   "))
	}
	for _, f := range s.Others {
		fmt.Fprintf(&out, "\n%s\n   %s\n", f.Sentence(), f.Replay)
	}
	out.WriteString("\n")
	bullet := ""
	if c.Pair != nil { // its notes are many, and long
		bullet = "- "
	}
	for _, text := range append(s.Limits(false), s.paragraphs()...) {
		out.paragraph(bullet, text)
	}
	if n := len(c.Unreached); n > 0 {
		fmt.Fprintf(&out, "%s:\n   %s\n", s.UnreachedTitle, strings.Join(c.Unreached[:min(n, maxUnreached)], "\n   "))
		if n > maxUnreached {
			fmt.Fprintf(&out, "   and %d more\n", n-maxUnreached)
		}
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// comparisonText lays out the parts of a comparison.
type comparisonText struct{ strings.Builder }

// paragraph wraps a text. first begins its first line, and the other lines are indented as far.
func (out *comparisonText) paragraph(first, text string) {
	fmt.Fprintln(out, strings.Join(words.Hanging(first, text, 116), "\n"))
}

func rowLabel(row difference.Row) string { return fmt.Sprintf("  %-7s  ", row.Label) }

// rows writes lines that are never wrapped, so that they can be copied.
func (out *comparisonText) rows(rows ...difference.Row) {
	for _, row := range rows {
		fmt.Fprintf(out, "%s%s\n", rowLabel(row), words.OneLine(row.Text))
	}
}

func (out *comparisonText) finding(f shownFinding) {
	out.WriteString("\n")
	out.paragraph(f.Label()+": ", f.Lead())
	for _, row := range f.Story() {
		out.paragraph(rowLabel(row), row.Text)
	}
	if lines := f.Harm.Table.Lines(); len(lines) > 0 {
		fmt.Fprintf(out, "\n%s\n\n", strings.Join(lines, "\n"))
	}
	out.rows(f.Causes()...)
	out.rows(f.commands()...)
}

func (out *comparisonText) difference(d shownDifference) {
	out.WriteString("\n")
	out.paragraph("Difference: ", d.Title()+d.Place())
	out.rows(d.Rows()...)
	for _, line := range d.Records {
		fmt.Fprintf(out, "  %s\n", line)
	}
	if d.Repeat != "" {
		out.rows(difference.Row{Label: "repeat", Text: d.Repeat})
	}
}
