package timings

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/run"
	"muster/reports"
)

// With NoRun, only the existing runs of the chosen system are measured.
func TestNoRunFindsExistingRuns(t *testing.T) {
	out := t.TempDir()
	measure := func(defects ...string) error {
		m := Measurement{Experiments: []string{"pause"}, Seed: 1, Seeds: 2, NoRun: true, Out: out, Stdout: io.Discard}
		m.Spec.Defects = defects
		return m.Run(t.Context())
	}
	none := out + " holds no run of these experiments and seeds"
	require.ErrorContains(t, measure(), none)

	folder := run.Folder(filepath.Join(out, "pause-seed2"))
	require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Scenario: "pause", Seed: 2}))
	err := measure() // the folder is found, but has no history
	require.ErrorContains(t, err, "pause seed 2: measuring "+string(folder))
	require.NotContains(t, err.Error(), "seed 1")

	require.ErrorContains(t, measure("distro/skipSync"), none)
}

func TestAnExperimentWithoutRunsIsNamed(t *testing.T) {
	var stdout strings.Builder
	m := Measurement{
		Experiments: []string{"pause", "expiry"}, Seed: 1, Seeds: 1, NoRun: true, Out: t.TempDir(), Stdout: &stdout,
	}
	folder := run.Folder(filepath.Join(m.Out, "pause-seed1"))
	require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{Format: run.Format, Scenario: "pause", Seed: 1}))
	require.Equal(t, exit.Failed, exit.Code(m.Run(t.Context())))
	const line = "not measured: expiry, pause (there is no run that can be measured)"
	require.Contains(t, stdout.String(), line)
	for _, name := range []string{reports.TimingsFile, reports.TimingsMarkdownFile} {
		text, err := os.ReadFile(filepath.Join(m.Out, name))
		require.NoError(t, err)
		require.Contains(t, string(text), line, name)
	}
}
