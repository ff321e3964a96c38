package run

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLinksOutOfAFolderAreRefused(t *testing.T) {
	outside := Folder(t.TempDir())
	require.NoError(t, outside.WriteFile("n1.jsonl", []byte("{}\n")))
	for name, c := range map[string]struct {
		to      string
		refused bool
	}{
		HistoryFile:       {outside.Path("n1.jsonl"), true},
		"logs/n1.jsonl":   {outside.Path("n1.jsonl"), true},
		LogsFolder:        {string(outside), true},
		PlotsFolder:       {string(outside), true},
		CheckpointsFolder: {"..", true},
		FullTraceFile:     {outside.Path("absent"), true},
		FiguresFile:       {RunFile, false},
		"notes.txt":       {outside.Path("n1.jsonl"), false},
	} {
		folder := Folder(t.TempDir())
		require.NoError(t, folder.WriteJSON(RunFile, Run{Format: Format}))
		require.NoError(t, os.MkdirAll(filepath.Dir(folder.Path(name)), 0o777))
		require.NoError(t, os.Symlink(c.to, folder.Path(name)))
		linked := filepath.Join(t.TempDir(), "latest") // the user's own link to the run is fine
		require.NoError(t, os.Symlink(string(folder), linked))
		if _, err := Folder(linked).ReadRun(); c.refused {
			require.ErrorContains(t, err, name+" is a link")
		} else {
			require.NoError(t, err, name)
		}
	}
}

func TestNamesStayInsideAFolder(t *testing.T) {
	outside, folder := t.TempDir(), Folder(t.TempDir())
	_, err := folder.ReadLogs("../../private")
	require.ErrorContains(t, err, "is not the name of a machine")

	require.NoError(t, os.Symlink(outside, folder.Path(PlotsFolder)))
	require.ErrorContains(t, folder.WriteFile("plots/latency.svg", nil), "plots is a link")
	require.NoFileExists(t, filepath.Join(outside, "latency.svg"))
}
