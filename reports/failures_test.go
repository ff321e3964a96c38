package reports_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/reports"
)

// TestFailuresAreMerged: failures that differ only in names and numbers count as one.
func TestFailuresAreMerged(t *testing.T) {
	lost := func(seed uint64, at time.Duration, text string) reports.Result {
		return reports.Result{
			Run: run.Run{Scenario: "calm", Seed: seed, Lasted: time.Minute}, Judged: true,
			Verdicts: []verdict.Verdict{
				{Property: verdict.Durable, Outcome: verdict.Holds, Expected: verdict.Holds},
				{
					Property: verdict.NoLoss, Outcome: verdict.Violated, Expected: verdict.Holds,
					Evidence: []verdict.Evidence{{T: at, Text: text}},
				},
			},
		}
	}
	var failures reports.Failures
	for i, at := range []time.Duration{9, 3, 7, 10, 5} {
		fresh, shortest := failures.Add(lost(uint64(i), at*time.Second,
			fmt.Sprintf("n%d lists 10.0.0.%d:80, 10.0.1.%d:81 of public/orders, whose client lives", i, i, i)))
		require.Len(t, fresh, max(0, 1-i))
		require.Equal(t, at != 10, shortest, "three of the runs before are shorter than 10 s")
	}
	fine := lost(9, 0, "")
	fine.Verdicts = fine.Verdicts[:1]
	failures.Add(fine)
	failures.Add(reports.Result{Run: run.Run{Scenario: "calm", Seed: 10, Interrupted: "n3 trapped at 17 s"}})

	list := failures.List()
	require.Len(t, list, 2)
	require.Equal(t, verdict.NoLoss.Described()+
		" violated: n1 lists 10.0.0.1:80, 10.0.1.1:81 of public/orders, whose client lives",
		list[0].String())
	require.Equal(t, 5, list[0].Runs)
	var seeds []uint64
	for _, seen := range list[0].Shortest {
		seeds = append(seeds, seen.Run.Run.Seed)
	}
	require.Equal(t, []uint64{1, 4, 2}, seeds)
	require.Equal(t, "ended early: n3 trapped at 17 s", list[1].String())
}

// failedBy returns a run that violates no-loss.
func failedBy(seed uint64, cause verdict.Cause, subject, wording string) reports.Result {
	return reports.Result{
		Run: run.Run{Scenario: "calm", Seed: seed}, Judged: true,
		Verdicts: []verdict.Verdict{{
			Property: verdict.NoLoss, Outcome: verdict.Violated, Expected: verdict.Holds,
			Cause: cause, Subject: subject, Wording: wording,
		}},
	}
}
