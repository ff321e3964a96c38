package reports

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
)

func TestCoverageAddsUpOverRuns(t *testing.T) {
	result := func(judged int) Result {
		return Result{Verdicts: []verdict.Verdict{
			{Property: verdict.Durable, Coverage: verdict.Coverage{Judged: 10, Total: 10}},
			{Property: verdict.NoLoss, Coverage: verdict.Coverage{Judged: judged, Total: 1000}},
		}}
	}
	const prefix = "share of the checks that no fault or recent write left open: "
	require.Equal(t, prefix+"no-loss 75%", coverageNote([]Result{result(500), result(1000)}))
	require.Equal(t, prefix+"no-loss 99%", coverageNote([]Result{result(999)}), "rounded down")
	require.Empty(t, coverageNote([]Result{result(1000)}))
}

func TestVerdictsThatAreCheckedInPartAreNamed(t *testing.T) {
	whole := Result{Verdicts: []verdict.Verdict{{Property: verdict.NoLoss, Outcome: verdict.Holds}}}
	brief := Result{Verdicts: []verdict.Verdict{
		{Property: verdict.Durable, Outcome: verdict.Holds, Unchecked: "it is too short"},
		{Property: verdict.NoLoss, Outcome: verdict.Holds, Unchecked: "it is too short"},
		{Property: verdict.Expiry, Outcome: verdict.Holds, Unchecked: "no removal was due"},
	}}
	require.Empty(t, decidingNotes([]Result{whole, whole}))
	require.Regexp(t, `^not checked: part of durable “[^”]+” and no-loss “[^”]+” \(it is too short\)\n`+
		`not checked: part of expiry “[^”]+” \(no removal was due\)\n$`, decidingNotes([]Result{brief}))
	require.Regexp(t, `^not checked in 1 of 2 runs: part of durable “[^”]+”,\sno-loss\s“[^”]+”\sand\sexpiry`,
		decidingNotes([]Result{whole, brief}))
}

func TestFailuresThatWereNotJudgedAreNamed(t *testing.T) {
	const failed = "466 heartbeats failed at n1 and n2 over 180 s"
	whole := Result{Verdicts: []verdict.Verdict{{Property: verdict.Available, Outcome: verdict.Holds}}}
	cut := Result{Verdicts: []verdict.Verdict{{Property: verdict.Available, Outcome: verdict.Holds, Unjudged: failed}}}
	require.Empty(t, decidingNotes([]Result{whole, whole}))
	require.Contains(t, decidingNotes([]Result{cut}), "not checked: "+failed)
	require.Contains(t, decidingNotes([]Result{whole, cut}), "not checked: calls failed in 1 of 2 runs; in ")
}

func decidingNotes(results []Result) (text string) {
	for _, note := range notesOn(results, omissionsOf(results...)).Deciding {
		text += note.String() + "\n"
	}
	return text
}
