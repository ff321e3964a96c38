package reports

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestPagesEmbedNoPictureFromOutside(t *testing.T) {
	folder := newFixture(1).write(t, run.Folder(t.TempDir()))
	picture, outside := folder.Path("porcupine-orders.html"), filepath.Join(t.TempDir(), "private")
	require.NoError(t, os.Rename(picture, outside))
	_, err := ServedRun(t.Context(), folder)
	require.NoError(t, err, "a picture may be missing")
	require.NoError(t, os.Symlink(outside, picture))
	_, err = ServedRun(t.Context(), folder)
	require.ErrorContains(t, err, "must be a readable file inside the run folder")
	require.ErrorContains(t, WriteRun(t.Context(), folder), "must be a readable file inside the run folder")
	require.NoFileExists(t, folder.Path(run.ReportFile))
}
