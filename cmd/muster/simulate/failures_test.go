package simulate

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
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

	said, notRun = report(0)
	require.Contains(t, said, "3 runs, 3 of them not as expected")
	require.Empty(t, notRun)
}
