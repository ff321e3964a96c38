package stopwatch

import (
	"io"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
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
