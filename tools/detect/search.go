package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/checker/exit"
	"muster/model/gocommand"
	"muster/model/markdown"
	"muster/model/run"
	"muster/reports"
)

// result is the outcome of one search.
type result struct {
	// Failure names what failed, and Runs is the number of that run. They are zero if the change was not found.
	Failure string
	Runs    int
	// Dismissed counts the failures that the control rejected.
	Dismissed int
	// CPU includes loading the programs and saving failures, but neither the builds nor the runs of runControls. On a
	// busy machine, it also includes a part of the control that muster explore itself runs, as it does with --node.
	CPU time.Duration
}

// searchAll searches once for each change. A search without a result is an error, and counts as a miss.
func (d *detector) searchAll(ctx context.Context, changes []change) error {
	fmt.Print(markdown.Header("change", "seed:", "first failure", "in run:", "dismissed by the control:", "CPU s:"))
	var problems []error
	found, searched := 0, 0
	for _, c := range changes {
		seed := d.seed + uint64(c.index)
		var r result
		err := c.while(func() (err error) { r, err = d.search(ctx, c, seed); return err })
		if ctx.Err() != nil {
			problems = append(problems, errors.New("interrupted"))
			break
		}
		var failingRun any
		searched++
		switch {
		case err != nil:
			r.Failure, problems = "*no result*", append(problems, fmt.Errorf("%s: %w", c.name, err))
		case r.Failure == "":
			r.Failure = "*not found*"
		default:
			found, failingRun = found+1, r.Runs
		}
		fmt.Print(markdown.Row("`"+c.name+"`", seed, r.Failure, failingRun, r.Dismissed, wholeSeconds(r.CPU)))
	}
	fmt.Printf("\nFound: %d of %d. A search gave up after %v of CPU time.\n", found, searched, d.limit)
	return errors.Join(problems...)
}

// search searches for a change that has been made.
func (d *detector) search(ctx context.Context, c change, seed uint64) (r result, _ error) {
	if err := os.RemoveAll(d.folder(c)); err != nil {
		return r, err
	}
	begun, err := d.begin(ctx, c, c.changed, d.folder(c))
	switch {
	case err != nil:
	case begun:
		r, err = d.untilConfirmed(ctx, c, seed)
	default:
		r.Failure, err = d.whyNoSearch(ctx, c)
	}
	return r, err
}

// begin builds a system, outside the budget. It reports whether muster has begun a search in out, which has no runs.
func (d *detector) begin(ctx context.Context, c change, on system, out string) (bool, error) {
	_, err := d.run(ctx, c, on, invocation{}, "explore", "--for", "1ns", "--out", out)
	folders, _ := filepath.Glob(filepath.Join(out, "explore*")) // the pattern is valid
	return len(folders) > 0, err
}

// whyNoSearch explains a search that has not begun. If a system file's server builds with the change, and a search of
// the control begins, the check before the search has found the change. Otherwise it returns an error.
func (d *detector) whyNoSearch(ctx context.Context, c change) (failure string, _ error) {
	problem := d.seeOutput(c, "the search does not begin")
	build := gocommand.New(ctx, c.server, nil, "build", "-o", os.DevNull)
	if c.server == "" || build.Run() != nil {
		return "", problem
	}
	if begun, err := d.begin(ctx, c, c.control, filepath.Join(d.folder(c), "control")); err != nil || !begun {
		return "", cmp.Or(err, problem)
	}
	return "the system file's first check", nil
}

const (
	// overrun is the share of the budget by which a failure may exceed it, because saving it repeats its run.
	overrun = 0.1
	// minShare is the share of its CPU time that a command must use if it finds nothing. With less, it is stalled.
	minShare = 0.05
)

// untilConfirmed resumes a search until the control confirms a failure, or the CPU time is spent. muster limits a
// search by the wall clock, so a busy machine needs several commands.
func (d *detector) untilConfirmed(ctx context.Context, c change, seed uint64) (r result, _ error) {
	for seen := map[string]bool{}; r.CPU < d.limit; {
		// Only the time or a new kind of failure may end the search.
		limits := []string{"--stop-after", fmt.Sprint(len(seen) + 1), "--patience", "1000000000"}
		began, left := time.Now(), d.limit-r.CPU
		ended, err := d.explore(ctx, c, seed, left, limits...)
		if err != nil {
			return r, err
		}
		saved, _ := filepath.Glob(filepath.Join(d.folder(c), "explore*", "run*.json")) // the pattern is valid
		saved = slices.DeleteFunc(saved, func(scenario string) bool { return seen[scenario] })
		if len(saved) == 0 {
			r.CPU += cpuTime(ended)
			switch {
			case len(seen) == 0 && ended.ExitCode() != exit.OK:
				return r, d.seeOutput(c, "the search has no result")
			case cpuTime(ended).Seconds() <= minShare*left.Seconds():
				return r, d.seeOutput(c, "the search makes no progress")
			}
			continue
		}
		file, err := os.Stat(saved[0])
		if err != nil {
			return r, err
		}
		// muster saves a failure before it runs its own control, and until then it cannot have used more than this.
		untilSaved := time.Duration(d.jobs) * max(file.ModTime().Sub(began), 0)
		r.CPU += min(cpuTime(ended), untilSaved)
		if r.CPU.Seconds() > (1+overrun)*d.limit.Seconds() {
			break
		}
		seen[saved[0]] = true
		if r.Failure, err = d.confirm(ctx, c, saved[0]); err != nil {
			return r, err
		}
		if r.Failure != "" {
			_, err = fmt.Sscanf(filepath.Base(saved[0]), "run%d", &r.Runs)
			return r, err
		}
		r.Dismissed++
	}
	return r, nil
}

// confirm names what failed in a saved scenario file, or returns "" if the control does not confirm the failure.
func (d *detector) confirm(ctx context.Context, c change, saved string) (failure string, _ error) {
	failed, err := reports.ReadResult(run.Folder(strings.TrimSuffix(saved, ".json")))
	if err != nil {
		return "", err
	}
	controls, err := d.runControls(ctx, c, saved)
	if err != nil || !confirms(controls, failed) {
		return "", err
	}
	return cmp.Or(strings.Join(violated(failed), ", "), "the clients exit"), nil
}
