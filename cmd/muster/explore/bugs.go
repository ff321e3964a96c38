package explore

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/findings"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/control"
	"muster/internal/search/explore"
	"muster/model/run"
	"muster/model/words"
	"muster/scenarios"
)

// symptomNote says whether a failure is the known bug that was searched for.
func symptomNote(bug, report string, shows bool) string {
	if shows {
		return fmt.Sprintf("This is the symptom of %s: %s", bug, report)
	}
	return fmt.Sprintf("This is not the symptom of %s.", bug)
}

// knownBugsNote names the known bugs whose symptom a failing run of a store or a known bug has.
func (r *report) knownBugsNote(finding explore.Finding, found runner.Result) string {
	_, build, ok := r.Spec.Bug()
	if !ok {
		return ""
	}
	if failure := finding.Failure; failure.ShowsBug { // its incident may name only a write, and not the loss of it
		return fmt.Sprintf("In short, %s. %s", words.Elided(failure.Reason, maxQuote),
			symptomNote(r.bug.Name, r.bug.Source, true))
	}
	var notes, similar []string
	if r.bug.IsBug() {
		notes = append(notes, symptomNote(r.bug.Name, r.bug.Source, false))
	}
	for _, v := range found.Verdicts {
		similar = append(similar, r.bug.Similar(build, found.Job.Scenario, v)...)
	}
	if len(similar) > 0 {
		notes = append(notes, "Known bugs with a similar symptom: "+strings.Join(similar, ", ")+".")
	}
	return strings.Join(notes, " ")
}

// compareWithFix repeats the seeds that led to a known bug where it must not show: without preemption if it is a race,
// and on the build that fixes it.
func (r *report) compareWithFix(ctx context.Context, finding explore.Finding, log io.Writer) (string, error) {
	var notes []string
	if slices.Contains(finding.Scenario.Plan.Kinds(), run.KindPreempt) {
		unpreempted := r.bug.Preempting(scenarios.PreemptNone).Drawn(finding.Seed)
		note, err := repeatSeeds(ctx, control.Trial{On: r.on, Scenario: unpreempted, Jobs: r.Jobs}, finding)
		if err != nil {
			return "", err
		}
		notes = append(notes, "Without preemption, "+note)
	}
	if r.bug.HasFix() {
		fixed, err := open.New(ctx, source.Spec{Finding: r.bug.Name, Release: findings.FixedRelease}, log)
		if err != nil {
			return "", err
		}
		note, err := repeatSeeds(ctx, control.Trial{On: fixed, Scenario: finding.Scenario, Jobs: r.Jobs}, finding)
		if err != nil {
			return "", err
		}
		notes = append(notes, fmt.Sprintf("On %s, %s", r.bug.Fixed, note))
	}
	return strings.Join(notes, " "), nil
}

// repeatSeeds runs the seeds of a search up to that of its finding, and describes the results.
func repeatSeeds(ctx context.Context, trial control.Trial, finding explore.Finding) (string, error) {
	results, err := trial.Run(ctx, finding.Seed+1-uint64(finding.Run), finding.Run)
	var tally control.Tally
	for _, result := range results {
		passed := tally.Passed
		tally.Add(control.Failure{Property: finding.Failure.Property}, result)
		if v, _ := result.Verdict(verdict.Exercised); tally.Passed > passed && v.Outcome != verdict.Holds {
			tally.Passed-- // a run whose faults had no effect says nothing about the bug
			tally.Undecided++
		}
	}
	return describeSeeds(tally), err
}

// describeSeeds ends a sentence about a control of a known bug.
func describeSeeds(t control.Tally) string {
	seeds := "the same seed"
	if t.Runs() > 1 {
		seeds = fmt.Sprintf("the same %d seeds", t.Runs())
	}
	if t.Passed == t.Runs() {
		return seeds + " passed."
	}
	if t.Same+t.Otherwise > 0 {
		return fmt.Sprintf("the control fails too, with %s: %s.", seeds, t)
	}
	return fmt.Sprintf("the control is undecided, with %s: %s.", seeds, t)
}
