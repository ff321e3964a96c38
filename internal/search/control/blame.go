package control

import (
	"context"
	"fmt"
	"strings"

	"muster/internal/runner"
	"muster/model/words"
)

// Any edit may change the schedule of a run, so a seed that fails with the edits and passes without them says little:
// it was chosen because it fails. Blame needs confirmations more failures among at most furtherSeeds seeds, and none
// without the edits. If both builds fail equally often, at any rate, the chance of that is below 2.5 %.
const (
	confirmations = 4
	furtherSeeds  = 11
)

// UncommittedEdits names what the last commit lacks, for [Blame.Describe].
const UncommittedEdits = "your uncommitted edits"

// Blame is the evidence that edits cause a failure. Its counts include the seed that was found.
type Blame struct{ With, Without Tally }

// RunSeeds runs a case on one build, as [Trial.Run] does.
type RunSeeds func(ctx context.Context, first uint64, count int) ([]runner.Result, error)

// Confirm runs the seeds after a failing one with and without the edits, until blame is confirmed or cannot be any
// more. base is the run of the failing seed without the edits.
func Confirm(
	ctx context.Context, failed Failure, seed uint64, base runner.Result, with, without RunSeeds,
) (Blame, error) {
	b := Blame{With: Tally{Same: 1}}
	b.Without.Add(failed, base)
	for count := b.nextSeeds(); count > 0; count = b.nextSeeds() {
		before := b.With
		results, err := with(ctx, seed+uint64(before.Runs()), count)
		if err != nil {
			return b, err
		}
		b.With.Add(failed, results...)
		if b.With.Same == before.Same { // runs without the edits could confirm nothing so far
			continue
		}
		if results, err = without(ctx, seed+uint64(b.Without.Runs()), b.With.Runs()-b.Without.Runs()); err != nil {
			return b, err
		}
		b.Without.Add(failed, results...)
	}
	// These runs replace inconclusive ones. The bound on false blame counts those as passed already.
	for count := b.nextSeedsWithout(); count > 0; count = b.nextSeedsWithout() {
		results, err := without(ctx, seed+uint64(b.Without.Runs()), count)
		if err != nil {
			return b, err
		}
		b.Without.Add(failed, results...)
	}
	return b, nil
}

// nextSeeds returns how many further seeds are certainly needed.
func (b Blame) nextSeeds() int {
	if b.Without.Same > 0 {
		return 0
	}
	return seedsNeeded(b.With.Same, b.With.Runs())
}

// nextSeedsWithout is like nextSeeds for the build without the edits, once the other has failed often enough.
func (b Blame) nextSeedsWithout() int {
	if b.Without.Same > 0 || b.With.Same <= confirmations {
		return 0
	}
	return seedsNeeded(b.Without.Passed, b.Without.Runs())
}

// seedsNeeded returns how many seeds a build must run before it can have enough confirming runs, or too few seeds left.
func seedsNeeded(confirming, runs int) int {
	missing := 1 + confirmations - confirming
	left := 1 + furtherSeeds - runs
	return max(0, min(missing, left-missing+1))
}

// Confirmed reports whether the edits cause the failure. A run that is undecided or fails another check is no evidence
// for either build.
func (b Blame) Confirmed() bool {
	return b.With.Same > confirmations && b.Without.Same == 0 && b.Without.Passed > confirmations
}

// Describe returns the conclusion with its counts. edits is a plural noun.
func (b Blame) Describe(edits string) string {
	conclusion := "Blame on " + edits + " is unconfirmed"
	switch {
	case b.Confirmed():
		conclusion = "Blame on " + edits + " is confirmed"
	case b.Without.Same > 0 && b.With.Runs() == 1:
		return "Without " + edits + ", this run fails the same check."
	case b.Without.Same > 0:
		conclusion += ", and the cause may be older"
	}
	return fmt.Sprintf("%s: this check fails in %d of %s with them%s, and in %d of %d without%s.", conclusion,
		b.With.Same, words.Counted(b.With.Runs(), "seed"), aside(b.With),
		b.Without.Same, b.Without.Runs(), aside(b.Without))
}

// aside returns the counts of a build's inconclusive runs in parentheses, or "" if it has none.
func aside(t Tally) string {
	parts := t.inconclusive("failed another check")
	if len(parts) == 0 {
		return ""
	}
	return " (" + strings.Join(parts, ", ") + ")"
}
