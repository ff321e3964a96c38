package reports

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

// sideBySide compares two runs, and returns that in Markdown.
func sideBySide(t *testing.T, base, changed run.Folder) (Comparison, string) {
	results, err := ReadResults([]run.Folder{base, changed})
	require.NoError(t, err)
	c := Compare(NewSet(results[:1]), NewSet(results[1:]))
	c.Pair = &Pair{}
	require.NoError(t, c.AddRuns(t.Context(), base, changed))
	return c, c.shown().markdown()
}

func TestTwoRunsSideBySide(t *testing.T) {
	before, after := newFixture(1), newFixture(1)
	before.converge, before.verdicts[3].Outcome = 2*time.Second, verdict.Holds
	after.converge = time.Hour
	long := strings.Repeat("é", 500)
	before.change = func(r *run.Run) { r.Options = map[string]string{"long": long + "before"} }
	after.change = func(r *run.Run) {
		r.TraceHash, r.Guests[0].SHA256 = "other", "0123456789abcdef"
		r.Options = map[string]string{"long": long + "after"}
	}
	a, b := before.write(t, run.Folder(t.TempDir())), after.write(t, run.Folder(t.TempDir()))
	writeJSONLines(t, b, "logs/n1.jsonl",
		append(after.log(0), run.LogLine{T: 59 * time.Second, Text: `{"msg":"cache.dropped","entries":4}`}))

	require.NoError(t, b.WriteFile(run.ReportFile, nil))
	c, markdown := sideBySide(t, a, b)
	var text strings.Builder
	require.NoError(t, c.WriteText(&text))
	out := run.Folder(b.Path("out"))
	require.NoError(t, c.WriteFiles(string(out)))
	html, err := os.ReadFile(out.Path(ComparisonFile))
	require.NoError(t, err)
	for _, output := range []string{markdown, text.String(), string(html)} {
		for _, want := range []string{
			"0123456789ab", "before", "A list lacks an ephemeral instance", "at 32.002 s", "Only one run logs an event",
			"cache.dropped", "Identical to the end, except for timing: faults; leaders.",
			"n3 lists 8 of 10",
		} {
			require.Contains(t, output, want)
		}
	}
	require.Contains(t, string(html), `href="../report.html#timeline?at=32.002000"`)
	for _, want := range []string{
		"| build of registry | 9f86d081884c | 0123456789ab |", "ébefore | …é", "éafter |",
		"report.html#timeline?at=32.002000", "agree” | holds | violated |",
	} {
		require.Contains(t, markdown, want)
	}
	c, markdown = sideBySide(t, a, a)
	require.Contains(t, markdown, "## muster: the same, bit for bit")
	require.Empty(t, c.Pair.tables)
}
