package main

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
)

func TestBuildingNeedsGo(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	var said bytes.Buffer
	require.Equal(t, exit.Failed, execute(t.Context(), []string{"build", "."}, &said, &said))
	require.Equal(t, "muster: cannot build .: the go command is not in PATH\n", said.String())
}
