package simulate

import (
	"bytes"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

func TestACatalogStopsAfterItsFailuresAndResumes(t *testing.T) {
	slow.Test(t, "it makes three runs")
	out, on := t.TempDir(), runnertest.Own(t)
	var jobs []scenarios.Job
	for _, name := range []string{"calm", "leader-killed", "prompt-changes"} {
		s, err := scenarios.Find(name)
		require.NoError(t, err)
		s.Cluster = s.Cluster.With("distro/skipSync")
		jobs = append(jobs, scenarios.Job{Scenario: s, Seed: 1, Folder: run.Folder(filepath.Join(out, name))})
	}
	report := func(maxFailures int) (string, []run.Omission) {
		var output bytes.Buffer
		b := Batch{
			Runner: runner.Runner{System: on}, IsCatalog: true, MaxFailures: maxFailures, Resume: true,
			Stdout: &output, Stderr: &output,
		}
		require.Equal(t, exit.Unexpected, exit.Code(b.Report(t.Context(), out, jobs)), &output)
		notRun, err := run.ReadNotRun(out)
		require.NoError(t, err)
		return strings.Join(strings.Fields(output.String()), " "), notRun
	}

	said, notRun := report(1)
	require.Contains(t, said, "prompt-changes seed 1 has failed: ", "the likeliest failure comes first")
	require.Contains(t, said,
		"not run: calm and leader-killed (muster stopped after 1 distinct failure; --all runs the rest)")
	require.Len(t, notRun, 2)
	require.True(t, notRun[0].IsGap(), "the folder must not pass once the failure is fixed")

	said, notRun = report(0)
	require.Contains(t, said, "3 of 3 runs not as expected")
	require.Empty(t, notRun)
}

func TestAFamilyThatWasCutShortRunsAgain(t *testing.T) {
	slow.Test(t, "it makes about ten runs")
	out := t.TempDir()
	on, err := open.New(t.Context(), source.Spec{Defects: []string{"liveness/neverExpire"}}, io.Discard)
	require.NoError(t, err)
	s, err := scenarios.Find("every-pair")
	require.NoError(t, err)
	job := scenarios.Job{Scenario: s, Seed: 1, Folder: run.Folder(filepath.Join(out, s.Name))}
	failures := func(maxFailures int) []run.FailedTrial {
		var output bytes.Buffer
		b := Batch{
			Runner: runner.Runner{System: on}, IsCatalog: true, MaxFailures: maxFailures, Resume: true,
			Stdout: &output, Stderr: &output,
		}
		require.Equal(t, exit.Unexpected, exit.Code(b.Report(t.Context(), out, []scenarios.Job{job})), &output)
		require.Contains(t, output.String(), "every-pair seed 1 has failed: ")
		tally, err := job.Folder.ReadTally()
		require.NoError(t, err)
		return tally.Failures
	}
	require.Len(t, failures(1), 1)
	require.Len(t, failures(0), 3)
}
