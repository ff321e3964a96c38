package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/cmd/muster/run"
)

func TestRunHelpListsEveryFault(t *testing.T) {
	_, help, _ := invoke(t, "run", "--help")
	for _, kind := range run.FaultKinds() {
		require.Regexp(t, `(?m)^  (\S+, )?`+kind+`[: ]`, help)
	}
}
