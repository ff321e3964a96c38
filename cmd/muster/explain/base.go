package explain

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/cmd/muster/shrink"
	"muster/internal/runner"
	"muster/internal/runner/system/open"
	"muster/internal/search/control"
	"muster/internal/search/exact"
	"muster/model/difference"
	"muster/model/explanation"
	"muster/model/words"
	"muster/scenarios"
)

// base is the build of --against, beside the one that has failed.
type base struct {
	*open.System
	name    string
	builds  exact.Builds
	failure shrink.Failure
	// unlocated says why the changed lines are unknown.
	unlocated error
}

// openBase builds the base that r.Against names. It returns nil if there is none, or if it is the same program.
func (r Request) openBase(ctx context.Context, f shrink.Failure) (*base, error) {
	if r.Against == "" {
		return nil, nil
	}
	named, err := f.System.Base(ctx, r.Against)
	if err != nil {
		return nil, err
	}
	b := &base{name: named.Name, failure: f}
	if b.System, err = f.System.OpenBase(ctx, named, r.Stderr); err != nil {
		return nil, err
	}
	for _, note := range named.Notes {
		fmt.Fprintln(r.Stderr, note)
	}
	b.builds = exact.Builds{Base: b.Programs, Changed: f.System.Programs, Defects: defectsOf(f.Original)}
	if len(b.builds.Defects) > 0 {
		b.name += " without " + words.ListOf(b.builds.Defects)
	} else if control.SameProgram(ctx, f.System, b.System) {
		fmt.Fprintf(r.Stderr, "--against %s is the same program, so nothing is compared\n", named.Name)
		return nil, nil
	}
	b.unlocated = b.builds.Locate(ctx)
	return b, nil
}

// comparison is the result of repeating a failing case on the base.
type comparison struct {
	// change is nil unless the case passes there. doubts say what the comparison could not show.
	change *explanation.Change
	doubts []string
	// exact is set if the runs were identical until the change had an effect, and no other case can show more.
	exact bool
	// failing and passing are the case on both builds, failed the check, and onBase the run that passes.
	failing, passing scenarios.Scenario
	failed           control.Failure
	onBase           runner.Result
}

// better returns the comparison that shows more. If only one of the cases passes on the base, it keeps the doubt that
// says why the other does not.
func better(original, reduced comparison) comparison {
	switch {
	case original.change == nil && reduced.change != nil:
		reduced.doubts = slices.Concat(original.doubts, reduced.doubts)
	case original.change != nil && reduced.change == nil:
		original.doubts = slices.Concat(original.doubts, reduced.doubts)
		return original
	case original.change == nil && len(original.doubts) > 0:
		return original
	}
	return reduced
}

// compare repeats a failing case on the base. A nil base compares nothing.
func (b *base) compare(ctx context.Context, failing scenarios.Scenario, reduced bool) (c comparison, _ error) {
	if b == nil {
		return c, nil
	}
	f := b.failure
	scenario, seed := b.builds.WithoutDefects(failing), f.Run.Seed
	is, err := exact.Make(ctx, b.builds.Changed, failing, seed)
	violated, _ := is.Verdict(f.Property)
	if err != nil || violated.Outcome != verdict.Violated { // the caller finds that the failure does not reproduce
		return c, err
	}
	moved := control.WithMovedLines(ctx, b.System, scenario, f.Folder)
	was, err := exact.Make(ctx, b.builds.Base, moved, seed)
	if err != nil {
		return c, fmt.Errorf("--against %s: %w", b.name, err)
	}
	if doubt, err := unusable(ctx, b.System, scenario, was, f.Property); doubt != "" || err != nil {
		which := "original"
		if reduced {
			which = "reduced"
		}
		c.doubts = []string{fmt.Sprintf("The %s run is not compared with %s, because %s.", which, b.name, doubt)}
		return c, err
	}
	pair := exact.Compare(was.Exact, is.Exact)
	if pair.Class == exact.Doubtful {
		if pair, err = b.builds.Confirm(ctx, moved, scenario, seed, pair); err != nil {
			return c, err
		}
	}
	c.change = &explanation.Change{
		Against: b.name, Reduced: reduced, Others: failedChecks(was.Verdicts), Difference: pair.Difference(""),
	}
	c.failing = failing
	c.passing = moved
	c.failed = control.Failure{Property: f.Property, Known: violated.Known}
	c.onBase = was.Result
	c.exact = pair.Diverged()
	switch {
	case pair.Class == exact.Doubtful:
		c.doubts = []string{"The first difference did not recur with other network latencies. " + b.name +
			" may pass by chance, and have the bug too."}
	case pair.Class == exact.Rescheduled:
		c.doubts = []string{
			"Preemption or a slow CPU schedules the run differently on " + b.name + ", which may pass by chance.",
		}
	case !pair.Diverged():
		c.doubts = []string{"The nodes of both builds send and store the same, so the order of the lines is uncertain."}
	}
	if !c.exact { // any changed line that ran before the failure may have caused it
		at, _ := signature.FirstEvidence(is.Run, violated)
		pair.Machines = exact.Interval{From: at, To: cmp.Or(at, is.Run.Lasted) + time.Millisecond}
		c.change.Difference = difference.Difference{}
	}
	c.change.Lines, err = b.builds.Suspects(ctx, scenario, seed, pair, exact.Evidence{})
	if b.unlocated != nil {
		c.doubts = append(c.doubts, fmt.Sprintf("The changed lines were not found: %v.", b.unlocated))
	} else if len(c.change.Lines) == 0 {
		c.exact = false
		c.doubts = append(c.doubts, "No changed line is known to have run before "+words.Seconds(pair.Machines.To)+".")
	}
	return c, err
}

// confirm runs further seeds of a case that passes on the base, and adds to its change whether they confirm the blame.
// Even an exact difference may only have steered the run into a bug that both builds have. A defect is known to be a
// bug, and needs no confirmation.
func (b *base) confirm(ctx context.Context, c comparison, jobs int) error {
	if c.change == nil || len(b.builds.Defects) > 0 {
		return nil
	}
	with := control.Trial{On: b.failure.System, Scenario: c.failing, Jobs: jobs}
	without := control.Trial{On: b.System, Scenario: c.passing, Jobs: jobs}
	blame, err := control.Confirm(ctx, c.failed, b.failure.Run.Seed, c.onBase, with.Run, without.Run)
	if err != nil {
		return fmt.Errorf("--against %s: %w", b.name, err)
	}
	c.change.Seeds = blame.Describe("the changes")
	return nil
}

// failedChecks returns the properties and objectives that fail a run.
func failedChecks(verdicts []verdict.Verdict) (names []string) {
	for _, v := range verdicts {
		if !v.AsExpected() && v.Outcome != verdict.Undecided {
			names = append(names, string(v.Property))
		}
	}
	return names
}

// unusable says why the base's run does not show that the base is free of a failure, or returns "".
func unusable(
	ctx context.Context, base *open.System, s scenarios.Scenario, made exact.Made, property verdict.Property,
) (string, error) {
	if flag, err := control.RefusedFlag(ctx, base, s, made.Run); flag != "" || err != nil {
		return "that build does not accept the flag " + flag + "; try a newer revision", err
	}
	switch v, judged := made.Verdict(property); {
	case v.Outcome == verdict.Violated && v.Known:
	case v.Outcome == verdict.Violated:
		return "it fails there too; try an older revision", nil
	case made.Run.Interrupted != "":
		return "it ends early there: " + made.Run.Interrupted, nil
	case judged && v.Outcome != verdict.Holds:
		return fmt.Sprintf("%s is undecided there", property), nil
	}
	return "", nil
}

// defectsOf returns the defects that a scenario has from its start. A run does not record which came from --defect.
func defectsOf(s scenarios.Scenario) (defects []string) {
	for _, name := range s.Cluster.Defects() {
		for failpoint, term := range (scenarios.Cluster{}).With(name).Failpoints {
			if s.Cluster.Failpoints[failpoint] == term {
				defects = append(defects, name)
			}
		}
	}
	return defects
}
