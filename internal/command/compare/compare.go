// Package compare implements muster compare. It checks whether a set of runs is worse than a baseline, and shows where
// two runs of one seed diverge.
package compare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"strings"

	"muster/internal/engine/exit"
	"muster/internal/engine/runs"
	"muster/model/run"
	"muster/reports"
)

// Comparison compares two sets of runs.
type Comparison struct {
	// Baseline and Current are folders of runs, or baseline files.
	Baseline, Current string
	// Messages also compares what machines sent. Each set must then be a single run of the same scenario and seed.
	Messages       bool
	Stdout, Stderr io.Writer
}

// Run prints the comparison as Markdown. The error has the code exit.Unexpected if something got worse, and
// exit.Failed if the sets have no scenario in common. Runs that cannot be read are left out, and named in the error.
func (c Comparison) Run(ctx context.Context) error {
	baseline, baselineErr := reports.ReadSet(c.Baseline)
	current, currentErr := reports.ReadSet(c.Current)
	unread := errors.Join(baselineErr, currentErr)
	if unread != nil && (len(baseline.Scenarios) == 0 || len(current.Scenarios) == 0) {
		return unread
	}
	comparison, err := reports.Compare(baseline, current, reports.CompareOptions{})
	if err != nil {
		return err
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
			shortenForPair(&comparison)
		}
	} else if c.Messages {
		return errors.Join(errNoPair, unread)
	}
	if err := comparison.WriteMarkdown(c.Stdout); err != nil {
		return err
	}
	linkFailures(c.Stdout, c.Current)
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
	return nil
}

// linkFailures writes Markdown links to the reports in a folder: for each scenario, its first unexpected run.
func linkFailures(w io.Writer, path string) {
	folders, err := runs.Find([]string{path})
	if err != nil {
		return // a baseline file has no reports
	}
	var links []string
	linked := map[string]bool{}
	for _, folder := range folders {
		if r, err := reports.ReadResult(folder); err == nil && r.Judged && !r.AsExpected() && !linked[r.Run.Scenario] {
			linked[r.Run.Scenario] = true
			page := url.URL{Path: filepath.ToSlash(folder.Path(run.ReportFile))}
			links = append(links, fmt.Sprintf("[%s, seed %s](%s)", r.Run.Scenario, r.Seed(), &page))
		}
	}
	if len(links) > 0 {
		fmt.Fprintf(w, "\nReports of failing runs: %s\n", strings.Join(links, ", "))
	}
}

// WriteBaseline saves the runs at paths as a baseline file, and prints their number.
func WriteBaseline(out io.Writer, file string, paths []string) error {
	folders, err := runs.Find(paths)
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
