package sweep

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPackedFolderIsRestored(t *testing.T) {
	from, to := t.TempDir(), filepath.Join(t.TempDir(), "there")
	require.NoError(t, os.MkdirAll(filepath.Join(from, "logs"), 0o777))
	require.NoError(t, os.WriteFile(filepath.Join(from, "logs", "n1.jsonl"), []byte("{}\n"), 0o666))
	packed, err := packFolder(from)
	require.NoError(t, err)
	require.NoError(t, unpackFolder(packed, to))
	text, err := os.ReadFile(filepath.Join(to, "logs", "n1.jsonl"))
	require.NoError(t, err)
	require.Equal(t, "{}\n", string(text))
}
