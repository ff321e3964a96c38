package compare

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/verdict"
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
	require.NoError(t, checker.WriteVerdicts(folder, []verdict.Verdict{
		{Property: verdict.Durable, Outcome: verdict.Holds, Expected: verdict.Holds},
	}))
	return folder
}

func TestTracesThatDifferOnlyInUnstoredEvents(t *testing.T) {
	one := tracedRun(t, "a", "normal", 3)
	for _, c := range []struct {
		other run.Folder
		want  string
		// code is that of --fail-on-difference.
		code int
	}{
		{one, "the same, bit for bit", exit.OK},
		{tracedRun(t, "b", "normal", 4), "The traces differ, at 8.000 s", exit.Unexpected},
		{tracedRun(t, "b", "normal", 3), "The traces differ, in events that were not stored", exit.Unexpected},
		{tracedRun(t, "b", "full", 3), "The traces cannot be compared", exit.Failed},
	} {
		var out strings.Builder
		comparison := Comparison{Base: string(one), Changed: string(c.other), Stdout: &out, Stderr: &out}
		require.NoError(t, comparison.Run(t.Context()))
		require.Contains(t, out.String(), c.want)
		comparison.FailOnDifference = true
		require.Equal(t, c.code, exit.Code(comparison.Run(t.Context())), c.want)
		comparison.Base = one.Path("trace.jsonl")
		require.Equal(t, c.code, exit.Code(comparison.Run(t.Context())), "a file and a folder: %s", c.want)
	}
}
