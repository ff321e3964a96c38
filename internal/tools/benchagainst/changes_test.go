package main

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChangesFitTheNode(t *testing.T) {
	tree := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(tree, "nodes"), os.DirFS("../../../nodes")))
	for _, c := range changes {
		require.NoError(t, c.apply("../../..", tree))
		for _, e := range c.edits {
			_, err := parser.ParseFile(token.NewFileSet(), filepath.Join(tree, "nodes", e.file), nil, 0)
			require.NoError(t, err, c.name)
		}
	}
}
