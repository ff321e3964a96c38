package find

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"os"
	"slices"
	"strings"
	"time"

	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/findings"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim/trace"
)

// build prints the name of the server's build, and builds it.
func (f Finder) build(ctx context.Context) (*open.System, error) {
	_, build, _ := f.Spec.Bug()
	fmt.Fprintln(f.Stdout, build)
	return open.New(ctx, f.Spec, f.Stderr)
}

// attempts runs the seeds until none is left or the time is up. It yields the results in order, and prints them unless
// KeepGoing is set. An error is the last thing that it yields.
func (f Finder) attempts(ctx context.Context, on *open.System) iter.Seq2[attempt, error] {
	jobs := func(yield func(scenarios.Job) bool) {
		for i := 0; i < f.Seeds && yield(f.job(f.Seed+uint64(i))); i++ {
		}
	}
	return func(yield func(attempt, error) bool) {
		began, finding := time.Now(), f.finding()
		r := runner.Runner{System: on, Options: simulated.Options{Trace: trace.Normal}, Jobs: f.Jobs}
		for result := range r.Stream(ctx, jobs) {
			if result.Err != nil {
				if result.Run.Ending().Kind == run.Canceled {
					_ = os.RemoveAll(string(result.Job.Folder)) // a leftover folder does no harm
				}
				yield(attempt{}, cmp.Or(ctx.Err(), result.Err))
				return
			}
			a := attemptOf(result, finding)
			cost := a.Run.Cost.CPU.Seconds()
			if !f.KeepGoing {
				fmt.Fprintf(f.Stdout, "  seed %d: %s (%.1f CPU s)\n", a.Job.Seed, a.describe(), cost)
			}
			if !yield(a, nil) || f.Limit > 0 && time.Since(began) >= f.Limit {
				return
			}
		}
	}
}

// untilFound runs seeds until one shows the bug. It keeps only the last folder.
func (f Finder) untilFound(ctx context.Context, on *open.System) (done []attempt, _ error) {
	for a, err := range f.attempts(ctx, on) {
		if err == nil && len(done) > 0 {
			err = done[len(done)-1].discard()
		}
		done = append(done, a)
		if err != nil || a.found {
			return done, err
		}
	}
	return done, nil
}

// attempt is the result of one seed in the search for a finding.
type attempt struct {
	runner.Result
	// worst is the verdict that shows the finding if found is set, and otherwise the most serious one.
	worst verdict.Verdict
	found bool
	// violations are in the order in which they were first seen.
	violations []verdict.Verdict
	// unexercised is why the run tested too little, such as a fault without effect; empty if it tested enough.
	unexercised string
}

func attemptOf(result runner.Result, finding findings.Finding) attempt {
	a := attempt{Result: result, unexercised: "its faults were not judged"}
	worse := []verdict.Outcome{verdict.Holds, verdict.Undecided, verdict.Violated}
	for _, v := range a.Verdicts {
		switch {
		case v.Property == verdict.Exercised && v.Outcome == verdict.Holds:
			a.unexercised = ""
		case v.Property == verdict.Exercised:
			a.unexercised = v.Reason
			if len(v.Evidence) > 1 {
				a.unexercised = v.Evidence[0].Text + ", and more"
			}
		case slices.Index(worse, v.Outcome) > slices.Index(worse, a.worst.Outcome):
			a.worst = v
		}
	}
	a.violations = signature.Violations(a.Run, a.Verdicts)
	if finding.IsHunt() && len(a.violations) > 0 {
		a.worst, a.found = a.violations[0], true
	} else if at := slices.IndexFunc(a.Verdicts, finding.Shows); at >= 0 {
		a.worst, a.found = a.Verdicts[at], true
	}
	return a
}

// passed reports whether every property held in a run that tested enough.
func (a attempt) passed() bool { return a.worst.Outcome == verdict.Holds && a.unexercised == "" }

func (a attempt) discard() error { return os.RemoveAll(string(a.Job.Folder)) }

// describe returns in a few words how a run ended.
func (a attempt) describe() string {
	switch {
	case a.found:
		return fmt.Sprintf("%s violated", a.worst.Property)
	case a.worst.Outcome == verdict.Violated:
		return fmt.Sprintf("%s violated, but not by this bug: %s", a.worst.Property, a.worst.Reason)
	case a.Run.Ending().Kind != run.Completed:
		return "ended early: " + strings.SplitN(a.Run.Interrupted, "\n", 2)[0]
	case a.passed():
		return "nothing lost"
	case a.worst.Outcome == verdict.Holds:
		return "not exercised: " + a.unexercised
	}
	return a.worst.String()
}

// costOf returns the CPU time of runs.
func costOf(attempts []attempt) (cost time.Duration) {
	for _, a := range attempts {
		cost += a.Run.Cost.CPU
	}
	return cost
}

// counts holds the numbers of runs by how they ended. Each run is counted once.
type counts struct{ failed, passed, unexercised, undecided int }

func count(attempts []attempt) (n counts) {
	for _, a := range attempts {
		switch {
		case a.worst.Outcome == verdict.Violated:
			n.failed++
		case a.passed():
			n.passed++
		case a.worst.Outcome == verdict.Holds:
			n.unexercised++
		default:
			n.undecided++
		}
	}
	return n
}

// effortOf returns "seeds 1 to 40, 1 failed, 30 passed, 7 not exercised, 2 undecided, 3.5 CPU minutes".
func effortOf(attempts []attempt) string {
	n := count(attempts)
	return fmt.Sprintf("seeds %d to %d, %d failed, %d passed, %d not exercised, %d undecided, %.1f CPU minutes",
		attempts[0].Job.Seed, attempts[len(attempts)-1].Job.Seed,
		n.failed, n.passed, n.unexercised, n.undecided, costOf(attempts).Minutes())
}
