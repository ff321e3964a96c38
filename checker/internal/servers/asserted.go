package servers

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/incident"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// Asserted judges the assertions that programs make with the Antithesis SDK. It cannot see one that was never reached:
// that is a property of many runs, which commands report at their end.
func Asserted(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{
		Property:  verdict.Asserted,
		Guarantee: "No Always, AlwaysOrUnreachable or Unreachable assertion of a program fails.",
	}
	if !Asserts(in) {
		return conclude.Undecided(result, verdict.CauseUnsupported,
			"no simulated program has the assertions of the Antithesis SDK switched on")
	}
	excuses := tolerance.Asserted.For(in, "failed assertion")
	excuses.Subject = "An assertion"
	var failed []run.Assertion
	reached := map[string]bool{}
	for i, a := range in.Assertions {
		reached[a.Message] = true
		if !a.Failed {
			continue
		}
		evidence := verdict.Evidence{T: a.T, Node: a.Machine, Text: describeAssertion(a)}
		if excuses.Excuse(a, tolerance.Case{Op: int64(i)}, evidence) {
			continue
		}
		failed, result.Evidence = append(failed, a), append(result.Evidence, evidence)
		result.Incidents = append(result.Incidents, incident.About(a.Name(), verdict.Wrong, evidence))
	}
	if len(failed) == 0 {
		return excuses.AddTo(conclude.Holds(result, "%s reached, and none is violated",
			words.Counted(len(reached), "assertion")))
	}
	result = conclude.Violated(result, verdict.CauseAssertion, "the assertion %s failed on %s",
		failed[0].Name(), failed[0].Machine)
	if len(failed) > 1 {
		result.Reason += fmt.Sprintf(", the first of %d failures", len(failed))
	}
	// The message identifies an assertion, even if its line moves. Later failures often follow from the first.
	result.Wording, result.Subject = failed[0].Name()+" failed", failed[0].Name()
	return excuses.AddTo(result)
}

// describeAssertion says what a failed assertion has found. The message of an Unreachable states the problem, and that
// of the others what should be true.
func describeAssertion(a run.Assertion) string {
	found := fmt.Sprintf("%q is false", a.Message)
	if a.Kind == "Unreachable" {
		found = fmt.Sprintf("it found that %q", a.Message)
	}
	text := fmt.Sprintf("an assertion failed on %s: %s, at %s:%d", a.Machine, found, a.File, a.Line)
	harm, details := splitHarm(a.Details)
	if details != "" {
		text += " with " + details
	}
	if harm != "" {
		text += ". The risk to clients: " + harm
	}
	return text
}

// splitHarm separates the detail "harm", in which an assertion's author says what it guards against, from the others.
func splitHarm(details string) (harm, others string) {
	var fields map[string]json.RawMessage
	if json.Unmarshal([]byte(details), &fields) != nil || json.Unmarshal(fields["harm"], &harm) != nil {
		return "", details
	}
	delete(fields, "harm")
	if len(fields) == 0 {
		return harm, ""
	}
	rest, _ := json.Marshal(fields) // the values are valid JSON
	return harm, string(rest)
}

// Asserts reports whether a program of the run has its assertions switched on.
func Asserts(in history.Input) bool {
	return len(in.Assertions) > 0 || slices.ContainsFunc(in.Run.Guests, func(g run.Guest) bool { return g.Asserts })
}

// AssertedByDefault returns what is expected of Asserted if the scenario does not say. A run that provokes a known bug
// of a released server or of muster's node expects nothing, because the program may notice that bug itself.
func AssertedByDefault(in history.Input, expected map[verdict.Property]verdict.Outcome) verdict.Outcome {
	if hasKnownBugs(in.Run) && slices.Contains(slices.Collect(maps.Values(expected)), verdict.Violated) {
		return ""
	}
	return verdict.Holds
}

// hasKnownBugs reports whether a run tests muster's own node, or a store or a known bug.
func hasKnownBugs(r run.Run) bool {
	otherSystem := cmp.Or(r.Options[run.OptionNode], r.Options[run.OptionRegistry], r.Options[run.OptionSystem],
		r.Options[run.OptionTarget], r.Options[run.OptionTest])
	return otherSystem == "" || r.Options[run.OptionServer] != ""
}
