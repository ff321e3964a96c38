package reports

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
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
