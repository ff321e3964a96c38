package reports

import (
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/markdown"
	"muster/model/run"
	"muster/model/text"
	"muster/model/words"
	"muster/reports/brief"
)

// maxSummaryItems limits the rows of a summary for CI, and its notes, so that it fits on two screens.
const maxSummaryItems = 20

// summary returns the beginning of a summary for CI: a heading, a table and notes. Both are sorted, the worst first.
// It says how many rows and notes it leaves out. rowNoun says what a row is.
func summary(heading, header string, rows []string, rowNoun string, notes []string) string {
	leftOut := func(n int, noun string) string {
		if n <= maxSummaryItems {
			return ""
		}
		return fmt.Sprintf("**Left out: %s.** %s has all.\n\n", words.Counted(n-maxSummaryItems, "more "+noun),
			codeSpan(IndexFile))
	}
	top := "## " + heading + "\n\n"
	if len(rows) > 0 {
		top += header + strings.Join(rows[:min(len(rows), maxSummaryItems)], "") + "\n" + leftOut(len(rows), rowNoun)
	}
	return top + markdownList(notes[:min(len(notes), maxSummaryItems)]) + leftOut(len(notes), "note")
}

// WriteMarkdown writes the summary of runs for a CI job. It has a row with the result and the replay command of each
// run that needs attention, failures first, and then what the runs left out. A few scenarios also get rows for the
// runs that passed, and their tables of paths and sides. Of many, it names those that passed.
//
// linked is the URL of the folder out. If it is empty, rows name their pages instead of linking to them.
func WriteMarkdown(w io.Writer, results []Result, out, linked string) error {
	count, omitted, err := overviewOf(results, out)
	if err != nil {
		return err
	}
	var failed, doubtful, good []string
	passed := map[string][]string{} // by the violations that they accept
	for _, gap := range count.Gaps {
		doubtful = append(doubtful, markdown.Row("⚠️", cell(gap.What), cell("not tested: "+gap.Why), ""))
	}
	addressOf := func(page string) string {
		return strings.TrimSuffix(linked, "/") + "/" + (&url.URL{Path: page}).EscapedPath()
	}
	reviewed, others := newReview(results, func(r Result) string {
		if page, err := relative(out, r.Folder.Path(run.ReportFile)); err == nil && linked != "" {
			return addressOf(page)
		}
		return ""
	})
	all, end := groups(others), ""
	common := takeCommonNodes(all)
	for _, g := range all {
		notable := len(failed) + len(doubtful)
		for _, r := range g.results {
			page, err := relative(out, r.Folder.Path(run.ReportFile))
			if err != nil {
				return fmt.Errorf("the summary in %s cannot link to the page of %s: %w", out, r.Folder, err)
			}
			name := fmt.Sprintf("%s, seed %s", cell(g.title()), r.Seed())
			if linked != "" {
				name = text.MarkdownLink(name, addressOf(page))
			} else {
				name += "<br>" + codeCell(page)
			}
			row := func(sign string, happened ...string) string {
				return markdown.Row(sign, name, cells(happened), codeCell(portable(r.Run.Replay)))
			}
			switch happened := r.unexpectedTexts(); {
			case r.failed():
				failed = append(failed, row("❌", happened...))
			case len(happened) > 0:
				doubtful = append(doubtful, row("⚠️", happened...))
			case r.Unchecked():
				doubtful = append(doubtful, row("⚠️", exit.NothingChecked))
			case !r.IsApplicable():
				doubtful = append(doubtful, row("➖", verdict.NotApplicable+": "+r.WhyNotApplicable()))
			case len(all) <= maxDescribedRuns:
				good = append(good, row("✅", strings.TrimSpace(r.holding()+" "+acceptedViolations(r))))
			}
		}
		if len(all) <= maxDescribedRuns {
			if table := g.table().Markdown(cell); table != "" {
				end += fmt.Sprintf("### %s\n\n%s\n", cell(g.title()), table)
			}
		} else if notable == len(failed)+len(doubtful) {
			accepted := acceptedViolations(g.results...)
			passed[accepted] = append(passed[accepted], cell(g.title()))
		}
	}
	for _, accepted := range slices.Sorted(maps.Keys(passed)) {
		end += strings.TrimSpace("✅ Passed: "+strings.Join(passed[accepted], ", ")+". "+cell(accepted)) + "\n\n"
	}
	var notes []string
	for _, note := range caveats(results...) {
		notes = append(notes, note.String())
	}
	notes = slices.Concat(notes, lostOverrideLines(results), phaseNotes(results), knownOf(results...).Lines(),
		omitted.lines())
	headline, _ := count.headline()
	top := summary("muster: "+headline+cell(common), markdown.Header("", "run", "what happened", "replay"),
		slices.Concat(failed, doubtful, good), "run", notes)
	if reviewed != nil {
		top = reviewed.markdown() + top + cell(strings.Join(strings.Fields(imitationLines(results)), " ")) + "\n\n"
	}
	_, err = io.WriteString(w, bounded(top+end, codeSpan(IndexFile)+" lists all runs."))
	return err
}

// takeCommonNodes removes the nodes from the titles of many groups that all have the same, and returns them.
func takeCommonNodes(all []group) (common string) {
	isOther := func(g group) bool { return g.nodes == "" || g.nodes != all[0].nodes }
	if len(all) <= maxDescribedRuns || slices.ContainsFunc(all, isOther) {
		return ""
	}
	common = " [" + all[0].nodes + "]"
	for i := range all {
		all[i].nodes = ""
	}
	return common
}

// acceptedViolations returns sentences that name the properties which some passing runs have violated, or "".
func acceptedViolations(results ...Result) string {
	var sentences []string
	for _, kind := range []struct {
		expected verdict.Outcome
		text     string
	}{{verdict.Violated, "Violated, as expected: "}, {"", "Violated, but not required: "}} {
		var names []string
		for _, r := range results {
			for _, v := range r.violated() {
				if name := v.Property.Described(); v.Expected == kind.expected && !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		}
		if len(names) > 0 {
			sentences = append(sentences, kind.text+strings.Join(names, ", ")+".")
		}
	}
	return strings.Join(sentences, " ")
}

// unexpectedTexts returns a line for each item of the run's brief, and one for its other undecided verdicts.
func (r Result) unexpectedTexts() []string {
	if !r.Judged && r.Run.Interrupted == "" {
		return []string{string(run.NotChecked)}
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
