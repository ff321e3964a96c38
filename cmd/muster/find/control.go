package find

import (
	"context"
	"fmt"
	"slices"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/reports"
)

// control runs a number of seeds on the fixed build, and keeps the folders.
func (f Finder) control(ctx context.Context, seeds int) ([]attempt, error) {
	f.Spec = source.Spec{Finding: f.Spec.Finding, Fixed: true}
	on, err := f.build(ctx)
	if err != nil {
		return nil, err
	}
	return f.first(ctx, on, seeds)
}

// first runs the given number of seeds, without a time limit.
func (f Finder) first(ctx context.Context, on *open.System, seeds int) (done []attempt, _ error) {
	f.Seeds, f.Limit = seeds, 0
	for a, err := range f.attempts(ctx, on) {
		if err != nil {
			return nil, err
		}
		done = append(done, a)
	}
	return done, nil
}

// Confirm runs seeds on the fixed build, and reports the result. The last seed is the one that showed the bug.
func (f Finder) Confirm(ctx context.Context, seeds int) error {
	attempts, err := f.control(ctx, seeds)
	if err != nil {
		return err
	}
	return f.conclude(ctx, f.finding().Fixed.String(), attempts)
}

// conclude reports the runs of a control, whose last seed showed the bug. name describes the control.
func (f Finder) conclude(ctx context.Context, name string, attempts []attempt) error {
	for _, a := range attempts {
		if err := reports.WriteRun(ctx, a.Job.Folder); err != nil {
			return err
		}
	}
	if err := checkControl(name, attempts, attempts[len(attempts)-1].Job.Seed); err != nil {
		return err
	}
	_, err := fmt.Fprintf(f.Stdout, "On %s, %s.\n", name, describeControl(attempts))
	return err
}

// checkControl returns an error if a run of a control failed or is undecided, or if none of the seeds that showed the
// bug passed there. A run that was not exercised shows nothing either way.
func checkControl(name string, attempts []attempt, showed ...uint64) error {
	for _, a := range attempts {
		if a.worst.Outcome == verdict.Violated {
			return exit.Unexpectedf("%s also fails with seed %d: %s (%s)", name, a.Job.Seed, a.worst.Reason,
				a.Job.Folder)
		}
	}
	var unconfirmed error
	confirmed := false
	for _, a := range attempts {
		switch {
		case a.worst.Outcome != verdict.Holds:
			return fmt.Errorf("with seed %d, %s is undecided: %s (%s)", a.Job.Seed, name, a.describe(), a.Job.Folder)
		case !slices.Contains(showed, a.Job.Seed):
		case a.passed():
			confirmed = true
		default:
			unconfirmed = fmt.Errorf("with seed %d, %s was %s (%s)", a.Job.Seed, name, a.describe(), a.Job.Folder)
		}
	}
	if confirmed {
		return nil
	}
	return unconfirmed
}

// describeControl summarizes a control in which no run failed.
func describeControl(attempts []attempt) string {
	switch n := count(attempts); {
	case n.unexercised > 0:
		return fmt.Sprintf("%d of the same %d seeds passed and lost nothing; %d not exercised",
			n.passed, len(attempts), n.unexercised)
	case n.passed == 1:
		return "the same seed loses nothing"
	}
	return "the same seeds lose nothing"
}
