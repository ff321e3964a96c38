package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/internal/command/simulate"
	"muster/internal/results/exit"
	"muster/internal/testing/slow"
	"muster/model/run"
)

func TestCompareOfAPairDoesNotRepeatItself(t *testing.T) {
	slow.Test(t, "it writes several reports")
	t.Parallel()
	good, bad := brief(t), brief(t)
	for outcome, folder := range map[checker.Outcome]run.Folder{checker.Holds: good, checker.Violated: bad} {
		_, err := simulate.Check(t.Context(), folder)
		require.NoError(t, err)
		require.NoError(t, checker.WriteVerdicts(folder, []checker.Verdict{
			{Property: checker.Durable, Outcome: outcome, Expected: checker.Holds, Reason: "a write was lost"},
		}))
	}
	code, out, stderr := invoke(t, "compare", string(good), string(bad))
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Equal(t, 1, strings.Count(strings.ToLower(out), "a write was lost"), out)
	require.NotContains(t, out, "latency", "the figures are the same")
}
