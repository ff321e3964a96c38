package reports

import (
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/base/markdown"
	"muster/model/run"
)

// WriteMarkdown writes a table of runs for a CI job's summary, unexpected ones first. Each row has the story, key
// figures and the replay command. linked is the URL of the folder out. If it is empty, rows name their pages instead of
// linking to them. Rows that do not fit into a job summary are left out.
func WriteMarkdown(w io.Writer, results []Result, out, linked string) error {
	var good, bad []string
	for _, g := range groups(results) {
		narrated := map[checker.Property]bool{}
		for _, r := range g.results {
			// The story of a violation is long, so only the first seed that has it shows it.
			r.Story = slices.DeleteFunc(slices.Clone(r.Story), func(s checker.Sentence) bool {
				return narrated[s.Property]
			})
			for _, v := range r.Unexpected() {
				narrated[v.Property] = narrated[v.Property] || v.Outcome == checker.Violated
			}
			page, err := relative(out, r.Folder.Path(run.ReportFile))
			if err != nil {
				return fmt.Errorf("the summary in %s cannot link to the page of %s: %w", out, r.Folder, err)
			}
			row := r.markdownRow(g.title(), page, linked)
			if len(r.unexpectedTexts()) > 0 {
				bad = append(bad, row)
			} else {
				good = append(good, row)
			}
		}
	}
	omitted, err := overviewOmissions(results)
	if err != nil {
		return err
	}
	headline, _ := countRuns(results).headline()
	table := fmt.Sprintf("## muster: %s\n\n%s%s%s\n", headline, markdownList(omitted.lines()),
		markdown.Header("", "run", "what happened", "figures", "replay"), strings.Join(slices.Concat(bad, good), ""))
	_, err = io.WriteString(w, bounded(table, codeSpan(IndexFile)+" lists all runs."))
	return err
}

// markdownRow returns a run's row in the table of WriteMarkdown.
func (r Result) markdownRow(title, page, linked string) string {
	sign, happened := "✅", r.unexpectedTexts()
	if len(happened) > 0 {
		sign = "❌"
	} else if r.Unchecked() {
		sign, happened = "⚠️", []string{nothingChecked}
	} else if len(r.Story) > 0 {
		happened = []string{r.Story[0].Text}
	}
	var figures []string
	for i, median := range medians(NewSet([]Result{r}).Scenarios[0]) {
		if median != "" {
			figures = append(figures, overview[i].title+": "+median)
		}
	}
	name := fmt.Sprintf("%s, seed %s", cell(title), r.Seed())
	if linked != "" {
		name = fmt.Sprintf("[%s](%s/%s)", name, strings.TrimSuffix(linked, "/"), (&url.URL{Path: page}).EscapedPath())
	} else {
		name += "<br>" + codeCell(page)
	}
	return markdown.Row(sign, name, cells(happened), cells(figures), codeCell(r.Run.Replay))
}

// unexpectedTexts returns a line for each unexpected verdict. If the run ended early, the undecided ones share a line.
func (r Result) unexpectedTexts() []string {
	var described []string
	early := r.EndedEarly()
	switch {
	case early != "":
		described = append(described, "ended early: "+early)
	case !r.Judged:
		return []string{"not judged"}
	}
	for _, v := range r.Unexpected() {
		if early == "" || v.Outcome != checker.Undecided {
			described = append(described,
				fmt.Sprintf("%s is %s: %s", v.Property, v.WordAndExpected(), r.happened(v)))
		}
	}
	return described
}

// cells puts lines into one cell of a Markdown table.
func cells(lines []string) string {
	var escaped []string
	for _, line := range lines {
		escaped = append(escaped, cell(line))
	}
	return strings.Join(escaped, "<br>")
}
