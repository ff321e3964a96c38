package reports

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model/run"
)

func violatedBy(kinds ...checker.IncidentKind) checker.Verdict {
	v := checker.Verdict{
		Property: checker.Durable, Outcome: checker.Violated, Expected: checker.Holds, Cause: checker.CauseWrongData,
		Wording: "lost",
	}
	for n, kind := range kinds {
		at := time.Duration(n) * time.Minute
		v.Incidents = append(v.Incidents, checker.Incident{
			Kind: kind, Properties: []checker.Property{v.Property}, From: at, To: at,
			Evidence: checker.Evidence{T: at, Text: "n1 erred"},
		})
	}
	return v
}

func TestEachKindOfIncidentIsShown(t *testing.T) {
	v := violatedBy(checker.Late, checker.Wrong, checker.Wrong, checker.Wrong, checker.Stuck)
	require.Equal(t, []string{
		"wrong: At 60.0 s: n1 erred. Violates durable.",
		"stuck: At 240.0 s: n1 erred. Violates durable.",
		"late: At 0.0 s: n1 erred. Violates durable.",
	}, Result{}.briefOf(v).Texts())
	require.Equal(t, 2, Result{}.briefOf(v).More)
}

func TestFailuresDifferByTheirWorstIncident(t *testing.T) {
	groups := func(verdicts ...checker.Verdict) int {
		var f Failures
		for _, v := range verdicts {
			f.Add(Result{Judged: true, Verdicts: []checker.Verdict{v}}.Digest().Result()) // as in a sweep
		}
		return len(f.List())
	}
	require.Equal(t, 2, groups(violatedBy(checker.Late), violatedBy(checker.Wrong, checker.Late)))
	require.Equal(t, 1, groups(violatedBy(checker.Wrong), violatedBy(checker.Wrong, checker.Late)))
	require.Equal(t, 1, groups(violatedBy(), violatedBy(checker.Late)), "an older build wrote no incidents")
}

func TestAJUnitCaseIsTrueOfItsWholeRun(t *testing.T) {
	asserted := violatedBy(checker.Wrong)
	asserted.Property, asserted.Incidents[0].Properties = checker.Asserted, []checker.Property{checker.Asserted}
	undecided := checker.Verdict{Property: checker.Kept, Outcome: checker.Undecided, Expected: checker.Holds}
	const onlyInside = "no check of what clients saw has failed"

	alone := Result{Judged: true, Verdicts: []checker.Verdict{asserted}}
	require.Contains(t, explain(alone, asserted), onlyInside)
	failed := Result{Judged: true, Verdicts: []checker.Verdict{asserted, violatedBy(checker.Wrong), undecided}}
	require.NotContains(t, explain(failed, asserted), onlyInside)
	require.Regexp(t, "(?s)^[^\n]*: FAILED\n.*undecided  kept.*other checks that failed: asserted, durable",
		explain(failed, undecided))
	require.Regexp(t, "^[^\n]*: UNDECIDED\n", explain(Result{Verdicts: []checker.Verdict{undecided}}, undecided))
}

func TestTheJUnitCasesOfASweepShowKnownFailuresAndExits(t *testing.T) {
	known := violatedBy(checker.Wrong)
	known.Known, known.Incidents[0].Known, known.Incidents[0].Viewers = true, "tea", []string{"n1"}
	knownExit := known
	knownExit.Property = checker.Running
	cut := checker.Verdict{Property: checker.Kept, Outcome: checker.Undecided, Expected: checker.Holds, Known: true}
	exited := run.Run{Interrupted: "n1 ran out of tea", End: run.End{Kind: run.Exited, Machine: "n1"}}
	suiteOf := func(r run.Run, verdicts ...checker.Verdict) junitSuite {
		s := Sweep{Known: run.Known{Failures: []run.KnownFailure{{Name: "tea", Reason: "It is on order."}}}}
		s.Add(Result{Run: r, Judged: true, Verdicts: verdicts}.Digest())
		return s.junit("").Suites[0]
	}
	skipped := &junitResult{Message: "known: tea, in 1 of 1 run", Text: "tea: It is on order.\n"}

	suite := suiteOf(run.Run{}, known)
	require.Equal(t, 1, suite.Skipped)
	require.Equal(t, skipped, suite.Cases[1].Skipped)

	suite = suiteOf(exited, knownExit, cut)
	require.Equal(t, 3, suite.Skipped)
	for _, one := range suite.Cases {
		require.Equal(t, skipped, one.Skipped, one.Name)
	}

	expected := checker.Verdict{Property: checker.Running, Outcome: checker.Violated, Expected: checker.Violated}
	text := suiteOf(exited, expected).Cases[0].Error.Text
	require.Contains(t, text, "n1 ran out of tea")
	require.NotContains(t, text, "known")
}
