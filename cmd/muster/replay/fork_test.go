package replay

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/runnertest"
	"muster/model/run"
)

// A fork never gets the name of an ordinary run, however its parent's folder is written, even with the same seed.
func TestForksBesideTheirParent(t *testing.T) {
	details, err := runnertest.Brief().JSON()
	require.NoError(t, err)
	folder := filepath.Join(t.TempDir(), "brief-seed7")
	require.NoError(t, os.Mkdir(folder, 0o777))
	t.Chdir(folder)
	for want, seed := range map[run.Folder]*uint64{"brief-seed7-seed8": nil, "brief-seed7-seed7": new(uint64(7))} {
		jobs, err := Fork{Folder: ".", Seed: seed, Seeds: 1, Out: ".."}.jobs(run.Run{Seed: 7, Details: details})
		require.NoError(t, err)
		require.Equal(t, "../"+want, jobs[0].Folder)
	}
}
