package live

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestTheServersOwnLogsAreKept(t *testing.T) {
	data, s := run.Folder(t.TempDir()), &Stage{folder: run.Folder(t.TempDir())}
	p := &process{name: "n1", log: data.Path("logs", "nacos.log")}
	require.NoError(t, s.keepServerLogs(p), "the node has written nothing yet")
	for name, text := range map[string]string{
		"nacos.log": "first", "raft.log.1": "rotated", "empty.log": "", "state.db": "no log",
	} {
		require.NoError(t, data.WriteFile(filepath.Join("logs", name), []byte(text)))
	}
	require.NoError(t, s.keepServerLogs(p))
	require.NoError(t, os.RemoveAll(data.Path("logs")))
	require.NoError(t, data.WriteFile(filepath.Join("logs", "nacos.log"), []byte("after the wipe")))
	require.NoError(t, s.keepServerLogs(p))

	logs, kept := os.DirFS(s.folder.Path(run.LogsFolder)), map[string]string{}
	paths, err := fs.Glob(logs, "*/*")
	require.NoError(t, err)
	for _, path := range paths {
		text, err := fs.ReadFile(logs, path)
		require.NoError(t, err)
		kept[path] = string(text)
	}
	require.Equal(t, map[string]string{
		"n1-server/nacos.log": "first", "n1-server/raft.log.1": "rotated", "n1-server-2/nacos.log": "after the wipe",
	}, kept)
}
