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
	for _, folder := range []string{"bugs", "regressions", "harmless", "neutral", "unseen", "contributed"} {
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

func TestEditsOfAServerUseThePositionsOfTheRelease(t *testing.T) {
	folder := t.TempDir()
	source, bug := filepath.Join(folder, "a.go"), filepath.Join(folder, "bug.json")
	require.NoError(t, os.WriteFile(source, []byte("one\ntwo\n"), 0o666))
	require.NoError(t, os.WriteFile(bug, []byte(`{"edits": [{"file": "a.go", "line": 1, "column": 1, "insert": "0\n"},
		{"file": "a.go", "line": 2, "column": 2, "delete": 2, "insert": "en"}]}`), 0o666))
	require.NoError(t, plant(bug, folder))
	edited, err := os.ReadFile(source)
	require.NoError(t, err)
	require.Equal(t, "0\none\nten\n", string(edited))
	require.ErrorContains(t, serverEdit{Line: 9, Column: 1}.apply(source), "is not within the file")
}
