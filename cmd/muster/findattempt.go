package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"muster/checker"
	"muster/findings"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/trace"
)

// finder runs a finding's scenario on one build.
type finder struct {
	findFlags
	finding  findings.Finding
	build    findings.Build
	programs *simulated.Programs
	progress io.Writer
}

// on prints the name of a build, and builds it.
func (f findFlags) on(command *cobra.Command, finding findings.Finding, build findings.Build) (finder, error) {
	fmt.Fprintln(command.OutOrStdout(), build)
	programs, err := findingPrograms(command, finding, build)
	return finder{f, finding, build, programs, command.OutOrStdout()}, err
}

// attempts runs the seeds, several at a time, until they or the time are used up. It prints and yields them in order.
// An error is the last thing that it yields. Runs that it has not yielded leave no folder.
func (f finder) attempts(ctx context.Context) iter.Seq2[attempt, error] {
	return func(yield func(attempt, error) bool) {
		var pending []attempt
		defer func() {
			for _, a := range pending {
				_ = a.discard() // a leftover folder does no harm
			}
		}()
		began := time.Now()
		for done := 0; done < f.seeds && (done == 0 || f.limit == 0 || time.Since(began) < f.limit); {
			pending = make([]attempt, min(f.jobs, f.seeds-done))
			var group errgroup.Group
			for i := range pending {
				group.Go(func() (err error) {
					pending[i], err = f.attempt(ctx, f.seed+uint64(done+i))
					return err
				})
			}
			if err := group.Wait(); err != nil {
				yield(attempt{}, err)
				return
			}
			for len(pending) > 0 {
				a := pending[0]
				pending, done = pending[1:], done+1
				fmt.Fprintf(f.progress, "  seed %d: %s (%.1f CPU s)\n", a.seed, a.describe(), a.cost.Seconds())
				if !yield(a, nil) {
					return
				}
			}
		}
	}
}

// all runs every seed and keeps the folders.
func (f finder) all(ctx context.Context) (done []attempt, _ error) {
	for a, err := range f.attempts(ctx) {
		if err != nil {
			return nil, err
		}
		done = append(done, a)
	}
	return done, nil
}

// untilFound runs seeds until one shows the bug. It keeps only the last folder.
func (f finder) untilFound(ctx context.Context) (done []attempt, _ error) {
	for a, err := range f.attempts(ctx) {
		if err == nil && len(done) > 0 {
			err = done[len(done)-1].discard()
		}
		if done = append(done, a); err != nil || a.found {
			return done, err
		}
	}
	return done, nil
}

// folderOf returns the run folder of a seed.
func (f finder) folderOf(seed uint64) run.Folder {
	name := f.finding.Scenario.Name
	if from := f.finding.Scenario.File; from != "" {
		name = filepath.Base(from) // so that the run which the scenario is from is never overwritten
	}
	switch f.build {
	case f.finding.Has:
	case f.finding.Mended:
		name += "-mended"
	default:
		name += "-" + wordOf(f.build.Version)
	}
	return run.Folder(filepath.Join(f.out, fmt.Sprintf("%s-seed%d", name, seed)))
}

// attempt runs and judges one seed. A run that ends early is no error, unless ctx has ended or the disk is full.
func (f finder) attempt(ctx context.Context, seed uint64) (attempt, error) {
	a := attempt{seed: seed, folder: f.folderOf(seed)}
	stage := simulated.New(f.programs, simulated.Options{Trace: trace.Normal})
	r, err := drive(ctx, stage, scenarios.Job{Scenario: f.finding.On(f.build, seed), Seed: seed, Folder: a.folder})
	if err != nil && (ctx.Err() != nil || r.Interrupted == "" || noRoom(err)) {
		return attempt{}, err // without its folder, which may be somebody else's
	}
	a.interrupted, a.cost = r.Interrupted, r.Cost.CPU
	a.verdicts, _, err = checker.JudgeFolder(ctx, a.folder)
	worse := []checker.Outcome{checker.Holds, checker.Undecided, checker.Violated}
	for _, v := range a.verdicts {
		if v.Property != checker.Exercised && slices.Index(worse, v.Outcome) > slices.Index(worse, a.worst.Outcome) {
			a.worst = v
		}
	}
	if at := slices.IndexFunc(a.verdicts, f.finding.Shows); at >= 0 {
		a.worst, a.found = a.verdicts[at], true
	}
	return a, errors.Join(err, ctx.Err())
}

// attempt is one judged run.
type attempt struct {
	seed     uint64
	folder   run.Folder
	cost     time.Duration
	verdicts []checker.Verdict
	worst    checker.Verdict
	// found is true if the worst verdict shows what is searched for.
	found bool
	// interrupted is why the run ended early.
	interrupted string
}

func (a attempt) discard() error { return os.RemoveAll(string(a.folder)) }

// describe returns in a few words how a run ended.
func (a attempt) describe() string {
	switch {
	case a.found:
		return fmt.Sprintf("%s violated", a.worst.Property)
	case a.interrupted != "":
		return "ended early: " + strings.SplitN(a.interrupted, "\n", 2)[0]
	case a.worst.Outcome == checker.Violated:
		return fmt.Sprintf("%s violated in another way: %s", a.worst.Property, a.worst.Reason)
	case a.worst.Outcome == checker.Holds:
		return "nothing lost"
	}
	return a.worst.String()
}

// costOf returns the CPU time of runs.
func costOf(attempts []attempt) (cost time.Duration) {
	for _, a := range attempts {
		cost += a.cost
	}
	return cost
}

// countOf returns how many runs had an outcome.
func countOf(attempts []attempt, outcome checker.Outcome) (count int) {
	for _, a := range attempts {
		if a.worst.Outcome == outcome {
			count++
		}
	}
	return count
}

// effortOf returns "seeds 1 to 40, 1 red, 2 undecided, 3.5 CPU minutes".
func effortOf(attempts []attempt) string {
	return fmt.Sprintf("seeds %d to %d, %d red, %d undecided, %.1f CPU minutes",
		attempts[0].seed, attempts[len(attempts)-1].seed,
		countOf(attempts, checker.Violated), countOf(attempts, checker.Undecided), costOf(attempts).Minutes())
}
