package scenarios

import (
	"debug/buildinfo"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"muster/model/gocommand"
	"muster/model/testing/slow"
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
		[]byte("// A comment.\nmodule "+gocommand.OwnModule()+"\n\ngo 1.26\n"), 0o666))
	require.NoError(t,
		os.WriteFile(filepath.Join(root, "cmd", "go.mod"),
			[]byte("module "+gocommand.OwnModule()+"/elsewhere\n"), 0o666))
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

// Outside make, the environment no longer has the flags that muster was built with.
func TestProgramsAreBuiltWithTheFlagsOfThisOne(t *testing.T) {
	slow.Test(t, "it links programs")
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"go.mod":      {Data: []byte("module example.com/m\n")},
		"cmd/main.go": {Data: []byte("package main\n\nfunc main() {}\n")},
	}))
	settings := func(program string) map[string]string {
		built, err := buildinfo.ReadFile(program)
		require.NoError(t, err)
		all := map[string]string{}
		for _, s := range built.Settings {
			all[s.Key] = s.Value
		}
		return all
	}
	build := func(flags string) map[string]string {
		t.Setenv("GOFLAGS", "-buildvcs=false "+flags)
		program := filepath.Join(t.TempDir(), "program")
		require.NoError(t, BuildProgram(t.Context(), root, "./cmd", program))
		return settings(program)
	}
	self, err := os.Executable()
	require.NoError(t, err)
	own := settings(self)

	require.Equal(t, "-s", build("-gcflags=" + own["-gcflags"] + " -ldflags=-s")["-ldflags"], "the user's flags win")
	t.Setenv("CGO_ENABLED", "")
	built := build("")
	for _, key := range []string{"-gcflags", "-ldflags", "CGO_ENABLED"} {
		require.Equal(t, own[key], built[key], key)
	}
}
