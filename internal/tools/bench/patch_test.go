package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// A patch that a change of the node has outdated must be written again.
func TestPatchesFitTheNode(t *testing.T) {
	tree := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(tree, "nodes"), os.DirFS("../../../nodes")))
	for _, folder := range []string{"bugs", "regressions", "harmless", "neutral", "unseen"} {
		all, err := patchesIn(filepath.Join("../../..", patchFolder, folder))
		require.NoError(t, err)
		for _, patch := range all {
			require.NoError(t, patch.While(tree, func() error {
				require.Error(t, patch.apply(tree, "--check"), "%s has changed nothing", patch.Name())
				return nil
			}))
		}
	}
}

func TestAFolderWithoutPatchesIsRefused(t *testing.T) {
	_, err := patchesIn(t.TempDir())
	require.ErrorContains(t, err, "has no files named *.patch")
}

func TestFaultyLines(t *testing.T) {
	patch := patchFile(filepath.Join(t.TempDir(), "bug.patch"))
	require.NoError(t, os.WriteFile(string(patch), []byte("# Faulty: nodes/a.go:8-12\r\n# Faulty: b.go:3\n"), 0o666))
	faulty, err := patch.Faulty()
	require.NoError(t, err)
	require.Equal(t, []lineRange{{"nodes/a.go", 8, 12}, {"b.go", 3, 3}}, faulty)
	for named, want := range map[lineRange]bool{
		{"muster/nodes/a.go", 12, 20}: true, {"muster/nodes/a.go", 13, 20}: false,
		{"muster/allnodes/a.go", 9, 9}: false,
	} {
		require.Equal(t, want, named.Overlap(faulty[0]), named)
	}
	_, err = parseLines("a.go")
	require.ErrorContains(t, err, "must be a file and lines")
}
