package patches

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// A patch that a change of the node has outdated must be written again.
func TestPatchesFitTheNode(t *testing.T) {
	tree := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(tree, "nodes"), os.DirFS("../../nodes")))
	folders := []string{"bugs", "regressions", "contributed", "blunt", "subtle", "unseen"}
	for _, folder := range folders {
		all, err := In(folder)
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
	_, err := In(t.TempDir())
	require.ErrorContains(t, err, "has no files named *.patch")
}
