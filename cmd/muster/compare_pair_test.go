package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model/run"
)

// tracedRun writes a run whose trace has one record, at 8 s and with this index.
func tracedRun(t *testing.T, hash, level string, index int) run.Folder {
	folder := run.Folder(t.TempDir())
	require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{
		Format: run.Format, Scenario: "bare", Stage: "simulated", TraceHash: hash, Replay: "muster simulate bare",
	}))
	require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
	require.NoError(t, folder.WriteFile("trace.jsonl", fmt.Appendf(nil, `{"trace_format":2,"level":%q,"seed":0}
{"t":8000000000,"index":%d,"kind":"boot","machine":"n1","number":1}
{"hash":%q,"records":9}
`, level, index, hash)))
	require.NoError(t, checker.WriteVerdicts(folder, []checker.Verdict{
		{Property: checker.Durable, Outcome: checker.Holds, Expected: checker.Holds},
	}))
	return folder
}

func TestCompareTellsOfTracesThatPartInWhatIsOnlyHashed(t *testing.T) {
	one := tracedRun(t, "a", "normal", 3)
	for want, other := range map[string]run.Folder{
		"- **8.000 s**, the trace, or earlier, in what it only hashes": tracedRun(t, "b", "normal", 4),
		"The traces differ only in what they hash":                     tracedRun(t, "b", "normal", 3),
		"The traces are not compared":                                  tracedRun(t, "b", "full", 3),
	} {
		_, out, stderr := invoke(t, "compare", string(one), string(other))
		require.Contains(t, out, want, stderr)
	}
}

func TestCompareSaysThingsOnceOfAPair(t *testing.T) {
	good, bad := brief(t, false), brief(t, false)
	for outcome, folder := range map[checker.Outcome]run.Folder{checker.Holds: good, checker.Violated: bad} {
		_, err := judge(t.Context(), folder)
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
