package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"

	"muster/checker/knownfile"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/model/run"
)

// class is what came of a run. A higher class takes precedence.
type class int

const (
	passed class = iota
	undecided
	// broken is a run that ended early, although it violated nothing.
	broken
	violated
)

func (c class) String() string { return [...]string{"passed", "undecided", "broken", "violated"}[c] }

// finding is a reason for which a run did not pass.
type finding struct {
	class class
	// what is the property and the cause.
	what string
}

// tally counts the runs of a campaign. Its method add is safe for concurrent use.
type tally struct {
	mutex sync.Mutex
	log   io.Writer
	// explored is set for the runs of searches. They also judge properties that their load cannot decide, and try plans
	// that cannot be carried out. Such runs count as undecided, and are not logged.
	explored bool
	runs     [violated + 1]int
	findings map[finding]int
	known    knownfile.Tally
	// constrained and checks sum up the coverage of no-loss.
	constrained, checks int
}

func newTally(log io.Writer) *tally { return &tally{log: log, findings: map[finding]int{}} }

// add counts a run, logs why it did not pass, and returns its class.
func (t *tally) add(name string, result runner.Result) (worst class) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	note := func(c class, what, reason string) {
		worst = max(worst, c)
		t.findings[finding{c, what}]++
		if !t.explored || c != undecided {
			fmt.Fprintf(t.log, "%s: %s: %s: %s\n", name, c, what, reason)
		}
	}
	switch ending := result.Run.Ending().Kind; {
	case result.Err != nil:
		note(broken, "error", result.Err.Error())
	case ending == run.InjectionFailed && t.explored:
		note(undecided, string(ending), result.Run.Interrupted)
	case ending != run.Completed && !verdict.EndedByKnown(result.Run, result.Verdicts):
		note(broken, string(ending), result.Run.Interrupted)
	}
	for _, v := range result.Verdicts {
		what := fmt.Sprintf("%s (%s)", v.Property, v.Cause)
		switch {
		case v.Outcome == verdict.Violated && !v.Known:
			note(violated, what, v.Reason)
		case v.Outcome == verdict.Undecided && !v.AsExpected():
			note(undecided, what, v.Reason)
		}
		if v.Property == verdict.NoLoss {
			t.constrained, t.checks = t.constrained+v.Coverage.Judged, t.checks+v.Coverage.Total
		}
	}
	t.runs[worst]++
	t.known.Add(result.Run.Known, knownfile.Count(result.Verdicts))
	return worst
}

// failed returns the number of runs that a correct node with correct checkers never has.
func (t *tally) failed() int { return t.runs[violated] + t.runs[broken] }

func (t *tally) total() int { return t.runs[passed] + t.runs[undecided] + t.failed() }

// print prints the totals, unless there were no runs.
func (t *tally) print(w io.Writer, campaign string) {
	total := t.total()
	if total == 0 {
		return
	}
	fmt.Fprintf(w, "%d %s: %d passed, %d violated, %d broken, %d undecided (%.1f %%)\n", total, campaign,
		t.runs[passed], t.runs[violated], t.runs[broken], t.runs[undecided], percent(t.runs[undecided], total))
	for _, f := range slices.SortedFunc(maps.Keys(t.findings), func(a, b finding) int {
		return cmp.Or(cmp.Compare(b.class, a.class), t.findings[b]-t.findings[a], cmp.Compare(a.what, b.what))
	}) {
		fmt.Fprintf(w, "  %5d %-9s %s\n", t.findings[f], f.class, f.what)
	}
	for _, line := range t.known.Lines() {
		fmt.Fprintln(w, "  "+line)
	}
	fmt.Fprintf(w, "  %s constrained %d of %d checks (%.1f %%)\n", verdict.NoLoss, t.constrained, t.checks,
		percent(t.constrained, t.checks))
}

func percent(part, whole int) float64 { return 100 * float64(part) / float64(max(whole, 1)) }
