package test

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/sim/disk"
)

func TestCopiedFiles(t *testing.T) {
	root, file := t.TempDir(), &fstest.MapFile{Data: []byte("x")}
	link := func(to string) *fstest.MapFile { return &fstest.MapFile{Mode: fs.ModeSymlink, Data: []byte(to)} }
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"shared/a": file, "shared/loop": link(filepath.Join(root, "shared")),
		"m/go.mod": file, "m/.git/HEAD": file, "m/far/a": file, "m/far/large": file,
		"m/p/testdata/.hidden/a": file, "m/p/testdata/empty": {Mode: fs.ModeDir}, "m/p/testdata/large": file,
		"m/p/testdata/in": link("../../go.mod"), "m/p/testdata/out": link("../../../shared"),
		"m/p/testdata/dangling": link("/nowhere"), "m/q/testdata": link("../p/testdata"),
	}))
	require.NoError(t, os.Truncate(filepath.Join(root, "m/far/large"), maxOptionalBytes+1))
	source, to := Source{Root: filepath.Join(root, "m"), Module: "example.com/m", Dir: "p"}, disk.New(disk.Options{})
	require.NoError(t, source.copyTo(to))
	for name, copied := range map[string]bool{
		"go.mod": true, "far/a": true, "p/testdata/.hidden/a": true, "p/testdata/empty": true, "p/testdata/in": true,
		"p/testdata/out/a": true, ".git/HEAD": false, "far/large": false,
	} {
		_, err := to.StatPath(disk.Root, source.onMachine(name), true)
		assert.Equal(t, copied, err == disk.OK, name)
	}

	assert.NoError(t, Source{Root: source.Root, Dir: "q"}.copyTo(disk.New(disk.Options{})))

	require.NoError(t, os.Truncate(filepath.Join(root, "m/p/testdata/large"), maxBytes+1))
	assert.ErrorContains(t, source.copyTo(disk.New(disk.Options{})), "with p/testdata/large, ")
}
