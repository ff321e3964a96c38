package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFastEngineOnlyWhereItHelps(t *testing.T) {
	for _, arguments := range [][]string{
		nil, {"run", "-h"}, {"scenarios"}, {"help", "simulate"}, {"simulate", "--help"},
	} {
		require.False(t, simulates(arguments), arguments)
	}
	for _, arguments := range [][]string{{"simulate"}, {"explore"}, {"replay", "a"}} {
		require.True(t, simulates(arguments), arguments)
	}
}
