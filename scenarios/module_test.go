package scenarios

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/gocommand"
	"muster/model/testing/slow"
	"muster/sim/machine"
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

// withCheckout makes the program seem built by make in a folder, or without make if that is "".
func withCheckout(t *testing.T, folder string) {
	own := gocommand.Checkout
	t.Cleanup(func() { gocommand.Checkout = own })
	gocommand.Checkout = folder
}

// newTree returns a folder that looks like a checkout of muster, with a program in ./cmd.
func newTree(t *testing.T) string {
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"go.mod":      {Data: []byte("module " + gocommand.OwnModule() + "\n")},
		"cmd/main.go": {Data: []byte("package main\n\nfunc main() {}\n")},
	}))
	return root
}

func TestOnlyMakeBuildsInACheckout(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	checkout := newTree(t)
	withCheckout(t, checkout)
	folder, err := BuildFolder(checkout)
	require.NoError(t, err)
	require.Equal(t, filepath.Join(checkout, "build"), folder)

	for _, builtIn := range []string{"", newTree(t)} {
		withCheckout(t, builtIn)
		folder, err := BuildFolder(checkout)
		require.NoError(t, err)
		require.NotContains(t, folder, checkout)
	}
}

// Outside make, the environment no longer has the flags that muster was built with.
func TestProgramsAreBuiltWithTheFlagsOfMake(t *testing.T) {
	slow.Test(t, "it links programs")
	if gocommand.Checkout == "" || machine.LeavesOutChecks {
		t.Skip("SKIPPED: run this with make, on linux/amd64")
	}
	root := newTree(t)
	// Equal IDs mean equal flags for the compiler and the linker.
	build := func() string {
		program := filepath.Join(t.TempDir(), "program")
		require.NoError(t, BuildProgram(t.Context(), root, "./cmd", program, "-buildvcs=false"))
		id, err := gocommand.Output(gocommand.New(t.Context(), "", nil, "tool", "buildid", program))
		require.NoError(t, err)
		return id
	}
	checkout := gocommand.Checkout
	withCheckout(t, "")
	byMake := build()

	gocommand.Checkout = checkout
	t.Setenv("GOFLAGS", "")
	t.Setenv("CGO_ENABLED", "")
	require.Equal(t, byMake, build())
	t.Setenv("GOFLAGS", "-gcflags=-N")
	require.NotEqual(t, byMake, build(), "the user's flags win")
}

func TestAnOriginCoversWhatProgramsAreBuiltFrom(t *testing.T) {
	root := newTree(t)
	for name, counts := range map[string]bool{
		"sim/world.go": true, "reports/page.html": true, "go.mod": true,
		"sim/world_test.go": false, "sim/testdata/a.go": false, "nodes/other/go.mod": false, "build/muster": false,
	} {
		before := Origin(root)
		require.NoError(t, os.MkdirAll(filepath.Join(root, filepath.Dir(name)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte("module other\n"), 0o666))
		require.Equal(t, counts, Origin(root) != before, name)
	}
	require.Empty(t, Origin(t.TempDir()))
}

func TestOnlyAProgramWithUnchangedSourcesHasAnOrigin(t *testing.T) {
	root := newTree(t)
	withCheckout(t, root)
	edit := func(at time.Time) {
		for _, name := range SourceFiles(root) {
			require.NoError(t, os.Chtimes(filepath.Join(root, name), at, at))
		}
	}
	edit(time.Unix(1, 0))
	require.Empty(t, OwnOrigin(), "this is not the program that make has built there")

	self, err := os.Executable()
	require.NoError(t, err)
	require.NoError(t, os.Mkdir(filepath.Join(root, "build"), 0o777))
	require.NoError(t, os.Symlink(self, filepath.Join(root, "build", "muster")))
	require.NotEmpty(t, OwnOrigin())
	require.Equal(t, Origin(root), OwnOrigin())

	edit(time.Now().Add(time.Minute))
	require.Empty(t, OwnOrigin())
}
