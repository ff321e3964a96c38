package reports

import (
	"fmt"
	"regexp"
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
		require.Contains(t, lines, "### calm")
		require.Regexp(t, `(?m)^- not injected: .* \(this stage cannot cut one way\)$`, text.String())
		lines = lines[3:]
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
		other := results[1]
		other.Run.Scenario = fmt.Sprint("other-", len(results))
		results = append(results, other)
	}
	var text strings.Builder
	require.NoError(t, WriteMarkdown(&text, results, out, ""))
	require.LessOrEqual(t, 2*text.Len(), 1<<20, "a comparison shares the summary")
	first := regexp.MustCompile(`\| [❌✅] .*`).FindString(text.String())
	require.Contains(t, first, `panic in (\*Raft): !\[\](http\://a.test) xxx`)
	require.Contains(t, first, "| `` muster simulate 'a`b\\|<c>.json' `` |")
	shown := strings.Count(text.String(), "| ❌ |")
	require.Contains(t, text.String(), fmt.Sprintf("|\n\n**Left out: %d more rows.**", runs-1-shown))
}

func TestTheSummaryOfACatalogCountsWhatItLeavesOut(t *testing.T) {
	out := t.TempDir()
	written, err := ReadResults(writeFolders(t, out, asExpected(7), newFixture(12)))
	require.NoError(t, err)
	for failing, leftOut := range map[int]string{0: "", 1: "", 50: "**Left out: 30 more rows.**"} {
		var results []Result
		for i := range 90 {
			r := written[0]
			if i >= 90-failing {
				r = written[1]
			}
			r.Run.Scenario = fmt.Sprintf("scenario-%02d", i)
			r.Omitted = []run.Omission{{Kind: run.NotApplied, What: "a field", Why: fmt.Sprint("reason ", i)}}
			results = append(results, r)
		}
		var text strings.Builder
		require.NoError(t, WriteMarkdown(&text, results, out, ""))
		lines := strings.Split(text.String(), "\n")
		require.Equal(t, failing > 0, strings.HasPrefix(lines[4], "| ❌ | "), "failures come first")
		require.Contains(t, text.String(), leftOut)
		require.Regexp(t, `\*\*Left out: \d+ more notes\.\*\*`, text.String())
		require.Contains(t, text.String(), fmt.Sprintf(", scenario-%02d. ", 89-failing), "the last that has passed")
	}
}

func TestBoundedClosesItsSection(t *testing.T) {
	long := "<details>\n" + strings.Repeat("| a |\n", summaryLimit) + "</details>\n"
	require.Contains(t, bounded(long, ""), "| a |\n\n</details>\n\n**")
}

func TestTheSummaryNamesAnExpectedViolation(t *testing.T) {
	lossy := Result{Folder: "out/lossy", Judged: true, Run: run.Run{Scenario: "lossy"}, Verdicts: []verdict.Verdict{
		{Property: verdict.Durable, Outcome: verdict.Violated, Expected: verdict.Violated},
		{Property: verdict.Scoped, Outcome: verdict.Holds, Expected: verdict.Holds},
	}}
	results := []Result{lossy}
	for len(results) <= maxDescribedRuns+1 {
		var text strings.Builder
		require.NoError(t, WriteMarkdown(&text, results, "out", "https://ci/a (b)|c"))
		require.Regexp(t, "✅.*lossy.*Violated, as expected: durable", text.String())
		if len(results) == 1 {
			require.Contains(t, text.String(), "[lossy, seed 0](https://ci/a%20%28b%29%7Cc/lossy/report.html)")
		}
		other := lossy
		other.Run.Scenario = fmt.Sprint("calm", len(results))
		other.Verdicts = lossy.Verdicts[1:]
		results = append(results, other)
	}
}

func TestRunsThatRepeatEachOtherShareARow(t *testing.T) {
	results := runsWith("", 1, 2, 3, 70, 80, 4, 5, 6)
	var text strings.Builder
	require.NoError(t, WriteMarkdown(&text, results, "out", ""))
	require.Equal(t, []string{"| ❌ | lost, seeds 4, 5<", "| ✅ | lost, seeds 1-3, 6-8<"},
		regexp.MustCompile(`(?m)^\| [❌✅] [^<]*<`).FindAllString(text.String(), -1))
}
