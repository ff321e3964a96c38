package scenarios

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestModuleRoot(t *testing.T) {
	root := t.TempDir()
	deep := filepath.Join(root, "cmd", "muster")
	require.NoError(t, os.MkdirAll(deep, 0o777))
	_, err := moduleRoot(deep)
	require.ErrorContains(t, err, "run muster in its source tree")
	own, err := ModuleRoot(deep)
	require.NoError(t, err)
	require.FileExists(t, filepath.Join(own, "scenarios", "module.go"),
		"elsewhere, the sources of this very program are taken")

	require.NoError(t, os.WriteFile(filepath.Join(root, "go.mod"),
		[]byte("// A comment.\nmodule "+modulePath()+"\n\ngo 1.26\n"), 0o666))
	require.NoError(t,
		os.WriteFile(filepath.Join(root, "cmd", "go.mod"), []byte("module "+modulePath()+"/elsewhere\n"), 0o666))
	found, err := ModuleRoot(deep)
	require.NoError(t, err)
	require.Equal(t, root, found, "another module's go.mod on the way is passed by")

	require.NoError(t, os.Mkdir(filepath.Join(root, "cmd", "registry"), 0o777))
	found, err = ModuleRoot(deep)
	require.NoError(t, err)
	require.Equal(t, own, found, "a copy of the node that has kept the module's name is passed by")
	require.NoError(t, os.Mkdir(filepath.Join(root, "cmd", "workload"), 0o777))
}

func TestNothingIsBuiltInTheModuleCache(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	checkout := t.TempDir()
	folder, err := BuildFolder(checkout)
	require.NoError(t, err)
	require.Equal(t, filepath.Join(checkout, "build"), folder)

	versioned := filepath.Join(t.TempDir(), "muster@v1.2.3")
	require.NoError(t, os.Mkdir(versioned, 0o755))
	readOnly := t.TempDir()
	require.NoError(t, os.Chmod(readOnly, 0o555))
	for _, cached := range []string{versioned, readOnly} {
		folder, err := BuildFolder(cached)
		require.NoError(t, err)
		require.NotContains(t, folder, cached)
		require.Equal(t, "build", filepath.Base(filepath.Dir(folder)))
	}
}
