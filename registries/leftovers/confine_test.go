package leftovers

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestConfine(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("TMPDIR", temp)
	before := os.Environ()
	release := Confine()
	_, err := os.MkdirTemp("", "forgotten")
	require.NoError(t, err)
	unclosed, err := New()
	require.NoError(t, err)
	require.ElementsMatch(t, before, Unconfined(os.Environ()))

	require.NoError(t, release())
	left, err := os.ReadDir(temp)
	require.NoError(t, err)
	require.Empty(t, left)
	require.ElementsMatch(t, before, os.Environ())
	require.NoError(t, unclosed.Close(), "its owner may still close it")
}
