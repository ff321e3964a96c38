package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/cmd/muster/simulate"
	"muster/model/run"
	"muster/model/testing/slow"
)

func TestCompareOfAPairDoesNotRepeatItself(t *testing.T) {
	slow.Test(t, "it writes several reports")
	t.Parallel()
	good, bad := brief(t), brief(t)
	for outcome, folder := range map[verdict.Outcome]run.Folder{verdict.Holds: good, verdict.Violated: bad} {
		_, err := simulate.Check(t.Context(), folder)
		require.NoError(t, err)
		require.NoError(t, checker.WriteVerdicts(folder, []verdict.Verdict{
			{Property: verdict.Durable, Outcome: outcome, Expected: verdict.Holds, Reason: "a write was lost"},
		}))
	}
	code, out, stderr := invoke(t, "compare", string(good), string(bad))
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Equal(t, 1, strings.Count(strings.ToLower(out), "a write was lost"), out)
	require.NotContains(t, out, "latency", "the figures are the same")
}
