package find

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/inspect/assertions"
)

// Hunt runs seeds until one fails, or with KeepGoing all of them. It keeps the folders of failing and undecided runs: a
// cluster that never answers again is undecided. An interrupted hunt still prints its results.
func (f Finder) Hunt(ctx context.Context) error {
	on, err := f.build(ctx)
	if err != nil {
		return err
	}
	var done []attempt
	var failed error
	var reached assertions.Coverage
	news := progress{}
	for a, err := range f.attempts(ctx, on) {
		if err == nil {
			err = reached.AddFolder(a.Job.Folder)
		}
		if err == nil && a.worst.Outcome == verdict.Holds {
			err = a.discard()
		}
		if failed = err; failed != nil {
			break
		}
		done = append(done, a)
		if a.found && !f.KeepGoing {
			break
		}
		if f.KeepGoing {
			news.report(f.Stdout, done)
		}
	}
	if len(done) == 0 {
		return failed
	}
	finding, build, _ := f.Spec.Bug()
	groups := groupFailures(done)
	failed = errors.Join(failed, f.summarize(context.WithoutCancel(ctx), groups, done))
	fmt.Fprint(f.Stdout, on.Unreached(ctx, reached))
	last := done[len(done)-1]
	fmt.Fprintf(f.Stdout, "Ran %s. Continue with --seed %d.\n", effortOf(done), last.Job.Seed+1)
	bug := finding.Name
	if finding.IsHunt() || !slices.ContainsFunc(done, func(a attempt) bool { return a.found }) && len(groups) > 0 {
		bug = "a violation"
	}
	switch {
	case ctx.Err() != nil:
		return exit.Failedf("interrupted: these are the results so far")
	case failed != nil:
		return failed
	case len(groups) > 0:
		return exit.Unexpectedf("found %s in %s", bug, build)
	case count(done).passed == 0:
		where := ""
		if last.worst.Outcome != verdict.Holds {
			where = fmt.Sprintf(" (%s)", last.Job.Folder)
		}
		return fmt.Errorf("no run of %s passed; seed %d: %s%s", build, last.Job.Seed, last.describe(), where)
	}
	_, err = fmt.Fprintf(f.Stdout, "Did not find %s in %s.\n", bug, build)
	return err
}
