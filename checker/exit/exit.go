// Package exit defines muster's exit codes, and the one rule that decides them: OK means that what the user has asked
// for was tested, and held. [ForRun] applies it to a run, and [Tally] to a command.
package exit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"muster/checker/verdict"
	"muster/model/run"
)

// The exit codes.
const (
	// OK means that every verdict is as expected.
	OK = 0
	// Unexpected means that a verdict is not the expected one, a replay differs, or a comparison found a regression.
	Unexpected = 1
	// Failed means that a verdict could not be reached, or that the command could not do its work.
	Failed = 2
)

// Error ends a command with a specific exit code. If Err is nil, nothing more is printed.
type Error struct {
	Code int
	Err  error
}

func (e *Error) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("exit status %d", e.Code)
	}
	return e.Err.Error()
}

func (e *Error) Unwrap() error { return e.Err }

// With returns an error that ends a command with code, and prints err if that is not nil. It returns nil for OK.
func With(code int, err error) error {
	if code == OK {
		return nil
	}
	return &Error{code, err}
}

// Unexpectedf returns an error that ends a command with Unexpected.
func Unexpectedf(format string, arguments ...any) error {
	return &Error{Unexpected, fmt.Errorf(format, arguments...)}
}

// Failedf returns an error that ends a command with Failed, and is printed unchanged even after an interrupt.
func Failedf(format string, arguments ...any) error {
	return &Error{Failed, fmt.Errorf(format, arguments...)}
}

// Code returns the exit code of a command that returned err. For joined errors it is the worst of their codes.
func Code(err error) (code int) {
	switch e := err.(type) {
	case nil:
		return OK
	case *Error:
		return e.Code
	case interface{ Unwrap() []error }:
		for _, joined := range e.Unwrap() {
			code = Worse(code, Code(joined))
		}
	default:
		code = Code(errors.Unwrap(err))
	}
	return cmp.Or(code, Failed)
}

// Worse returns the more serious of two exit codes. An unexpected verdict outranks an undecided one.
func Worse(a, b int) int {
	if a == Unexpected || b == Unexpected {
		return Unexpected
	}
	return max(a, b)
}

// ForRun returns the exit code for a run and its verdicts. A run in which nothing was decided never earns OK. Neither
// does one that ended early, unless its scenario expects a server to exit, or that exit is a known failure.
func ForRun(r run.Run, judged bool, verdicts []verdict.Verdict) int {
	expectedExit := slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
		return v.Property == verdict.Running && v.Outcome == verdict.Violated && v.Expected == verdict.Violated
	})
	code := OK
	endedWell := r.Ending().Kind == run.Completed || expectedExit || verdict.EndedByKnown(r, verdicts)
	if !judged || !endedWell || DecidesNothing(verdicts) {
		code = Failed
	}
	for _, v := range verdicts {
		switch {
		case v.AsExpected(), v.Outcome == verdict.Undecided && expectedExit:
		case v.Outcome == verdict.Undecided:
			code = Worse(code, Failed)
		default:
			code = Unexpected
		}
	}
	return code
}

// Tally decides the exit code of a command that makes or reads runs. Screens, pages and JUnit files follow it. The zero
// value has no runs.
type Tally struct {
	// Runs counts the runs that apply to their system, and Inapplicable the others.
	Runs, Inapplicable int
	// Gaps are what the command was asked for and has not tested.
	Gaps  []run.Omission
	worst int
}

// Add counts a run that has earned a code.
func (t *Tally) Add(code int, isApplicable bool) {
	t.worst = Worse(t.worst, code)
	if isApplicable {
		t.Runs++
	} else {
		t.Inapplicable++
	}
}

// Omit records the gaps among omissions.
func (t *Tally) Omit(omitted []run.Omission) {
	for _, o := range omitted {
		if o.IsGap() && !slices.Contains(t.Gaps, o) {
			t.Gaps = append(t.Gaps, o)
		}
	}
}

// Code returns the worst code of the runs. It is not OK if there is a gap, or if no run applies.
func (t Tally) Code() int {
	if len(t.Gaps) > 0 || t.Runs == 0 {
		return Worse(t.worst, Failed)
	}
	return t.worst
}

// ForGaps returns the error of a command that has not tested what these omissions name, or nil if none is a gap.
func ForGaps(omitted []run.Omission) error {
	var t Tally
	t.Omit(omitted)
	if len(t.Gaps) == 0 {
		return nil
	}
	text := "undecided, because not everything that was asked for was tested"
	for _, gap := range t.Gaps {
		text += fmt.Sprintf("\n  %s: %s", gap.What, gap.Why)
	}
	return Failedf("%s", text)
}

// WhyNotApplicable returns why a run does not apply to its system, or "". If tally is not nil, the run stands for that
// family.
func WhyNotApplicable(verdicts []verdict.Verdict, tally *run.Tally) string {
	why := verdict.WhyNotApplicable(verdicts)
	if why == "" && tally != nil {
		return tally.WhyNotApplicable()
	}
	return why
}

// WhyUntested returns why a complete run with these verdicts says nothing about its system, or "".
func WhyUntested(verdicts []verdict.Verdict) string {
	fails := func(v verdict.Verdict) bool { return v.Outcome != verdict.Undecided && !v.AsExpected() }
	if slices.ContainsFunc(verdicts, fails) {
		return ""
	}
	for _, v := range verdicts {
		switch {
		case v.Cause == verdict.CauseNotApplicable:
			return verdict.NotApplicable + ": " + v.Reason
		case v.Property == verdict.Exercised && !v.AsExpected():
			return v.Reason
		}
	}
	if DecidesNothing(verdicts) {
		return NothingChecked
	}
	return ""
}

// NothingChecked is what every report says of a run that DecidesNothing.
const NothingChecked = "no property was checked"

// DecidesNothing reports whether no property of the system was decided. Exercised does not count: it is about the run.
func DecidesNothing(verdicts []verdict.Verdict) bool {
	return !slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
		return v.Property != verdict.Exercised && v.Outcome != verdict.Undecided
	})
}
