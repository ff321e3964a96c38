// Package story writes for people: the faults of a run ([Faults]), what preceded an incident ([Precedents]), and advice
// on an undecided verdict ([Adviser]). It reads verdicts, and never decides one. Package checker gathers its input in
// checker/story.go.
package story

import (
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/run"
)

// Input is what is known of a run's faults and operators.
type Input struct {
	Run     run.Run
	Plan    run.Plan
	History model.History
	Events  []run.NodeEvent
	Delays  []run.Delay
	Bounds  Bounds
	// End is the length of the run.
	End time.Duration
	// Operations are in the order of invocation.
	Operations []*model.Operation
	Routine    []facts.Routine
	// Vacancies are the times without a leader since the clients began.
	Vacancies []facts.Vacancy
}

// Bounds are the fields of checker.Bounds that this package uses, with their defaults filled in.
type Bounds struct {
	Converge, Sync, ProbedDown, ProbedUp, Linearize time.Duration
	MinOperations                                   int
}

type span = facts.Span
