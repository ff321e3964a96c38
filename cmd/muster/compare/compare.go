// Package compare implements muster compare. It checks whether a set of runs is worse than a base, and shows where two
// single runs or traces diverge.
package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/exit"
	"muster/internal/runner/runs"
	"muster/internal/search/against"
	"muster/model/run"
	"muster/model/text"
	"muster/model/words"
	"muster/reports"
)

// Comparison compares two sets of runs, or two traces.
type Comparison struct {
	// Base and Changed are folders of runs, baseline files or trace files.
	Base, Changed string
	// Messages also compares what machines sent, and FullTrace repeats the runs to compare their full traces.
	// FailOnDifference gives a difference the exit code of a regression. Each needs a single run on each side.
	Messages, FullTrace, FailOnDifference bool
	// Out, if not empty, is a folder for the comparison's page, Markdown and JUnit file.
	Out string
	// Text prints plain text for a terminal, and not Markdown.
	Text           bool
	Stdout, Stderr io.Writer
}

// Run prints the comparison. The error carries the exit code. Runs that cannot be read are left out, and named in it.
func (c Comparison) Run(ctx context.Context) error {
	if isTraceFile(c.Base) || isTraceFile(c.Changed) {
		return c.compareTraceFiles(ctx)
	}
	base, _, baseErr := read(c.Base)
	changed, changedRuns, changedErr := read(c.Changed)
	unread := errors.Join(baseErr, changedErr)
	if len(base.Scenarios) == 0 || len(changed.Scenarios) == 0 {
		return cmp.Or(unread, errors.New("the baseline has no runs"))
	}
	result := reports.Compare(base, changed)
	if err := c.addPair(ctx, &result); err != nil {
		return errors.Join(err, unread)
	}
	notRun, err := run.ReadNotRun(c.Changed)
	unread = errors.Join(unread, err)
	result.AddGaps(slices.DeleteFunc(notRun, func(o run.Omission) bool { return !o.IsGap() }))
	if unread != nil {
		result.Caveats = append(result.Caveats, "some runs cannot be read")
		result.Doubt()
	}
	if err := c.write(&result); err != nil {
		return err
	}
	if !c.Text {
		linkFailures(c.Stdout, changedRuns)
	}
	switch {
	case unread != nil:
		return fmt.Errorf("compared without the runs that cannot be read:\n%w", unread)
	case result.Cases == 0 && result.ExitCode() == exit.Failed:
		return exit.Failedf(
			"nothing was compared: %s and %s have no scenario with the same stage, profile and protocol",
			c.Base, c.Changed)
	}
	return exit.With(result.ExitCode(), nil)
}

// write completes a result with the options, prints it, and saves it in Out.
func (c Comparison) write(result *reports.Comparison) error {
	result.Base = c.Base
	result.Changed = c.Changed
	result.Exact.Forbidden = c.FailOnDifference
	if c.Out != "" {
		if err := result.WriteFiles(c.Out); err != nil {
			return fmt.Errorf("--out %s: %w", c.Out, err)
		}
		result.Notes = append(result.Notes, "Report: "+filepath.Join(c.Out, reports.ComparisonFile))
	}
	if c.Text {
		return result.WriteText(c.Stdout)
	}
	return result.WriteMarkdown(c.Stdout)
}

// read returns the set in a baseline file, or the set in a folder with its runs. If some runs cannot be read, it
// returns the others, and an error that names them.
func read(path string) (reports.Set, []reports.Result, error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return reports.Set{}, nil, fmt.Errorf("%s: no such folder of runs, baseline file or trace file", path)
	}
	if err != nil || !info.IsDir() {
		set, err := reports.ReadBaseline(path)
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

// linkFailures writes Markdown links to the reports of runs: for each scenario, its first unexpected run.
func linkFailures(w io.Writer, results []reports.Result) {
	var links []string
	linked := map[string]bool{}
	for _, r := range results {
		if r.Judged && !r.AsExpected() && !linked[r.Run.Scenario] {
			linked[r.Run.Scenario] = true
			page := url.URL{Path: filepath.ToSlash(r.Folder.Path(run.ReportFile))}
			label := text.Markdown(r.Run.Scenario) + ", seed " + r.Seed()
			links = append(links, text.MarkdownLink(label, page.String()))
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
	_, err = fmt.Fprintf(out, "%s: baseline of %s\n", file, words.Counted(len(folders), "run"))
	return err
}
