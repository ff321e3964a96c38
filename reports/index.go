package reports

import (
	"context"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/brief"
	"muster/reports/opening"
)

// IndexFile is the name of the index page of a set of runs.
const IndexFile = "index.html"

// WriteIndex writes index.html, an overview of the runs, into the folder out. Its links to the runs' pages are
// relative.
func WriteIndex(ctx context.Context, out string, folders []run.Folder) error {
	results, err := ReadResults(folders)
	if err != nil {
		return err
	}
	shown, err := indexOf(out, results)
	if err != nil {
		return err
	}
	pictures := slices.Clone(shown.Pictures)
	for _, s := range shown.Studies {
		pictures = append(pictures, s.Pictures...)
	}
	return writeIndex(ctx, out, "index.html", shown, pictures)
}

// writeIndex fills a template and writes it as the index page of a folder, with its pictures.
func writeIndex(ctx context.Context, out, template string, shown any, pictures []shownPicture) error {
	text, err := page(template, shown)
	if err != nil {
		return err
	}
	if err := writePictures(ctx, run.Folder(out), pictures); err != nil {
		return err
	}
	if err := run.Folder(out).WriteFile(IndexFile, text); err != nil {
		return fmt.Errorf("writing the index: %w", err)
	}
	return nil
}

// indexPage is what the template index.html shows.
type indexPage struct {
	Headline, Mood string
	// Report is the link to the report of the only run, or "".
	Report    string
	Omitted   []string
	Review    *review
	Studies   []shownStudy
	Matrix    matrix
	Failures  []shownFailure
	Scenarios []indexScenario
	Pictures  []shownPicture
	// Unfinished are the runs that have not ended. The other fields leave them out.
	Unfinished []runLink
	IsRunning  bool
}

// OpensWithTables reports whether the scenarios are so few that their tables come first.
func (p indexPage) OpensWithTables() bool {
	return len(p.Scenarios) <= maxDescribedRuns && len(p.Studies) == 0 && p.Review == nil
}

type indexScenario struct {
	Title, Claim, Anchor string
	Headline, Mood       string
	Runs                 []indexRun
	Rows                 []indexRow
	Table                opening.Table
	// Worst describes the worst harm of all its runs.
	Worst string
}

type indexRun struct {
	Seed, Link, Interrupted string
	IsUnfinished            bool
}

// indexRow is one property over the seeds.
type indexRow struct {
	Property verdict.Property
	Cells    []indexCell
}

type indexCell struct {
	Mood, Symbol, Link, Title string
}

func indexOf(out string, results []Result) (indexPage, error) { return indexWhile(false, out, results) }

// indexWhile returns the index. isRunning is set if another command is still making runs.
func indexWhile(isRunning bool, out string, results []Result) (indexPage, error) {
	results, unfinished := splitUnfinished(results)
	count, omitted, err := overviewOf(results, out)
	if err != nil {
		return indexPage{}, err
	}
	if isRunning {
		forgetInterruptions(&count, &omitted)
	}
	p := indexPage{Omitted: append(omitted.lines(), knownOf(results...).Lines()...)}
	var rows []matrixRow
	var failures Failures
	links := map[run.Folder]string{}
	for _, g := range groups(results) {
		one := indexScenario{Title: g.title(), Claim: g.claim, Anchor: anchor(g.title()), Table: g.table()}
		for _, r := range g.results {
			link, err := relative(out, string(r.Folder))
			if err != nil {
				return p, fmt.Errorf("the index in %s cannot link to %s: %w", out, r.Folder, err)
			}
			links[r.Folder] = link + "/" + run.ReportFile
			one.Runs = append(one.Runs, indexRun{
				r.Seed(), links[r.Folder], r.Run.Interrupted, r.Run.Ending().Kind == run.Unfinished,
			})
			failures.Add(r)
		}
		rows = append(rows, g.matrixRow(one.Runs))
		if one.Headline, one.Mood = countRuns(g.results).headline(); one.Mood == "good" {
			one.Headline = fmt.Sprintf("%s as expected", words.Counted(len(g.results), "run"))
		}
		for _, property := range g.properties() {
			row := indexRow{Property: property}
			for i, r := range g.results {
				row.Cells = append(row.Cells, indexCellOf(r, property, one.Runs[i].Link))
			}
			one.Rows = append(one.Rows, row)
		}
		one.Worst = g.worstHarm()
		p.Scenarios = append(p.Scenarios, one)
	}
	if p.Headline, p.Mood = count.headline(); p.Mood == "good" && count.Inapplicable == 0 {
		p.Headline = fmt.Sprintf("%s of %s, every verdict as expected",
			words.Counted(len(results), "run"), words.Counted(len(p.Scenarios), "scenario"))
	}
	p.Matrix = newMatrix(rows)
	linkOf := func(r Result) string { return links[r.Folder] }
	var others []Result
	p.Review, others = newReview(results, linkOf)
	p.Studies, p.Failures = showStudies(others, linkOf), showFailures(failures.List(), linkOf)
	if len(results) > 1 {
		p.Pictures = distributions(NewSet(results).samplesOf, everyRun)
	} else if len(results) == 1 {
		p.Report = links[results[0].Folder]
	}
	return p, p.addUnfinished(isRunning, out, unfinished)
}

// worstHarm describes the worst harm of the group's runs.
func (g group) worstHarm() string {
	text := "not measured"
	var worst *account.Harm
	for _, r := range g.results {
		switch a := r.withFigures().Figures.Account; {
		case a == nil:
		case len(a.Harms) > 0 && (worst == nil || account.WorstFirst(a.Harms[0], *worst) < 0):
			worst = &a.Harms[0]
			text = fmt.Sprintf("Seed %s. %s", r.Seed(), opening.Harm(*worst))
		case worst == nil:
			text = "none"
		}
	}
	return text
}

// relative returns a slash-separated relative path between two paths, each absolute or relative.
func relative(from, to string) (string, error) {
	from, err := filepath.Abs(from)
	if err != nil {
		return "", err
	}
	if to, err = filepath.Abs(to); err != nil {
		return "", err
	}
	way, err := filepath.Rel(from, to)
	return filepath.ToSlash(way), err
}

func indexCellOf(r Result, property verdict.Property, link string) indexCell {
	v, ok := r.verdict(property)
	if !ok {
		return indexCell{Mood: "quiet", Symbol: "–", Link: link, Title: "not checked"}
	}
	title := fmt.Sprintf("seed %s: %s %s", r.Seed(), v.Property, v.Outcome)
	if v.Expected != "" {
		title += fmt.Sprintf(", expected %s", v.Expected)
	}
	return indexCell{
		Mood: mood(v), Symbol: symbol(v.Outcome), Link: link + "#verdict-" + string(property),
		Title: title + ": " + v.Reason,
	}
}

// anchor turns a title into the id of an element.
func anchor(title string) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || r == '-' {
			return r
		}
		return '-'
	}, strings.ToLower(title)), "-")
}

// shownFailure is a row of the table of failures.
type shownFailure struct {
	Runs          int
	Says, Command string
	Shortest      []runLink
}

type runLink struct{ Name, Link string }

// showFailures returns the table of failures. linkOf returns the address of a run's page, or "" if it has none.
func showFailures(failures []Failure, linkOf func(Result) string) (all []shownFailure) {
	for _, f := range failures {
		one := shownFailure{Runs: f.Runs, Says: f.String(), Command: f.Shortest[0].Run.Run.Replay}
		if incident, found := f.incident(); found {
			one.Says = brief.OneLine(incident)
		}
		for _, seen := range f.Shortest {
			r := seen.Run
			name := r.Run.Varied.Title(r.Run.Scenario) + " seed " + r.Seed()
			one.Shortest = append(one.Shortest, runLink{name, linkOf(r)})
		}
		// One incident may violate several properties.
		if !slices.ContainsFunc(all, func(other shownFailure) bool { return reflect.DeepEqual(one, other) }) {
			all = append(all, one)
		}
	}
	return all
}
