// Package compare implements muster compare. It checks whether a set of runs is worse than a baseline, and shows where
// two runs of one seed diverge.
package compare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/checker/regression"
	"muster/cmd/muster/against"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/reports"
)

// Comparison compares two sets of runs.
type Comparison struct {
	// Baseline and Current are folders of runs, or baseline files.
	Baseline, Current string
	// Messages also compares what machines sent. Each set must then be a single run of the same scenario and seed.
	Messages bool
	// Out, if not empty, is a folder for the comparison's page, Markdown and JUnit file.
	Out string
	// Text prints plain text for a terminal, and not Markdown.
	Text           bool
	Stdout, Stderr io.Writer
}

// Run prints the comparison. The error has the code exit.Unexpected if something got worse, and exit.Failed if that is
// undecided. Runs that cannot be read are left out, and named in the error.
func (c Comparison) Run(ctx context.Context) error {
	baseline, baselineRuns, baselineErr := read(c.Baseline)
	current, currentRuns, currentErr := read(c.Current)
	unread := errors.Join(baselineErr, currentErr)
	if unread != nil && (len(baseline.Scenarios) == 0 || len(current.Scenarios) == 0) {
		return unread
	}
	comparison, err := reports.Compare(baseline, current, reports.CompareOptions{})
	if err != nil {
		return err
	}
	changes := comparison.Changes(baselineRuns, currentRuns)
	changes.Base, changes.Changed = c.Baseline, c.Current
	if comparison.TooFewSeeds && changes.Outcome == regression.NoWorse { // an undecided outcome says so itself
		changes.Caveats = append(changes.Caveats, fmt.Sprintf(
			"too few seeds to confirm any change (the baseline needs %d more, the current runs %d)",
			comparison.BaselineWants, comparison.CurrentWants))
	}
	if unread != nil {
		changes.Caveats = append(changes.Caveats, "some runs cannot be read")
		if changes.Outcome == regression.NoWorse {
			changes.Outcome, changes.Noticed = regression.Undecided, nil
		}
	}
	if c.Out != "" {
		linkPages(changes, currentRuns, c.Out)
		if err := changes.WriteFiles(c.Out); err != nil {
			return fmt.Errorf("--out %s: %w", c.Out, err)
		}
		changes.Notes = append(changes.Notes, "Report: "+filepath.Join(c.Out, reports.ComparisonFile))
	}
	var sideBySide string
	if pair, ok := findPair(c.Baseline, c.Current); ok && unread == nil {
		if c.Messages {
			if err := decodePair(ctx, pair, c.Stderr); err != nil {
				return err
			}
		}
		if sideBySide, err = describePair(ctx, pair); err != nil {
			fmt.Fprintf(c.Stderr, "the runs cannot be shown side by side: %v\n", err)
		} else {
			for i := range changes.Regressions { // the side-by-side view describes both runs
				changes.Regressions[i].Evidence = ""
				changes.Regressions[i].Folder = ""
			}
		}
	} else if c.Messages {
		return errors.Join(errNoPair, unread)
	}
	if c.Text {
		err = changes.WriteText(c.Stdout)
	} else {
		err = comparison.WriteMarkdownWith(c.Stdout, changes)
		linkFailures(c.Stdout, currentRuns)
	}
	if err != nil {
		return err
	}
	if unread != nil {
		return fmt.Errorf("compared without the runs that cannot be read:\n%w", unread)
	}
	fmt.Fprint(c.Stdout, sideBySide)
	if comparison.Regressed() {
		return &exit.Error{Code: exit.Unexpected}
	}
	if comparison.Disjoint {
		return exit.Failedf(
			"nothing was compared: %s and %s have no scenario with the same stage, profile and protocol",
			c.Baseline, c.Current)
	}
	if changes.Outcome == regression.Undecided {
		return &exit.Error{Code: exit.Failed}
	}
	return nil
}

// read is like reports.ReadSet, but also returns the runs of a folder.
func read(path string) (reports.Set, []reports.Result, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		set, err := reports.ReadSet(path)
		return set, nil, err
	}
	folders, err := find(path)
	if err != nil {
		return reports.Set{}, nil, err
	}
	results, err := reports.ReadIntactResults(folders)
	return reports.NewSet(results), results, err
}

// find returns the runs of a set. It skips the folders of --against below path: they hold only the worst runs.
func find(path string) ([]run.Folder, error) {
	folders, err := runs.Find([]string{path})
	if err != nil {
		return nil, err
	}
	folders = slices.DeleteFunc(folders, func(f run.Folder) bool {
		below, _ := filepath.Rel(path, string(f)) // it was found there
		return slices.ContainsFunc(strings.Split(filepath.Dir(below), string(filepath.Separator)), against.IsFolder)
	})
	if len(folders) == 0 {
		return nil, fmt.Errorf("%s has only runs that --against has saved; to use them, name their folder", path)
	}
	return folders, nil
}

// linkPages links each finding to the report of its run, if that exists, from a page in the folder out.
func linkPages(changes reports.Changes, results []reports.Result, out string) {
	for _, findings := range [][]regression.Finding{changes.Regressions, changes.Suspicions} {
		for i, f := range findings {
			at := slices.IndexFunc(results, func(r reports.Result) bool { return r.Run.Replay == f.Replay })
			if at < 0 {
				continue
			}
			from, fromErr := filepath.Abs(out)
			to, toErr := filepath.Abs(results[at].Folder.Path(run.ReportFile))
			page, err := filepath.Rel(from, to)
			if _, absent := os.Stat(to); errors.Join(fromErr, toErr, err, absent) == nil {
				findings[i].Page = (&url.URL{Path: filepath.ToSlash(page)}).String()
			}
		}
	}
}

// linkFailures writes Markdown links to the reports of runs: for each scenario, its first unexpected run.
func linkFailures(w io.Writer, results []reports.Result) {
	var links []string
	linked := map[string]bool{}
	for _, r := range results {
		if r.Judged && !r.AsExpected() && !linked[r.Run.Scenario] {
			linked[r.Run.Scenario] = true
			page := url.URL{Path: filepath.ToSlash(r.Folder.Path(run.ReportFile))}
			links = append(links, fmt.Sprintf("[%s, seed %s](%s)", r.Run.Scenario, r.Seed(), &page))
		}
	}
	if len(links) > 0 {
		fmt.Fprintf(w, "\nReports of failing runs: %s\n", strings.Join(links, ", "))
	}
}

// WriteBaseline saves the runs at path as a baseline file, and prints their number.
func WriteBaseline(out io.Writer, file, path string) error {
	folders, err := find(path)
	if err != nil {
		return err
	}
	if err := reports.WriteBaseline(file, folders); err != nil {
		return err
	}
	count := "1 run"
	if len(folders) != 1 {
		count = fmt.Sprintf("%d runs", len(folders))
	}
	_, err = fmt.Fprintf(out, "%s: baseline of %s\n", file, count)
	return err
}
