package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFastEngineOnlyWhereItHelps(t *testing.T) {
	for _, arguments := range [][]string{
		nil, {"run", "-h"}, {"scenarios"}, {"help", "simulate"}, {"simulate", "--help"}, {"compare", "a", "b"},
	} {
		require.False(t, simulates(newRoot(), arguments), arguments)
	}
	for _, arguments := range [][]string{{"simulate"}, {"explore"}, {"replay", "a"}, {"compare", "--full-trace"}} {
		require.True(t, simulates(newRoot(), arguments), arguments)
	}
}
