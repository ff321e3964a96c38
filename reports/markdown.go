package reports

import (
	"cmp"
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

// maxSummaryItems limits the rows of a summary for CI, and its notes.
const maxSummaryItems = 20

// firstItems returns the first lines of a sorted table or list below a header, and says how many it leaves out. noun
// says what a line is.
func firstItems(header string, lines []string, noun string) (text string) {
	if len(lines) > 0 {
		text = header + strings.Join(lines[:min(len(lines), maxSummaryItems)], "") + "\n"
	}
	if more := len(lines) - maxSummaryItems; more > 0 {
		text += fmt.Sprintf("**Left out: %s.** %s has all.\n\n", words.Counted(more, "more "+noun), codeSpan(IndexFile))
	}
	return text
}

// markdown returns the deciding notes as a list, and the details in a fold.
func (n notes) markdown() string {
	list := func(some []brief.Note) string {
		var lines []string
		for _, note := range some {
			lines = append(lines, "- "+cell(note.String())+"\n")
		}
		return firstItems("", lines, "note")
	}
	if len(n.Details) == 0 {
		return list(n.Deciding)
	}
	return fmt.Sprintf("%s<details><summary>%s</summary>\n\n%s</details>\n\n", list(n.Deciding),
		words.Counted(len(n.Details), "more note"), list(n.Details))
}

// WriteMarkdown writes the summary of runs for a CI job. Its first line is the result. It has a row with the replay
// command for the runs that need attention, failures first. The runs of a scenario that ended in the same way share a
// row. A few scenarios also get rows for the runs that passed, and their tables of paths and sides. Of many, it names
// those that passed.
//
// linked is the URL of the folder out. If it is empty, rows name their pages instead of linking to them.
func WriteMarkdown(w io.Writer, results []Result, out, linked string) error {
	count, omitted, err := overviewOf(results, out)
	if err != nil {
		return err
	}
	pages := map[run.Folder]string{}
	for _, r := range results {
		if pages[r.Folder], err = relative(out, r.Folder.Path(run.ReportFile)); err != nil {
			return fmt.Errorf("the summary in %s cannot link to the page of %s: %w", out, r.Folder, err)
		}
	}
	linkOf := func(r Result) string {
		if linked == "" {
			return ""
		}
		return strings.TrimSuffix(linked, "/") + "/" + (&url.URL{Path: pages[r.Folder]}).EscapedPath()
	}
	grids, unreviewed := gridsOf(results, linkOf)
	all, tables := groups(unreviewed), ""
	common, isFew := takeCommonTitle(all), len(all) <= maxDescribedRuns
	rows := map[string][]string{}   // by their sign
	passed := map[string][]string{} // by the violations that they accept
	for _, gap := range count.Gaps {
		rows[signDoubtful] = append(rows[signDoubtful],
			markdown.Row(signDoubtful, cell(gap.What), cell("not tested: "+gap.Why), ""))
	}
	for _, g := range all {
		hasPassed := true
		for _, same := range g.byEnding() {
			r := same[0]
			sign, happened := r.summaryRow()
			name := cell(g.title() + ", " + seedsOf(same))
			if linked != "" {
				name = text.MarkdownLink(name, linkOf(r))
			} else {
				name += "<br>" + codeCell(pages[r.Folder])
			}
			hasPassed = hasPassed && sign == signPassed
			if sign != signPassed || isFew {
				rows[sign] = append(rows[sign],
					markdown.Row(sign, name, cells(happened), codeCell(portable(r.Run.Replay))))
			}
		}
		if isFew {
			if table := g.table(unlinked).Markdown(cell); table != "" {
				tables += fmt.Sprintf("### %s\n\n%s\n", cell(g.title()), table)
			}
		} else if hasPassed {
			accepted := acceptedViolations(g.results...)
			passed[accepted] = append(passed[accepted], cell(g.title()))
		}
	}
	headline, _ := count.headline()
	report := "## muster: " + cell(headline+common) + "\n\n" +
		firstItems(markdown.Header("", "run", "what happened", "replay"),
			slices.Concat(rows[signFailed], rows[signDoubtful], rows[signInapplicable], rows[signPassed]), "row")
	for _, g := range grids {
		report += g.markdown()
	}
	for _, accepted := range slices.Sorted(maps.Keys(passed)) {
		report += strings.TrimSpace("✅ Passed: "+strings.Join(passed[accepted], ", ")+". "+cell(accepted)) + "\n\n"
	}
	report += tables + notesOnAll(results, omitted).markdown()
	_, err = io.WriteString(w, bounded(report, codeSpan(IndexFile)+" lists all runs."))
	return err
}

// The signs that begin the rows of a summary.
const signFailed, signDoubtful, signInapplicable, signPassed = "❌", "⚠️", "➖", "✅"

// summaryRow returns the sign of a run's row, and the lines that say what happened.
func (r Result) summaryRow() (sign string, happened []string) {
	switch happened = r.unexpectedTexts(); {
	case r.failed():
		return signFailed, happened
	case !r.IsApplicable():
		return signInapplicable, []string{verdict.NotApplicable + ": " + r.WhyNotApplicable()}
	case len(happened) > 0:
		return signDoubtful, happened
	case r.Unchecked():
		return signDoubtful, []string{exit.NothingChecked}
	}
	return signPassed, []string{sentences(r.holding(), acceptedViolations(r))}
}

// byEnding joins the group's runs that have failed in the same ways, or of which a summary says the same.
func (g group) byEnding() [][]Result {
	return groupedBy(g.results, func(r Result) string { return cmp.Or(r.failureKinds(), fmt.Sprint(r.summaryRow())) })
}

// seedsOf names the seeds of some runs: "seed 7", or "seeds 1-8".
func seedsOf(results []Result) string {
	if len(results) == 1 {
		return "seed " + results[0].Seed()
	}
	var seeds []uint64
	for _, r := range results {
		seeds = append(seeds, r.Run.Seed)
	}
	return "seeds " + seedList(seeds)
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
