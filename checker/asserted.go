package checker

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"muster/internal/base/words"
	"muster/model/run"
)

// asserted judges the assertions that programs make with the Antithesis SDK. It cannot see one that was never reached:
// that is a property of many runs, which commands report at their end.
func asserted(_ context.Context, in runInput) Verdict {
	verdict := Verdict{
		Property: Asserted, Guarantee: "No Always, AlwaysOrUnreachable or Unreachable assertion of a program fails.",
	}
	if !asserts(in) {
		return verdict.undecided(CauseUnsupported,
			"no simulated program has the assertions of the Antithesis SDK switched on")
	}
	excuses := newExcuses[run.Assertion](in, Asserted, "failed assertion")
	excuses.subject = "An assertion"
	var failed []run.Assertion
	reached := map[string]bool{}
	for i, a := range in.Assertions {
		reached[a.Message] = true
		if !a.Failed {
			continue
		}
		evidence := Evidence{T: a.T, Node: a.Machine,
			Text: fmt.Sprintf("%s failed on %s at %s:%d", a.Name(), a.Machine, a.File, a.Line)}
		if a.Details != "" {
			evidence.Text += " with " + a.Details
		}
		if excuses.excuse(a, excusedCase{op: int64(i)}, evidence) {
			continue
		}
		failed, verdict.Evidence = append(failed, a), append(verdict.Evidence, evidence)
	}
	if len(failed) == 0 {
		return excuses.addTo(verdict.holds("%s reached, and none is violated",
			words.Counted(len(reached), "assertion")))
	}
	verdict = verdict.violated(CauseAssertion, "%s failed on %s", failed[0].Name(), failed[0].Machine)
	if len(failed) > 1 {
		verdict.Reason += fmt.Sprintf(", the first of %d failures", len(failed))
	}
	// The message identifies an assertion, even if its line moves. Later failures often follow from the first.
	verdict.Wording, verdict.Subject = failed[0].Name()+" failed", failed[0].Name()
	return excuses.addTo(verdict)
}

// asserts reports whether a program of the run has its assertions switched on.
func asserts(in runInput) bool {
	return len(in.Assertions) > 0 || slices.ContainsFunc(in.Run.Guests, func(g run.Guest) bool { return g.Asserts })
}

// assertedByDefault returns what is expected of Asserted if the scenario does not say. A run that provokes a known bug
// of a released server or of muster's node expects nothing, because the program may notice that bug itself.
func assertedByDefault(in runInput, expected map[Property]Outcome) Outcome {
	options := in.Run.Options
	system, _ := systemOf(in.Run)
	own := system == ownNode && options[run.OptionNode]+options[run.OptionSystem]+options[run.OptionTest] == ""
	bugsAreKnown := own || options[optionServer] != ""
	if bugsAreKnown && slices.Contains(slices.Collect(maps.Values(expected)), Violated) {
		return ""
	}
	return Holds
}
