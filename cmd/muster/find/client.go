package find

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/exit"
	"muster/cmd/muster/find/discovery"
	"muster/model/markdown"
	"muster/model/run"
	"muster/model/stats"
	"muster/model/words"
	"muster/reports"
)

// shrinkLimit limits the time for shrinking a client's failure.
const shrinkLimit = time.Minute

// InClient searches for a bug of a client library, as Reproduce, Confirm and Hunt do for a server's bug.
func (f Finder) InClient(ctx context.Context, bug discovery.Bug) error {
	switch {
	case f.Spec.Fixed && f.Spec.Release != "":
		return errors.New("--fixed and --release both choose a version; use only one")
	case f.Spec.Fixed:
		return f.confirmClient(ctx, bug, 1)
	}
	search, err := f.buildClient(ctx, discovery.Search{Bug: bug, Release: f.Spec.Release})
	if err != nil {
		return err
	}
	open := f.KeepGoing || f.Spec.Release != ""
	results, err := f.runClient(ctx, search, func(r discovery.Result) bool {
		return !f.KeepGoing && (r.Found || open && !r.Passed())
	})
	if len(results) == 0 || err != nil && !(open && ctx.Err() != nil) {
		return err
	}
	last, failed := results[len(results)-1], failuresOf(results)
	effort := fmt.Sprintf("seeds %d to %d, %d failed", f.Seed, last.Seed, len(failed))
	switch {
	case open && len(failed) > 0:
		return exit.Unexpectedf("%s fails: %s; the first is in %s", search, effort, failed[0].Folder)
	case open:
		_, err := fmt.Fprintf(f.Stdout, "Ran %s. Continue with --seed %d.\n", effort, last.Seed+1)
		return err
	case !last.Found:
		return exit.Unexpectedf("%s was not found: %s", bug.Name, effort)
	}
	if err := f.explainClient(ctx, search, last.Seed); err != nil {
		return err
	}
	return f.confirmClient(ctx, bug, len(results))
}

// buildClient prints the name of a search's library, and builds it.
func (f Finder) buildClient(ctx context.Context, search discovery.Search) (discovery.Search, error) {
	search.Jobs, search.Out = f.Jobs, f.Out
	fmt.Fprintln(f.Stdout, search)
	err := search.Build(ctx, f.Stderr)
	return search, err
}

// runClient runs and prints seeds until none is left, the time is up, or isLast accepts a result.
func (f Finder) runClient(
	ctx context.Context, search discovery.Search, isLast func(discovery.Result) bool,
) (results []discovery.Result, _ error) {
	began := time.Now()
	for r, err := range search.Seeds(ctx, f.Seed, f.Seeds) {
		if err != nil {
			return results, err
		}
		outcome := "nothing lost"
		if r.Found {
			outcome = r.Failure.Reason
		} else if !r.Passed() {
			outcome = "failed, but not by this bug: " + strings.SplitN(r.Failure.Reason, "\n", 2)[0]
		}
		fmt.Fprintf(f.Stdout, "  seed %d: %s\n", r.Seed, outcome)
		results = append(results, r)
		if isLast(r) || f.Limit > 0 && time.Since(began) >= f.Limit {
			break
		}
	}
	return results, nil
}

func failuresOf(results []discovery.Result) []discovery.Result {
	return slices.DeleteFunc(slices.Clone(results), discovery.Result.Passed)
}

// explainClient shrinks the failure of a seed, prints its story, and writes its report.
func (f Finder) explainClient(ctx context.Context, search discovery.Search, seed uint64) error {
	search.Shrink = shrinkLimit
	fmt.Fprintf(f.Stdout, "\nSeed %d, shrunk:\n", seed)
	for r, err := range search.Seeds(ctx, seed, 1) {
		if err != nil {
			return err
		}
		if !r.Found {
			return fmt.Errorf("seed %d has not failed in the same way again, so the test is not deterministic", seed)
		}
		plan, err := r.Folder.ReadPlan()
		if err != nil {
			return err
		}
		for _, step := range plan.Injections {
			fmt.Fprintf(f.Stdout, "%9.3f s  %s\n", step.At.Seconds(), words.OneLine(step.Text))
		}
		fmt.Fprintf(f.Stdout, "%9.3f s  %s\n  promised: %s\n  source:   %s\n  report:   %s\n\n",
			r.Failure.Evidence[0].T.Seconds(), r.Failure.Reason, r.Failure.Guarantee, search.Bug.Source,
			r.Folder.Path(run.ReportFile))
		if err := reports.WriteRun(ctx, r.Folder); err != nil {
			return err
		}
	}
	return nil
}

// controlClient runs seeds in the bug's control, and returns the results that fail.
func (f Finder) controlClient(ctx context.Context, bug discovery.Bug, seeds int) ([]discovery.Result, error) {
	f.Seeds, f.Limit = seeds, 0
	search, err := f.buildClient(ctx, discovery.Search{Bug: bug, Control: true})
	if err != nil {
		return nil, err
	}
	results, err := f.runClient(ctx, search, func(discovery.Result) bool { return false })
	return failuresOf(results), err
}

func (f Finder) confirmClient(ctx context.Context, bug discovery.Bug, seeds int) error {
	failed, err := f.controlClient(ctx, bug, seeds)
	if err == nil {
		err = checkClientControl(bug, failed)
	}
	if err == nil {
		_, err = fmt.Fprintf(f.Stdout, "On %s %s, nothing is lost.\n", bug.Library.Name, bug.Control())
	}
	return err
}

func checkClientControl(bug discovery.Bug, failed []discovery.Result) error {
	if len(failed) == 0 {
		return nil
	}
	return exit.Unexpectedf("%s %s also fails with seed %d: %s (%s)",
		bug.Library.Name, bug.Control(), failed[0].Seed, failed[0].Failure.Reason, failed[0].Folder)
}

// ClientTableBegin is the line in a page that precedes the table of the bugs of clients.
const ClientTableBegin = "<!-- table of clients: muster find --table docs/findings.md -->\n"

// tabulateClient measures a bug as Tabulate does, and rewrites its row.
func (f Finder) tabulateClient(ctx context.Context, file string, searches int, bug discovery.Bug) error {
	if err := markdown.Check(file, ClientTableBegin); err != nil {
		return fmt.Errorf("--table: %w", err)
	}
	search, err := f.buildClient(ctx, discovery.Search{Bug: bug})
	if err != nil {
		return err
	}
	// Each search continues with the next unused seed, and gets the full limit of seeds.
	lengths, length, limit := []int{}, 0, f.Seeds
	f.Seeds *= searches
	results, err := f.runClient(ctx, search, func(r discovery.Result) bool {
		length++
		if r.Found {
			lengths, length = append(lengths, length), 0
		}
		return len(lengths) == searches || length == limit
	})
	if err != nil {
		return err
	}
	if len(lengths) < searches {
		return fmt.Errorf("%s: not found in %d seeds", bug.Name, limit)
	}
	failed, err := f.controlClient(ctx, bug, len(results))
	if err != nil {
		return err
	}
	row := clientRow(bug, searches, stats.UpperMedian(lengths), fmt.Sprintf("%d of %d", len(failed), len(results)))
	err = markdown.Update(file, ClientTableBegin, func(old string) string { return withClientRow(old, row) })
	return errors.Join(err, checkClientControl(bug, failed))
}

// clientRow returns a bug's row: its description, followed by the measured cells.
func clientRow(bug discovery.Bug, measured ...any) string {
	link := fmt.Sprintf("[%s](%s)", bug.Name, bug.Source)
	return markdown.Row(append([]any{link, bug.Lost, bug.Affected, bug.Control()}, measured...)...)
}

// withClientRow returns the table of clients with one bug's row replaced or added.
func withClientRow(old, row string) string {
	table := markdown.Header("`muster find`", "what users lost", "affected", "control", "searches:", "seeds:",
		"failed in the control:")
	for _, bug := range discovery.All() {
		table += rowOf(bug.Name, row+old)
	}
	return table
}
