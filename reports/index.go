package reports

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"muster/model/run"
	"muster/reports/brief"
	"muster/reports/opening"
)

// IndexFile is the name of the index page of a set of runs.
const IndexFile = "index.html"

// WriteIndex writes index.html, an overview of the runs, into the folder out. Its links to the runs' pages are
// relative.
func WriteIndex(out string, folders []run.Folder) error {
	results, err := ReadResults(folders)
	if err != nil {
		return err
	}
	shown, err := indexOf(out, results, false)
	if err != nil {
		return err
	}
	return shown.write(out)
}

// write writes the page as the index of a folder.
func (p indexPage) write(out string) error {
	text, err := page("index.html", p)
	if err != nil {
		return err
	}
	if err := run.Folder(out).WriteFile(IndexFile, text); err != nil {
		return fmt.Errorf("writing the index: %w", err)
	}
	return nil
}

// indexPage is what the template index.html shows, for the runs in a folder or for a sweep.
type indexPage struct {
	Headline, Mood string
	// Report is the link to the report of the only run, or "".
	Report  string
	IsSweep bool
	// Progress is empty unless a sweep lacks runs. Refresh is in seconds, and zero once the sweep has ended.
	Progress string
	Refresh  float64

	Grids     []grid
	Failures  []shownFailure
	Matrix    matrix
	Notes     notes
	Scenarios []indexScenario
	// Unfinished are the runs that have not ended. The other fields leave them out.
	Unfinished []runLink
	IsRunning  bool
}

// OpensWithTables reports whether the scenarios are so few that their tables come first.
func (p indexPage) OpensWithTables() bool {
	return len(p.Scenarios) <= maxDescribedRuns && len(p.Grids) == 0
}

type indexScenario struct {
	Title, Claim, Anchor string
	// Seeds link to its runs, the worst first.
	Seeds []indexCell
	Table opening.Table
}

type indexCell struct {
	Mood, Symbol, Link, Title string
}

// indexOf returns the index. isRunning is set if another command is still making runs.
func indexOf(out string, results []Result, isRunning bool) (p indexPage, _ error) {
	unfinished, results := partition(results, Result.isUnfinished)
	count, omitted, err := overviewOf(results, out)
	if err != nil {
		return p, err
	}
	if isRunning {
		forgetInterruptions(&count, &omitted)
	}
	links := map[run.Folder]string{}
	for _, r := range results {
		if links[r.Folder], err = relative(out, r.Folder.Path(run.ReportFile)); err != nil {
			return p, fmt.Errorf("the index in %s cannot link to %s: %w", out, r.Folder, err)
		}
	}
	linkOf := func(r Result) string { return links[r.Folder] }
	var rows []matrixRow
	var inOrder []Result
	for _, g := range groups(results) {
		rows = append(rows, g.matrixRow(linkOf))
		inOrder = append(inOrder, g.results...)
		p.Scenarios = append(p.Scenarios, indexScenario{
			Title: g.title(), Claim: g.claim, Anchor: anchor(g.title()),
			Seeds: g.seedCells(linkOf), Table: g.table(linkOf),
		})
	}
	grids, unreviewed := gridsOf(inOrder, linkOf)
	var failures Failures
	for _, r := range unreviewed {
		failures.Add(r)
	}
	p.Headline, p.Mood = count.headline()
	p.Grids = grids
	p.Failures = showFailures(failures.List(), linkOf)
	p.Matrix = newMatrix(rows)
	p.Notes = notesOnAll(inOrder, omitted)
	if len(results) == 1 {
		p.Report = linkOf(results[0])
	}
	return p, p.addUnfinished(isRunning, out, unfinished)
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
