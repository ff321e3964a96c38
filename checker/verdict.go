package checker

import (
	"context"

	"muster/internal/base/verdict"
)

// Evidence points at an operation or event that supports a verdict. T and Text say when and what. Client, Op, Node,
// Service and Instance say where, as far as they apply. Orders, Stack and File show more of some violations.
//
// Fields, which go doc muster/internal/base/verdict.Evidence explains:
//
//	T         time.Duration
//	Text      string
//	Client    string
//	Op        int64
//	Node      string
//	Service   *model.Service
//	Instance  string
//	Subject   string
//	Orders    string
//	Conflict  *Conflict
//	Stack     string
//	File      string
type Evidence = verdict.Evidence

// Checker judges one property.
type Checker interface {
	Property() Property
	Check(ctx context.Context, in Input) Verdict
}

// Coverage says how much of a run a verdict has judged.
//
// Fields, which go doc muster/internal/base/verdict.Coverage explains:
//
//	Judged         int
//	Total          int
//	Unconstrained  int
//	Excused        int
//	Wrong          int
//	AnyHealth      int
//	Unit           string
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
//
// Fields, which go doc muster/internal/base/verdict.Verdict explains:
//
//	Property   Property
//	Outcome    Outcome
//	Expected   Outcome
//	Guarantee  string
//	Reason     string
//	Cause      Cause
//	Subject    string
//	Incidents  []Incident
//	Known      bool
//	Before     Before
//	Evidence   []Evidence
//	Wording    string
//	Excused    []Excuse
//	Unchecked  string
//	Unjudged   string
//	Coverage   Coverage
//	Exempt     []Exemption
//	Objective  *Objective
//	func AsExpected() bool
//	func String() string
//	func Word() string
//	func WordAndExpected() string
type Verdict = verdict.Verdict

// Exemption counts the checks that a property leaves out for one reason, such as "short-timeout".
//
// Fields, which go doc muster/internal/base/verdict.Exemption explains:
//
//	Name         string
//	Count        int
//	OutsidePlan  int
type Exemption = verdict.Exemption
