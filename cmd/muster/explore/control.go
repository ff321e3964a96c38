package explore

import (
	"context"
	"fmt"
	"io"

	"muster/internal/runner"
	"muster/internal/search/control"
	"muster/internal/search/explore"
	"muster/model/words"
)

// Another program changes the whole schedule of a run, so one passing run on muster's node says little. The control
// runs a case with controlSeeds seeds on both nodes. The first seed was chosen because it fails, and is weak evidence.
// If the nodes were equally good, the chance that 4 of the other 5 fail on one and all 6 pass on the other is below
// 1 %.
const (
	controlSeeds   = 6
	failsRegularly = 5
)

// controlNote says what the control shows about a failing case, or why it shows nothing. It returns "" if there is no
// control. found is the result of the failing run.
func (r *report) controlNote(ctx context.Context, finding explore.Finding, found runner.Result) (note string) {
	var err error
	log := io.Discard // a long build would fill the lines that the failure needs
	if r.Verbose || r.status.Overwrites() {
		log = r.Stderr
	}
	if finding.Failure.ShowsBug && r.Spec.Release == "" {
		note, err = r.compareWithFix(ctx, finding, log)
	} else if len(r.saved) == 0 && len(r.Spec.Defects) == 0 { // a defect would fail on the control too
		r.control, err = control.Open(ctx, r.on, log)
	}
	if r.control != nil {
		note, err = r.compareWithControl(ctx, finding, found)
	}
	switch {
	case err == nil:
		return note
	case ctx.Err() != nil:
		return ""
	}
	return "There is no control: " + words.Elided(err.Error(), maxQuote)
}

// maxQuote limits the characters of an error or a reason in a note, so that it does not displace the failure.
const maxQuote = 200

// compareWithControl repeats a failing case on the control, and describes the result.
func (r *report) compareWithControl(ctx context.Context, finding explore.Finding, found runner.Result) (string, error) {
	failed := control.Failure{Property: finding.Failure.Property}
	mine := control.Trial{On: r.on, Scenario: found.Job.Scenario, Jobs: r.Jobs}
	adapted := r.control.Adapt(ctx, mine.Scenario, found.Job.Folder)
	other := control.Trial{On: r.control.System, Scenario: adapted, Jobs: r.Jobs}
	seeds := controlSeeds
	if r.control.IsLastCommit { // control.Confirm chooses the further seeds
		seeds = 1
	}
	results, err := other.Run(ctx, finding.Seed, seeds)
	if err != nil {
		return "", fmt.Errorf("repeating the run on %s: %w", r.control.Name, err)
	}
	if flag, err := control.RefusedFlag(ctx, r.control.System, adapted, results[0].Run); flag != "" || err != nil {
		return fmt.Sprintf("There is no control: %s does not accept the flag %s.", r.control.Name, flag), err
	}
	if r.control.IsLastCommit {
		if r.status.Overwrites() { // otherwise the line would take the room of the failure
			r.status.Show("a run failed; trying more seeds with and without your edits …")
			defer r.status.Clear()
		}
		blame, err := control.Confirm(ctx, failed, finding.Seed, results[0], mine.Run, other.Run)
		return blame.Describe(control.UncommittedEdits), err
	}
	var usersNode, ownNode control.Tally
	ownNode.Add(failed, results...)
	results, err = mine.Run(ctx, finding.Seed+1, controlSeeds-1)
	usersNode.Add(failed, append(results, found)...)
	return describeOwnNode(usersNode, ownNode), err
}

// describeOwnNode gives the counts of both nodes, and what follows from them.
func describeOwnNode(other, own control.Tally) string {
	conclusion := "That does not show whether the cause is in your node."
	switch {
	case own.Same > 0:
		conclusion = "So the cause may be the case or the protocol."
	case own.Passed == controlSeeds && other.Same >= failsRegularly:
		conclusion = "So the cause is probably in your node."
	}
	return fmt.Sprintf("This case with %d seeds on your node: %s. On muster's own node: %s. %s", controlSeeds, other,
		own, conclusion)
}
