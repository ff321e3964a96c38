package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"muster/checker/exit"
	"muster/cmd/muster/explore/discovery"
	"muster/internal/runner/findings"
	"muster/internal/runner/runs"
	"muster/internal/search/control"
	"muster/model/words"
	"muster/reports"
)

const (
	// clientSeeds is how many seeds a search for a client's bug tries, unless Runs is set.
	clientSeeds = 500
	// A test that is stopped reports nothing, so seeds run in batches, which grow from minBatch to maxBatch.
	minBatch, maxBatch = 4, 64
	// shrinkLimit limits the time for shrinking its failure.
	shrinkLimit = time.Minute
)

// RunInClient is Run for a known bug of a client library, whose runs are those of a Go test. release is as for
// discovery.Test.
func (s Search) RunInClient(ctx context.Context, bug discovery.Bug, release string) error {
	test := discovery.Test{Bug: bug, Release: release, Jobs: s.Jobs}
	test.Out = filepath.Join(s.Out, runs.Name("explore", runs.Word(bug.Name), runs.Word(release)))
	if err := s.checkLimit(); err != nil {
		return err
	}
	if err := test.Build(ctx, s.Stderr); err != nil {
		return err
	}
	return s.searchClient(ctx, test)
}

// searchClient runs the seeds of a test that is built, and reports what it found.
func (s Search) searchClient(ctx context.Context, test discovery.Test) error {
	bug := test.Bug
	limited, cancel := context.WithTimeout(ctx, s.Limit)
	defer cancel()
	seeds := cmp.Or(s.Runs, clientSeeds)
	why := "the number of runs was reached (--runs)"
	var failures []string
	done := 0
	for done < seeds {
		batch := min(seeds-done, max(done, minBatch), maxBatch)
		failed, err := test.FirstFailure(limited, s.seed()+uint64(done), batch)
		if ctx.Err() == nil && errors.Is(err, context.DeadlineExceeded) {
			why = s.timeIsUp()
			break
		} else if err != nil {
			return err
		}
		if failed == nil {
			done += batch
			continue
		}
		done = int(failed.Run.Seed-s.seed()) + 1
		showsBug := slices.ContainsFunc(failed.Verdicts, bug.Shows)
		notes := []string{symptomNote(bug.Name, bug.Source, showsBug)}
		if showsBug {
			if failed, err = test.Shrunk(ctx, failed.Run.Seed, shrinkLimit); err != nil {
				return err
			}
		}
		if showsBug && test.Release == "" {
			notes = append(notes, s.clientControlNote(ctx, test, done))
		}
		if err := reports.WriteRun(ctx, failed.Folder); err != nil {
			return err
		}
		failed.Run.TraceHash = "" // the screen must not advise muster explain, which lacks the flags of this test
		failures = append(failures, failed.Screen(fmt.Sprintf("Run %d of the search [%s]", done, test), notes...))
		if showsBug {
			why = "a run failed"
			break
		}
	}
	fmt.Fprint(s.Stdout,
		words.Paragraph(fmt.Sprintf("The search of %s ended after %s: %s.", test, words.Counted(done, "run"), why)))
	for _, screen := range failures {
		fmt.Fprint(s.Stdout, "\n", screen)
	}
	if len(failures) > 0 {
		return exit.With(exit.Unexpected, nil)
	}
	if done == 0 {
		return errors.New("no run has finished; allow more time with --for")
	}
	return nil
}

// clientControlNote repeats the first seeds of a search in the bug's control, and describes the result.
func (s Search) clientControlNote(ctx context.Context, test discovery.Test, seeds int) string {
	test.Release = findings.FixedRelease
	var failed *reports.Result
	err := test.Build(ctx, s.Stderr)
	if err == nil {
		failed, err = test.FirstFailure(ctx, s.seed(), seeds)
	}
	switch {
	case err != nil:
		return "There is no control: " + words.Elided(err.Error(), maxQuote)
	case failed != nil:
		return fmt.Sprintf("On %s, the control fails too, with seed %d: %s", test, failed.Run.Seed, failed.Folder)
	}
	return fmt.Sprintf("On %s, %s", test, describeSeeds(control.Tally{Passed: seeds}))
}
