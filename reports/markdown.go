package reports

import (
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"muster/model/markdown"
	"muster/model/run"
	"muster/reports/brief"
)

// WriteMarkdown writes the summary of runs for a CI job: each scenario's table of paths and sides, and a row with the
// result and the replay command of each run, unexpected ones first. If the scenarios are many, the rows come first.
// linked is the URL of the folder out. If it is empty, rows name their pages instead of linking to them. What does not
// fit into a job summary is left out.
func WriteMarkdown(w io.Writer, results []Result, out, linked string) error {
	var good, bad, tables []string
	for _, g := range groups(results) {
		if text := g.table().Markdown(cell); text != "" {
			tables = append(tables, fmt.Sprintf("### %s\n\n%s\n", cell(g.title()), text))
		}
		for _, r := range g.results {
			page, err := relative(out, r.Folder.Path(run.ReportFile))
			if err != nil {
				return fmt.Errorf("the summary in %s cannot link to the page of %s: %w", out, r.Folder, err)
			}
			row := r.markdownRow(g.title(), page, linked)
			if r.failed() {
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
	notes := slices.Concat(lostOverrideLines(results), phaseNotes(results), omitted.lines(),
		knownOf(results...).Lines())
	for _, note := range caveats(results...) {
		notes = append(notes, note.String())
	}
	rows := fmt.Sprintf("%s%s%s\n", markdownList(notes),
		markdown.Header("", "run", "what happened", "replay"), strings.Join(slices.Concat(bad, good), ""))
	parts := append(tables, rows)
	if len(tables) > maxDescribedRuns {
		parts = append([]string{rows}, tables...)
	}
	text := fmt.Sprintf("## muster: %s\n\n%s", headline, strings.Join(parts, ""))
	_, err = io.WriteString(w, bounded(text, codeSpan(IndexFile)+" lists all runs."))
	return err
}

// markdownRow returns a run's row in the table of WriteMarkdown.
func (r Result) markdownRow(title, page, linked string) string {
	sign, happened := "✅", r.unexpectedTexts()
	if r.failed() {
		sign = "❌"
	} else if len(happened) > 0 {
		sign = "⚠️"
	} else if r.Unchecked() {
		sign, happened = "⚠️", []string{nothingChecked}
	} else {
		happened = []string{r.holding()}
	}
	name := fmt.Sprintf("%s, seed %s", cell(title), r.Seed())
	if linked != "" {
		name = fmt.Sprintf("[%s](%s/%s)", name, strings.TrimSuffix(linked, "/"), (&url.URL{Path: page}).EscapedPath())
	} else {
		name += "<br>" + codeCell(page)
	}
	return markdown.Row(sign, name, cells(happened), codeCell(portable(r.Run.Replay)))
}

// unexpectedTexts returns a line for each item of the run's brief, and one for its other undecided verdicts.
func (r Result) unexpectedTexts() []string {
	if !r.Judged && r.Run.Interrupted == "" {
		return []string{"not checked"}
	}
	texts := r.brief().Texts()
	for _, note := range brief.Of(r.Run, r.Verdicts).Notes {
		texts = append(texts, note.Short())
	}
	return texts
}

// cells puts lines into one cell of a Markdown table.
func cells(lines []string) string {
	var escaped []string
	for _, line := range lines {
		escaped = append(escaped, cell(line))
	}
	return strings.Join(escaped, "<br>")
}
