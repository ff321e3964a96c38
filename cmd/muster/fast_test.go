package main

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestFastEngineOnlyWhereItHelps: nothing is built for commands that do not simulate, nor for somebody who does not
// want it.
func TestFastEngineOnlyWhereItHelps(t *testing.T) {
	var said bytes.Buffer
	for _, arguments := range [][]string{
		nil, {"run", "-h"}, {"scenarios"}, {"help", "simulate"}, {"simulate", "--help"}, {"find"},
	} {
		require.Empty(t, fastMuster(t.Context(), arguments, &said), arguments)
	}
	t.Setenv(engineVariable, "own")
	require.Empty(t, fastMuster(t.Context(), []string{"simulate"}, &said))
	require.Empty(t, said.String())
}
