// Package regression decides whether a changed build is worse than its base, and says how.
//
// A [Series] is one measure of one case on both builds. It is worse if the changed build's values rank higher than
// chance allows. A [Batch] compares finished runs, and spends its rate of false alarms at once. A [Sequential]
// comparison spends it in parts, as suspicions arise. Both take the seed as the unit of chance, and end in a
// [Report].
package regression

import (
	"cmp"
	"fmt"

	"muster/checker/exit"
	"muster/checker/measure"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/model/run"
)

// Sample is what a comparison keeps of one run.
type Sample struct {
	Seed     uint64           `json:"seed"`
	Figures  []measure.Figure `json:"figures,omitempty"`
	Failures []Failure        `json:"failures,omitempty"`
	// Replay is the command that repeats the run.
	Replay string `json:"replay,omitempty"`
	// Untested says why the run says nothing about its system, if that is so.
	Untested string `json:"untested,omitempty"`
	// TwoPaths is set if the system has both Raft and Distro.
	TwoPaths bool `json:"two_paths,omitempty"`

	// hadFigures is set by WithoutFigures.
	hadFigures bool
}

// WithoutFigures returns a sample of which only the verdicts are compared.
func (s Sample) WithoutFigures() Sample {
	s.hadFigures = s.isComplete()
	s.Figures = nil
	return s
}

// isComplete reports whether the run has lasted long enough to be measured.
func (s Sample) isComplete() bool { return s.hadFigures || len(s.Figures) > 0 }

// Failure is an unexpected verdict. Without a Property, it is an early end of the run.
type Failure struct {
	Property verdict.Property `json:"property,omitempty"`
	Outcome  verdict.Outcome  `json:"outcome,omitempty"`
	Evidence string           `json:"evidence,omitempty"`
}

// NewSample summarizes a judged run. It omits the figures of a run that ended early, because they are incomplete.
func NewSample(r run.Run, verdicts []verdict.Verdict, figures measure.Figures) Sample {
	s := Sample{Seed: r.Seed, Replay: r.Replay, TwoPaths: figures.Paths != nil && figures.Paths.TwoPaths}
	if r.Interrupted == "" {
		s.Figures = figures.Values
		s.Untested = exit.WhyUntested(verdicts)
	}
	for _, f := range signature.Failures(r, true, verdicts) {
		s.Failures = append(s.Failures, Failure{f.Property, f.Outcome, f.Text})
	}
	return s
}

// Broken reports whether the failure shows a bug in the system, and not just a run that tested too little.
func (f Failure) Broken() bool {
	return f.Property == "" || f.Outcome == verdict.Violated && f.Property != verdict.Exercised
}

// String names the kind of failure: "property durable is violated".
func (f Failure) String() string {
	switch {
	case f.Property == "":
		return "the run ends early"
	case f.Outcome == verdict.Holds:
		return fmt.Sprintf("property %s holds unexpectedly", f.Property)
	}
	return fmt.Sprintf("property %s is %s", f.Property, cmp.Or(f.Outcome, verdict.Undecided))
}
