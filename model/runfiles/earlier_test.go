package runfiles

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

// write makes a run with a seed and an ending.
func write(t *testing.T, folder run.Folder, seed uint64, end run.EndKind) {
	r := run.Run{Format: run.Format, Seed: seed}
	if end != run.Completed {
		r.End = run.End{Kind: end}
		r.Interrupted = string(end)
	}
	require.NoError(t, folder.WriteJSON(run.RunFile, r))
}

func TestReplacingARun(t *testing.T) {
	for name, c := range map[string]struct {
		// end is how the new run ends, and settle what follows.
		end    run.EndKind
		settle func(Earlier) error
		seed   uint64
	}{
		"the new run is whole":        {run.Completed, Earlier.Discard, 2},
		"it is canceled":              {run.Canceled, Earlier.Restore, 1},
		"muster is killed during it":  {run.Unfinished, settleLater, 1},
		"muster is killed at its end": {run.Completed, settleLater, 2},
	} {
		t.Run(name, func(t *testing.T) {
			out := t.TempDir()
			folder := run.Folder(filepath.Join(out, "calm-seed1"))
			write(t, folder, 1, run.Completed)
			require.NoError(t, folder.WriteFile("notes.txt", []byte("mine")))
			require.NoError(t, folder.WriteFile(run.ReportFile, nil))
			earlier, err := SetAside(folder)
			require.NoError(t, err)
			require.NoDirExists(t, string(folder))
			write(t, folder, 2, c.end)
			require.NoError(t, c.settle(earlier))

			left, err := folder.ReadRun()
			require.NoError(t, err)
			require.Equal(t, c.seed, left.Seed)
			require.FileExists(t, folder.Path("notes.txt"))
			_, err = os.Stat(folder.Path(run.ReportFile))
			require.Equal(t, c.seed == 1, err == nil, "the files of two runs are not mixed")
			entries, err := os.ReadDir(out)
			require.NoError(t, err)
			require.Len(t, entries, 1)
		})
	}
}

// settleLater does what the next command does, if it is interrupted at once.
func settleLater(e Earlier) error {
	again, err := SetAside(e.place)
	if err != nil {
		return err
	}
	return again.Restore()
}

func TestOnlyAFinishedRunIsSetAside(t *testing.T) {
	folder := run.Folder(filepath.Join(t.TempDir(), "calm-seed1"))
	for _, prepare := range []func(){
		func() {},
		func() { require.NoError(t, folder.WriteFile("notes.txt", nil)) },
		func() { write(t, folder, 1, run.Unfinished) },
	} {
		prepare()
		earlier, err := SetAside(folder)
		require.NoError(t, err)
		require.False(t, earlier.Exists())
	}
}
