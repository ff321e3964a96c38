package reports

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"muster/checker/regression"
	"muster/model/words"
)

// WriteMarkdown writes the comparison for a pull request or a job's summary.
func (c Comparison) WriteMarkdown(w io.Writer) error {
	_, err := io.WriteString(w, c.shown().markdown())
	return err
}

// markdown returns one screen: the outcome, the first regression or else the first difference, one command, and the
// lines that no run reached. A click shows the rest, which for a Pair is open.
func (s shownComparison) markdown() string {
	var out, rest strings.Builder
	fmt.Fprintf(&out, "## muster: %s\n\n", cell(s.Headline))
	for _, warning := range s.Warnings {
		fmt.Fprintf(&out, "%s\n\n", cell(warning))
	}
	label, command := s.firstCommand()
	for i, f := range s.Findings {
		to := &rest
		if i == 0 || f.Number == 1 {
			to = &out
		}
		writeFinding(to, f)
		for _, c := range f.commands() {
			if c.Text != command {
				fmt.Fprintf(&rest, "To %s %s: %s\n\n", c.Label, cell(f.Case), codeSpan(c.Text))
			}
		}
	}
	for i, d := range s.Differences {
		to := &rest
		if i == 0 && len(s.Findings) == 0 {
			to = &out
		}
		fmt.Fprintf(to, "Difference: %s\n\n", cell(d.Title()+d.Place()))
		const maxRequests = 6
		if skipped := len(d.Requests) - maxRequests; skipped > 1 {
			earlier := fmt.Sprintf("%d steps, which %s has", skipped, ComparisonFile)
			d.Requests = append([]string{earlier}, d.Requests[skipped:]...)
		}
		writeCode(to, d.block()...)
		var links []string
		for _, l := range s.Timelines(d) {
			links = append(links, fmt.Sprintf("[%s](%s)", l.Name, l.Link))
		}
		if len(links) > 0 {
			fmt.Fprintf(to, "Timelines: %s\n\n", strings.Join(links, ", "))
		}
		if d.Repeat != "" && d.Repeat != command {
			fmt.Fprintf(to, "To repeat it: %s\n\n", codeSpan(d.Repeat))
		}
	}
	if command != "" {
		fmt.Fprintf(&out, "%s:\n\n", label)
		writeCode(&out, strings.Split(command, "\n")...)
	}
	if n := len(s.Unreached); n > 0 {
		fmt.Fprintf(&out, "%s:\n\n", s.UnreachedTitle)
		writeList(&out, s.Unreached[:min(n, maxUnreached)])
		if n > maxUnreached {
			rest.WriteString("Further changed lines that no run reached:\n\n")
			writeList(&rest, s.Unreached[maxUnreached:])
		}
	}
	for _, text := range s.Limits(false) {
		fmt.Fprintf(&out, "%s\n\n", cell(text))
	}
	for _, f := range s.Others {
		fmt.Fprintf(&rest, "%s %s\n\n", cell(f.Sentence()), codeSpan(f.Replay))
	}
	for _, t := range s.Tables {
		fmt.Fprintln(&rest, t.Markdown(cell))
	}
	for _, text := range s.paragraphs() {
		fmt.Fprintf(&rest, "%s\n\n", cell(text))
	}
	tag := "<details>"
	if s.Pair != nil {
		tag = "<details open>"
	}
	fmt.Fprintf(&out, "%s<summary>%s</summary>\n\n%s</details>\n\n", tag, s.restTitle(), rest.String())
	return bounded(out.String(), codeSpan(ComparisonFile)+" has them.")
}

// writeFinding writes a finding without its commands. If its runs were not kept, a plot takes the place of their table.
func writeFinding(to *strings.Builder, f shownFinding) {
	fmt.Fprintf(to, "### %s: %s\n\n", f.Label(), cell(f.Lead()))
	for _, row := range f.Story() {
		fmt.Fprintf(to, "- **%s:** %s\n", words.Capitalized(row.Label), cell(row.Text))
	}
	var lines []string
	for _, l := range f.Lines {
		lines = append(lines, codeSpan(l.String()))
	}
	if len(lines) > 0 {
		fmt.Fprintf(to, "- **Changed line:** %s\n", strings.Join(lines, ", or "))
	}
	if table := f.Harm.Table.Markdown(cell); table != "" {
		fmt.Fprintf(to, "\n%s\n\n", strings.TrimSpace(table))
		return
	}
	to.WriteString("\nAll runs of this case:\n\n")
	writeCode(to, textPlot(f.Series[0])...)
}

// firstCommand returns the command that the reader needs next, or "".
func (s shownComparison) firstCommand() (label, command string) {
	switch {
	case s.Decide != "":
		return "To decide", s.Decide
	case len(s.Findings) > 0 && s.Findings[0].Repeat != "":
		return "To repeat", s.Findings[0].Repeat
	case len(s.Findings) > 0 && s.Findings[0].Replay != "":
		return "To replay the worst run", s.Findings[0].Replay
	case len(s.Differences) > 0:
		return "To repeat", cmp.Or(s.Differences[0].Repeat, s.Repeat)
	}
	return "To repeat", s.Repeat
}

// restTitle says what a click shows.
func (s shownComparison) restTitle() string {
	parts := []string{"Details"}
	if n := len(s.Findings) - 1; n > 0 {
		parts = append(parts, words.Counted(n, "more finding"))
	}
	switch n := len(s.Exact.Differences); {
	case n > 0 && len(s.Findings) > 0:
		parts = append(parts, words.Counted(n, "difference"))
	case n > 1:
		parts = append(parts, words.Counted(n-1, "more difference"))
	}
	if n := len(s.Others); n > 0 {
		parts = append(parts, words.Counted(n, "failure")+" that the base may have too")
	}
	return words.ListOf(parts)
}

// writeCode writes an indented block, in which no text is markup. It must follow a paragraph.
func writeCode(to *strings.Builder, lines ...string) {
	for _, line := range lines {
		fmt.Fprintf(to, "    %s\n", words.OneLine(line))
	}
	to.WriteString("\n")
}

func writeList(to *strings.Builder, code []string) {
	for _, item := range code {
		fmt.Fprintf(to, "- %s\n", codeSpan(item))
	}
	to.WriteString("\n")
}

// textPlot draws the runs of both builds with characters, because a job's summary cannot show a picture of that job.
func textPlot(s regression.Series) []string {
	const width = 50
	if s, ok := asFailures(s); ok {
		row := func(runs []float64) string {
			var marks strings.Builder
			for _, failed := range slices.Backward(slices.Sorted(slices.Values(runs))) {
				marks.WriteString(map[bool]string{true: "x", false: "."}[failed > 0])
			}
			return words.Truncated(marks.String(), width)
		}
		return []string{"base     " + row(s.Base), "changed  " + row(s.Changed), "         x fails, . passes"}
	}
	unit, base, changed := inReadableUnit(s)
	top := slices.Max(slices.Concat(base, changed, []float64{math.SmallestNonzeroFloat64}))
	row := func(values []float64) string {
		var counts [width + 1]int
		for _, value := range values {
			counts[int(math.Round(max(0, value)/top*width))]++
		}
		var marks strings.Builder
		for _, n := range counts {
			marks.WriteByte(" 123456789+"[min(n, 10)])
		}
		return "|" + marks.String() + "|"
	}
	return []string{
		"base     " + row(base), "changed  " + row(changed),
		fmt.Sprintf("          0%*s   (digits count runs)", width, fmt.Sprintf("%.3g %s", top, unit)),
	}
}
