package find

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/engine/assertions"
	"muster/internal/engine/exit"
	"muster/internal/engine/signature"
	"muster/model/run"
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
	for a, err := range f.attempts(ctx, on) {
		if err == nil {
			err = reached.AddFolder(a.Job.Folder)
		}
		if err == nil && a.worst.Outcome == checker.Holds {
			err = a.discard()
		}
		if failed = err; failed != nil {
			break
		}
		if done = append(done, a); a.found && !f.KeepGoing {
			break
		}
	}
	if len(done) == 0 {
		return failed
	}
	finding, build, _ := f.Spec.Bug()
	groups := groupViolations(done)
	for _, g := range groups {
		failed = errors.Join(failed, f.explain(context.WithoutCancel(ctx), g.folder, g.verdict))
		if similar := finding.Resembles(g.verdict); len(similar) > 0 {
			fmt.Fprintf(f.Stdout, "  similar:  %s\n", strings.Join(similar, ", "))
		}
		fmt.Fprintf(f.Stdout, "  seeds:    %d of %d, first %v\n\n",
			len(g.seeds), len(done), g.seeds[:min(len(g.seeds), 10)])
	}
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
		if last.worst.Outcome != checker.Holds {
			where = fmt.Sprintf(" (%s)", last.Job.Folder)
		}
		return fmt.Errorf("no run of %s passed; seed %d: %s%s", build, last.Job.Seed, last.describe(), where)
	}
	_, err = fmt.Fprintf(f.Stdout, "Did not find %s in %s.\n", bug, build)
	return err
}

// group holds the runs whose violations have one signature.
type group struct {
	// folder and verdict come from the group's first run.
	folder  run.Folder
	verdict checker.Verdict
	seeds   []uint64
}

// groupViolations groups all violations, in the order of their first seeds. It includes violations other than the bug
// that was searched for, since their runs have failed too.
func groupViolations(attempts []attempt) (groups []group) {
	index := map[signature.Signature]int{}
	for _, a := range attempts {
		for _, v := range a.Verdicts {
			if v.Outcome != checker.Violated {
				continue
			}
			at, seen := index[signature.Of(v)]
			if !seen {
				at, groups = len(groups), append(groups, group{folder: a.Job.Folder, verdict: v})
				index[signature.Of(v)] = at
			}
			groups[at].seeds = append(groups[at].seeds, a.Job.Seed)
		}
	}
	return groups
}
