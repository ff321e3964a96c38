package compare

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker"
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
	for want, other := range map[string]run.Folder{
		"- **8.000 s**, the trace, at or before this time":      tracedRun(t, "b", "normal", 4),
		"The traces differ only in events that were not stored": tracedRun(t, "b", "normal", 3),
		"The traces cannot be compared":                         tracedRun(t, "b", "full", 3),
	} {
		var out strings.Builder
		c := Comparison{Baseline: string(one), Current: string(other), Stdout: &out, Stderr: &out}
		require.NoError(t, c.Run(t.Context()))
		require.Contains(t, out.String(), want)
	}
}
