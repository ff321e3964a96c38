package checker

import (
	"context"

	"muster/internal/base/verdict"
)

// Evidence points at an operation or event that supports a verdict. T and Text say when and what. Client, Op, Node,
// Service and Instance say where, as far as they apply. Orders, Stack and File show more of some violations.
type Evidence = verdict.Evidence

// Checker judges one property.
type Checker interface {
	Property() Property
	Check(ctx context.Context, in Input) Verdict
}

// Coverage says how much of a run a verdict has judged.
type Coverage = verdict.Coverage

// Outcome is the result of checking one property in one run.
type Outcome = verdict.Outcome

// The three outcomes. A scenario may expect a violation: some guarantees are not given, and a run must show it.
const (
	Holds     = verdict.Holds
	Violated  = verdict.Violated
	Undecided = verdict.Undecided
)

// Verdict is a checker's result for one Property of one run: its Outcome, the Expected one, the Guarantee, and why it
// is so, in Reason and Cause. A violation has Evidence and Incidents. Excused, Exempt, Unchecked and Coverage say what
// was excused or not judged.
type Verdict = verdict.Verdict

// Exemption counts the checks that a property leaves out for one reason, such as "short-timeout".
type Exemption = verdict.Exemption
