package reports

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestMarkdown(t *testing.T) {
	interrupted := asExpected(9)
	interrupted.change = func(r *run.Run) { r.Interrupted = "n1 could not bind | its port" }
	out := t.TempDir()
	results, err := ReadResults(writeFolders(t, out, asExpected(7), newFixture(12), interrupted))
	require.NoError(t, err)

	for _, c := range []struct{ linked, name string }{
		{"", "leader-isolated, seed 12<br>`leader-isolated-12/report.html` |"},
		{"https://example.com/artefacts/",
			"[leader-isolated, seed 12](https://example.com/artefacts/leader-isolated-12/report.html) |"},
	} {
		var text strings.Builder
		require.NoError(t, WriteMarkdown(&text, results, out, c.linked))
		lines := strings.Split(text.String(), "\n")
		require.Equal(t, "## muster: 2 of 3 runs not as expected", lines[0])
		rows := lines[4:7] // what failed comes first
		require.Contains(t, rows[0], "| ❌ | ")
		require.Contains(t, rows[0], "ended early: n1 could not bind \\| its port |", "once, not for each property")
		require.Contains(t, rows[1], "| ❌ | "+c.name)
		require.Contains(t, rows[1],
			"converged is violated, expected holds: n3 lists 8 of 10.<br>no-loss is undecided, expected holds: "+
				"No registration outlived")
		require.Contains(t, rows[1], "first write after losing the leader: ")
		require.Contains(t, rows[1], "| `make simulate SCENARIO=leader-isolated SEED=12` |")
		require.Contains(t, rows[2], "| ✅ | ")
	}
}
