package reports

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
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
		require.Equal(t, "### calm", lines[2])
		lines = lines[slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "- ") }):]
		require.Regexp(t, `^- not injected: .* \(this stage cannot cut one way\)$`, lines[0])
		lines = lines[slices.Index(lines, "|---|---|---|---|"):]
		rows := lines[1:4] // what failed comes first
		require.Contains(t, rows[0], "| ❌ | ")
		require.Contains(t, rows[0], "ended early: n1 could not bind \\| its port.<br>undecided: "+
			verdict.Converged.Described()+", "+verdict.NoLoss.Described()+" |", "once, not for each property")
		require.Contains(t, rows[1], "| ❌ | "+c.name)
		require.Contains(t, rows[1],
			"n3 lists 8 of 10. Violates converged “connected nodes come to agree”.<br>undecided: no-loss ")
		require.Contains(t, text.String(), "| **Raft (CP)** | ")
		require.Contains(t, rows[1], "| `make simulate SCENARIO=leader-isolated SEED=12` |")
		require.Contains(t, rows[2], "| ✅ | ")
	}
}

// A program's last line stays text, and any number of runs fits into a job summary with the failures first.
func TestMarkdownOfManyRunsWithHostileText(t *testing.T) {
	crashed := asExpected(9)
	crashed.change = func(r *run.Run) {
		r.Interrupted = "panic in (*Raft): ![](http://a.test) " + strings.Repeat("x", 1<<20)
		r.Replay = "muster simulate 'a`b|<c>.json'"
	}
	out := t.TempDir()
	results, err := ReadResults(writeFolders(t, out, asExpected(7), crashed))
	require.NoError(t, err)
	const runs = 5000
	for len(results) < runs {
		results = append(results, results[0])
	}
	var text strings.Builder
	require.NoError(t, WriteMarkdown(&text, results, out, ""))
	require.LessOrEqual(t, 2*text.Len(), 1<<20, "a comparison shares the summary")
	first := regexp.MustCompile(`\| [❌✅] .*`).FindString(text.String())
	require.Contains(t, first, `panic in (\*Raft): !\[\](http\://a.test) xxx`)
	require.Contains(t, first, "| `` muster simulate 'a`b\\|<c>.json' `` |")
	shown := strings.Count(text.String(), "| ✅ |") + 1
	require.Contains(t, text.String(), fmt.Sprintf("|\n\n**%d more lines are left out**", runs-shown))
}

func TestBoundedClosesItsSection(t *testing.T) {
	long := "<details>\n" + strings.Repeat("| a |\n", summaryLimit) + "</details>\n"
	require.Contains(t, bounded(long, ""), "| a |\n\n</details>\n\n**")
}
