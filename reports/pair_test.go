package reports

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
)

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

	var text strings.Builder
	require.NoError(t, WritePair(t.Context(), &text, a, b))
	for _, want := range []string{
		"| build of registry | 9f86d081884c | 0123456789ab |",
		"ébefore | é", "éafter |",
		"- **32.002 s**, client requests and responses",
		"A: `32.002 s: observer-n1 observe service-0 at n1: ok, lists 10",
		"B: `32.002 s: observer-n1 observe service-0 at n1: ok, lists 6",
		"report.html#timeline?at=32.002000",
		"- **59.000 s**, an event in only one run\n  - A: `never`",
		"Identical to the end, except for timing: faults; leadership; failed operations.",
		"| **converged** | holds | violated |",
		"In B, converged is violated: n3 lacked 2 instances",
		"| service-1 at n1 | 192.168.1.1:9006, 192.168.1.1:9007, 192.168.1.1:9008, 192.168.1.1:9009 | none |",
	} {
		require.Contains(t, text.String(), want)
	}
	text.Reset()
	require.NoError(t, WritePair(t.Context(), &text, a, a))
	require.Contains(t, text.String(), "The two runs are identical, bit for bit")
	require.NotContains(t, text.String(), "###")
}
