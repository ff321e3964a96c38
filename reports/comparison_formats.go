package reports

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"muster/checker/regression"
	"muster/model/difference"
	"muster/model/run"
	"muster/model/text"
	"muster/model/words"
)

// WriteText writes the comparison for a terminal.
func (c Comparison) WriteText(w io.Writer) error {
	_, err := io.WriteString(w, c.shown().text())
	return err
}

// WriteMarkdown writes the comparison for a pull request or a job's summary.
func (c Comparison) WriteMarkdown(w io.Writer) error {
	_, err := io.WriteString(w, c.shown().markdown())
	return err
}

// WriteFiles writes ComparisonFile, comparison.md and the JUnit file comparison.xml into a folder.
func (c Comparison) WriteFiles(dir string) error {
	s := c.shown()
	s.dir = dir
	html, err := page(ComparisonFile, s)
	var junit bytes.Buffer
	if err := errors.Join(err, writeJUnit(&junit, c.junit())); err != nil {
		return err
	}
	folder := run.Folder(dir)
	return cmp.Or(folder.WriteFile(ComparisonFile, html), folder.WriteFile("comparison.md", []byte(s.markdown())),
		folder.WriteFile("comparison.xml", junit.Bytes()))
}

// hanging wraps a text. first begins its first line, and the other lines are indented as far.
func hanging(first, text string) string {
	return strings.Join(words.Hanging(first, text, 116), "\n") + "\n"
}

func (s shownComparison) text() string {
	out := hanging("", "Result: "+s.Headline)
	for _, warning := range s.Warnings {
		out += hanging("", warning)
	}
	notes, folded := append(s.Limits(false), s.Paragraphs()...), 0
	for _, one := range s.Sections() {
		if !one.IsFolded {
			out += "\n" + one.text()
		} else if one.Label != "" {
			folded++
		}
	}
	if folded > 0 {
		notes = slices.Insert(notes, 0, "The page also lists "+words.Counted(folded, "kind")+" of differing answers.")
	}
	out += "\n"
	for _, note := range notes {
		out += hanging("", note)
	}
	return out
}

// heading returns what precedes the lead.
func (s passage) heading() string { return strings.TrimPrefix(s.Label+": ", ": ") }

func (s passage) text() string {
	label := func(row difference.Row) string { return fmt.Sprintf("  %-7s  ", row.Label) }
	out := hanging(s.heading(), s.Lead)
	for _, row := range s.Story {
		out += hanging(label(row), row.Text)
	}
	if table := strings.Join(s.Table.Lines(), "\n") + "\n"; len(s.Story) > 0 && len(s.Table.Rows) > 0 {
		out += "\n" + table + "\n"
	} else if len(s.Table.Rows) > 0 {
		out += table
	}
	for _, row := range slices.Concat(s.Code, s.Commands) {
		out += label(row) + words.OneLine(row.Text) + "\n"
	}
	for _, line := range s.Records {
		out += "   " + line + "\n"
	}
	return out
}

// markdown returns one screen: the outcome, the first regression or else the first difference, and what was not
// covered. A click shows the rest, which for a Pair is open.
func (s shownComparison) markdown() string {
	paragraphs := func(texts []string) (text string) {
		for _, one := range texts {
			text += cell(one) + "\n\n"
		}
		return text
	}
	out, rest, more := "## muster: "+cell(s.Headline)+"\n\n"+paragraphs(s.Warnings), "", 0
	for _, one := range s.Sections() {
		if one.IsFirst {
			out += one.markdown()
			continue
		}
		rest += one.markdown()
		if one.Label != "" {
			more++
		}
	}
	tag, title := "<details>", "Details"
	if s.Pair != nil {
		tag = "<details open>"
	}
	if more > 0 {
		title += " and " + words.Counted(more, "more finding")
	}
	out += fmt.Sprintf("%s%s<summary>%s</summary>\n\n%s%s</details>\n\n", paragraphs(s.Limits(false)), tag, title, rest,
		paragraphs(s.Paragraphs()))
	return bounded(out, codeSpan(ComparisonFile)+" has them.")
}

// markdown puts the code into an indented block, in which no text is markup. That must not follow a list.
func (s passage) markdown() string {
	var lines, links []string
	for _, row := range slices.Concat(s.Code, s.Commands) {
		lines = append(lines, fmt.Sprintf("%-8s %s", row.Label, row.Text))
	}
	code := ""
	for _, line := range append(lines, s.Records...) {
		code += "    " + words.OneLine(line) + "\n"
	}
	parts := []string{cell(s.Lead)}
	if s.Label != "" {
		parts[0] = "### " + s.heading() + parts[0]
	}
	for _, row := range s.Story {
		parts = append(parts, fmt.Sprintf("**%s:** %s", words.Capitalized(row.Label), cell(row.Text)))
	}
	for _, l := range s.Links {
		if !s.isFinding { // a pull request cannot reach the runs of a finding
			links = append(links, text.MarkdownLink(l.Name, l.Link))
		}
	}
	parts = append(parts, strings.TrimSpace(s.Table.Markdown(cell)), strings.TrimSuffix(code, "\n"),
		strings.Join(links, ", "))
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "\n\n") + "\n\n"
}

// junit returns a failure for each regression, one error if the comparison is undecided, or else one passing case. A
// forbidden difference is a further failure.
func (c Comparison) junit() junitSuites {
	s := c.shown()
	suite := junitSuite{Name: "comparison", Time: junitTime(0), Properties: []junitProperty{
		{"outcome", s.Headline}, {"result", c.result()},
	}}
	var lines []difference.Lines
	for _, f := range s.Regressions {
		suite.newCase(f.Case).Failure = failure(f.Lead(), string(c.Outcome), s.ofFinding(f).text())
	}
	if all := s.Exact.Differences; len(all) > 0 {
		lines = all[0].Lines
		if c.Exact.Fails() {
			suite.newCase("the same as the base").Failure = failure(words.Capitalized(all[0].Kind), "different",
				s.ofDifference(all[0]).text())
		}
	}
	if len(s.Regressions) > 0 && len(s.Regressions[0].Lines) > 0 {
		lines = s.Regressions[0].Lines
	}
	for _, l := range lines {
		suite.Properties = append(suite.Properties, junitProperty{"line", l.String()})
	}
	for _, text := range s.Limits(true) {
		suite.Properties = append(suite.Properties, junitProperty{"limit", text})
	}
	const name = "no worse than the base"
	switch c.Outcome {
	case regression.Undecided:
		suite.newCase(name).Error = failure(s.Headline, "undecided", s.text())
	case regression.NoWorse:
		suite.newCase(name).Output = s.text()
	}
	all := junitSuites{Name: "muster", Time: junitTime(0)}
	all.add(suite)
	return all
}
