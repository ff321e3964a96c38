package sweep

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"muster/checker/signature"
	"muster/cmd/muster/simulate"
	"muster/model/words"
	"muster/reports"
)

// nameOf names a kind of failure by its property.
func nameOf(f reports.Failure) string { return cmp.Or(string(f.Property), "an early end") }

// maxScreens is the number of runs that the end of a sweep describes. Its index page has all kinds of failure.
const maxScreens = 5

// printFailures describes the shortest run of the most frequent failures. One run often stands for several.
func (t *tally) printFailures(ctx context.Context, to io.Writer) {
	var shown []reports.Result
	var counts [][]string
	others := 0
	for _, f := range t.sum.Failures() {
		at := slices.IndexFunc(shown, func(r reports.Result) bool { return has(r, f) })
		if at < 0 && len(shown) == maxScreens {
			others++
			continue
		}
		if at < 0 {
			at, shown, counts = len(shown), append(shown, f.Shortest[0].Run), append(counts, nil)
		}
		counts[at] = append(counts[at], fmt.Sprintf("%s %d", nameOf(f), f.Runs))
	}
	for i, r := range shown {
		if folder := t.folders[runKey{r.Run.Scenario, r.Run.Seed}]; folder != "" {
			// The failure is shown even if its folder cannot be written.
			_ = simulate.RefreshNext(ctx, folder)
			if whole, err := reports.ReadResult(folder); err == nil { // otherwise the digest must do
				r, r.Omitted = whole, nil
			}
		}
		fmt.Fprint(to, "\n", r.Screen("",
			fmt.Sprintf("runs with the same failure, of %d: %s", t.sum.Runs, strings.Join(counts[i], ", "))))
	}
	if len(shown) > 0 {
		fmt.Fprintln(to)
	}
	if others > 0 {
		fmt.Fprintf(to, "%s on the index page.\n",
			words.Plural(others, "more kind of failure is", "more kinds of failure are"))
	}
}

// has reports whether a run has a kind of failure.
func has(r reports.Result, f reports.Failure) bool {
	kind := signature.Signature{Property: f.Property, Outcome: f.Outcome, Kind: f.Kind, Incident: f.Incident}
	return slices.ContainsFunc(signature.Failures(r.Run, r.Judged, r.Verdicts), func(own signature.Failure) bool {
		return own.Signature == kind
	})
}
