package find

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/scenarios"
)

func TestEachRunCountsUnderItsFirstViolation(t *testing.T) {
	violated := func(property verdict.Property, cause verdict.Cause, evidence ...verdict.Evidence) verdict.Verdict {
		return verdict.Verdict{Property: property, Outcome: verdict.Violated, Cause: cause, Evidence: evidence}
	}
	early := verdict.Evidence{T: time.Second, Subject: "bookmarkable"}
	late := verdict.Evidence{T: 9 * time.Second, Subject: "progress"}
	lost := violated(verdict.Stored, verdict.CauseMissing, verdict.Evidence{T: 5 * time.Second})
	watched := func(e ...verdict.Evidence) verdict.Verdict {
		return violated(verdict.Watched, verdict.CauseWrongData, e...)
	}
	f, err := Finder{}.Select("etcd@3.5.7")
	require.NoError(t, err)
	var table, lines strings.Builder
	var done []attempt
	news := progress{}
	for seed, verdicts := range [][]verdict.Verdict{
		{watched(late), lost}, {lost, watched(early)}, nil, {watched(early, late)}, {watched(early)}, {watched(early)},
	} {
		job := scenarios.Job{Seed: uint64(seed)}
		job.Scenario.Cluster.Disk, job.Scenario.Load.Subscribers = scenarios.DiskOf(job.Seed+1), 1
		done = append(done, attemptOf(runner.Result{Job: job, Verdicts: verdicts}, f.finding()))
		news.report(&lines, done)
	}
	require.Equal(t, "  seed 0: stored: missing\n  seed 1: watched: bookmarkable\n", lines.String())
	f.Stdout = &table
	require.NoError(t, f.printKinds(groupFailures(done)))
	require.Equal(t, `
runs  first violation        seeds    all have  similar known bugs
   4  watched: bookmarkable  1 3 4 …  progress  etcd#15220
   1  stored: missing        0        -         -

Seen only after another violation: watched: progress (seed 3)
`, table.String())
}

func TestExitsAreLabelledByTheirMessage(t *testing.T) {
	for subject, want := range map[string]string{
		`exit status 1: {"level":"fatal","ts":"2026","msg":"listener failed"}`: "running: listener failed",
		"exit status 2, panic: entry 17 is lost":                               "running: panic: entry … is lost",
	} {
		exited := verdict.Verdict{Property: verdict.Running, Cause: verdict.CauseExited, Subject: subject}
		require.Equal(t, want, label(exited))
	}
}
