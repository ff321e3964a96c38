package sweep

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyOneSweepUsesAFolder(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "queue")
	release, err := claimFolder(folder)
	require.NoError(t, err)
	_, err = claimFolder(folder)
	require.ErrorContains(t, err, "another sweep is using this folder")
	release()
	_, err = claimFolder(folder)
	require.NoError(t, err)
}
