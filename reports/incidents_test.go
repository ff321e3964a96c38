package reports

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

func violatedBy(kinds ...verdict.IncidentKind) verdict.Verdict {
	v := verdict.Verdict{
		Property: verdict.Durable, Outcome: verdict.Violated, Expected: verdict.Holds, Cause: verdict.CauseWrongData,
		Wording: "lost",
	}
	for n, kind := range kinds {
		at := time.Duration(n) * time.Minute
		v.Incidents = append(v.Incidents, verdict.Incident{
			Kind: kind, Properties: []verdict.Property{v.Property}, From: at, To: at,
			Evidence: verdict.Evidence{T: at, Text: "n1 erred"},
		})
	}
	return v
}

func TestEachKindOfIncidentIsShown(t *testing.T) {
	v := violatedBy(verdict.Late, verdict.Wrong, verdict.Wrong, verdict.Wrong, verdict.Stuck)
	require.Equal(t, []string{
		"wrong: At 60.0 s: n1 erred. Violates " + verdict.Durable.Described() + ".",
		"stuck: At 240.0 s: n1 erred. Violates " + verdict.Durable.Described() + ".",
		"late: At 0.0 s: n1 erred. Violates " + verdict.Durable.Described() + ".",
	}, Result{}.briefOf(v).Texts())
	require.Equal(t, 2, Result{}.briefOf(v).More)
}

func TestFailuresDifferByTheirWorstIncident(t *testing.T) {
	groups := func(verdicts ...verdict.Verdict) int {
		var f Failures
		for _, v := range verdicts {
			f.Add(Result{Judged: true, Verdicts: []verdict.Verdict{v}}.Digest().Result()) // as in a sweep
		}
		return len(f.List())
	}
	require.Equal(t, 2, groups(violatedBy(verdict.Late), violatedBy(verdict.Wrong, verdict.Late)))
	require.Equal(t, 1, groups(violatedBy(verdict.Wrong), violatedBy(verdict.Wrong, verdict.Late)))
}

func TestAJUnitCaseIsTrueOfItsWholeRun(t *testing.T) {
	asserted := violatedBy(verdict.Wrong)
	asserted.Property, asserted.Incidents[0].Properties = verdict.Asserted, []verdict.Property{verdict.Asserted}
	undecided := verdict.Verdict{Property: verdict.Kept, Outcome: verdict.Undecided, Expected: verdict.Holds}
	const onlyInside = "no check of what clients saw has failed"

	alone := Result{Judged: true, Verdicts: []verdict.Verdict{asserted}}
	require.Contains(t, explain(alone, asserted), onlyInside)
	failed := Result{Judged: true, Verdicts: []verdict.Verdict{asserted, violatedBy(verdict.Wrong), undecided}}
	require.NotContains(t, explain(failed, asserted), onlyInside)
	require.Regexp(t, "(?s)^[^\n]*: FAILED\n.*undecided  kept.*other checks that failed: asserted.*, durable",
		explain(failed, undecided))
	require.Regexp(t, "^[^\n]*: UNDECIDED\n", explain(Result{Verdicts: []verdict.Verdict{undecided}}, undecided))
}

func TestTheJUnitCasesOfASweepShowKnownFailuresAndExits(t *testing.T) {
	known := violatedBy(verdict.Wrong)
	known.Known, known.Incidents[0].Known, known.Incidents[0].Viewers = true, "tea", []string{"n1"}
	knownExit := known
	knownExit.Property = verdict.Running
	cut := verdict.Verdict{Property: verdict.Kept, Outcome: verdict.Undecided, Expected: verdict.Holds, Known: true}
	exited := run.Run{Interrupted: "n1 ran out of tea", End: run.End{Kind: run.Exited, Machine: "n1"}}
	suiteOf := func(r run.Run, verdicts ...verdict.Verdict) junitSuite {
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

	expected := verdict.Verdict{Property: verdict.Running, Outcome: verdict.Violated, Expected: verdict.Violated}
	text := suiteOf(exited, expected).Cases[0].Error.Text
	require.Contains(t, text, "n1 ran out of tea")
	require.NotContains(t, text, "known")
}
