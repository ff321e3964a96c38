package reports

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model/difference"
)

func TestEveryFormatHasTheOutcomeAndKeepsTextAsText(t *testing.T) {
	const markup = "<img src=x>"
	for _, c := range []struct {
		pairs        uint64
		election     float64
		junit, shows string
	}{
		{10, 9800, `<failure message="Elections take 9.8 s (base: 2.1 s)"`, "muster replay"},
		{4, 9800, `<error message="undecided, too few runs to confirm 1 large change"`, "muster decide"},
		{0, 0, `<error message="undecided, nothing was compared"`, "muster decide"},
		{4, 2100, `failures="0" errors="0"`, "elections longer by 2.1 s"},
	} {
		var test regression.Sequential
		for seed := range c.pairs {
			sample := func(ms float64) regression.Sample {
				return regression.Sample{Seed: seed, Replay: "muster replay",
					Figures: []measure.Figure{{Name: "election_ms", Value: ms, Unit: "ms", LowerIsBetter: true}}}
			}
			test.Add(markup, sample(2100), sample(c.election))
		}
		changes, folder := Comparison{Report: test.Report()}, t.TempDir()
		changes.Base, changes.Decide, changes.Unreached = markup, "muster decide", []string{"node.go:7-9"}
		require.NoError(t, changes.WriteFiles(folder))
		files := map[string]string{}
		for _, format := range []string{"html", "md", "xml"} {
			content, err := os.ReadFile(filepath.Join(folder, "comparison."+format))
			require.NoError(t, err)
			files[format] = string(content)
			require.NotContains(t, files[format], markup)
			require.Contains(t, files[format], c.shows)
		}
		require.NoError(t, checkJUnit(files["xml"]))
		require.Contains(t, files["xml"], c.junit)
		var text strings.Builder
		require.NoError(t, changes.WriteText(&text))
		for _, written := range []string{text.String(), files["md"], files["html"]} {
			for _, want := range []string{string(changes.Outcome), c.shows, "node.go:7-9"} {
				require.Contains(t, written, want)
			}
		}
	}
}

func TestTheSummaryOfAPullRequestFitsOneScreen(t *testing.T) {
	const markup = "<img src=x>\n# `heading"
	changes := Comparison{Report: regression.Report{Outcome: regression.Worse, Size: regression.Size{Cases: 40}}}
	changes.Repeat = "muster explore"
	for i := range 20 {
		changes.Regressions = append(changes.Regressions, regression.Finding{
			Lines: []difference.Lines{{File: "raft.go", First: 3, Declaration: "vote"}},
			Case:  fmt.Sprint("case", i), Replay: fmt.Sprint("muster replay ", i), Series: []regression.Series{{
				Name: "election_ms", Unit: "ms", Base: []float64{2000, 2000, 2200}, Changed: []float64{9000, 10000},
			}},
		})
		changes.Exact.Differences = append(changes.Exact.Differences, regression.Difference{
			Runs: 2, Repeat: "muster simulate", Difference: difference.Difference{
				Kind: fmt.Sprint("kind ", i), Requests: []string{markup}, Base: markup, Changed: "nothing",
				Lines: []difference.Lines{{File: "node.go", First: 7, Last: 9, Declaration: "start"}},
			},
		})
		changes.Unreached = append(changes.Unreached, fmt.Sprint("log.go:", i))
		changes.Notes = append(changes.Notes, "A note.")
	}
	changes.Caveats = []string{"some runs cannot be read"}
	changes.Exact.Forbidden, changes.Warnings = true, []string{"Both builds read lib."}
	folder := t.TempDir()
	require.NoError(t, changes.WriteFiles(folder))
	read := func(format string) string {
		content, err := os.ReadFile(filepath.Join(folder, "comparison."+format))
		require.NoError(t, err)
		return string(content)
	}
	screen, rest, _ := strings.Cut(read("md"), "<details>")
	require.LessOrEqual(t, strings.Count(screen, "\n"), 32)
	require.Equal(t, 1, strings.Count(screen, "  muster "), "one command")
	for _, want := range []string{
		"## muster: worse, 20 regressions\n", "Some runs cannot be read.",
		"### Regression 1: Elections take 9.5 s", "    line     raft.go:3 in vote",
		"log.go:4", "muster replay 0", "Both builds read lib.",
	} {
		require.Contains(t, screen, want)
	}
	require.NotContains(t, screen, "Kind 0", "a mere difference does not compete with a regression")
	for _, want := range []string{
		"muster replay 19", "Difference: Kind 0", "line     node.go:7-9 in start", "Kind 19", "log.go:19", "A note.",
	} {
		require.Contains(t, rest, want)
	}
	for line := range strings.Lines(read("md")) {
		require.True(t, !strings.Contains(line, "<img") || strings.HasPrefix(line, "    "), "outside code: %s", line)
		require.False(t, strings.HasPrefix(line, "# "), line)
	}
	require.NotContains(t, read("html"), "<img")
	require.Contains(t, read("html"), "node.go:7-9 in start")
	require.NoError(t, checkJUnit(read("xml")))
	require.Contains(t, read("xml"), `<failure message="Kind 0" type="different"`)
	require.Contains(t, read("xml"), `<property name="line" value="raft.go:3 in vote"`)
}

func TestAFailureOfSeveralRunsHasOneScreen(t *testing.T) {
	r := Result{Folder: "out/run", Judged: true, Verdicts: []verdict.Verdict{{
		Property: verdict.Durable, Outcome: verdict.Violated, Expected: verdict.Holds, Reason: "a write was lost",
		Evidence: []verdict.Evidence{{T: time.Second, Text: "n2 lacked the instance"}},
	}}}
	var text strings.Builder
	require.NoError(t, Table(&text, []Result{r, r, r}, false))
	require.Equal(t, 1, strings.Count(text.String(), "n2 lacked the instance"), text.String())

	var suite junitSuite
	suite.add(r, r.Verdicts[0], "", r.Seed())
	require.Equal(t, "violated, expected holds: a write was lost", suite.Cases[0].Failure.Message)
	require.Contains(t, suite.Cases[0].Failure.Text, "n2 lacked the instance")
}

func TestAComparisonCountsItsCasesOnce(t *testing.T) {
	for _, outcome := range []regression.Outcome{regression.NoWorse, regression.Undecided, regression.Worse} {
		c := Comparison{Report: regression.Report{
			Outcome: outcome, Size: regression.Size{Cases: 9, BaseRuns: 8, ChangedRuns: 9},
			Exact: regression.Exact{Identical: 8, Requests: 100},
		}}
		require.Equal(t, []string{"9 cases"}, regexp.MustCompile(`\d+\scases?`).FindAllString(c.shown().text(), -1))
	}
}

func TestUndecidedAlwaysHasAReason(t *testing.T) {
	changes := Comparison{Report: regression.Report{Outcome: regression.Undecided, Size: regression.Size{Cases: 1}}}
	require.Equal(t, "undecided, the builds have no measure in common", changes.shown().Headline)
}

func TestAChangeThatNeverRanIsNotTheSame(t *testing.T) {
	c := Comparison{Report: regression.Report{
		Outcome: regression.Undecided, Size: regression.Size{Cases: 8}, Exact: regression.Exact{Identical: 8, Lines: 3},
	}}
	var text strings.Builder
	require.NoError(t, c.WriteText(&text))
	require.Regexp(t, "^Result: no changed line ran", text.String())
	require.NotContains(t, text.String(), "the same")
	require.Equal(t, "not tested", c.result())
	c.Exact.Reached = 1
	c.Outcome = regression.NoWorse
	require.Equal(t, "the same", c.result())
}

func TestAChangeThatCannotBeMeasuredIsNotTheSame(t *testing.T) {
	const unknown = "no changed line is known to have run, so these runs may say nothing about the change"
	for name, c := range map[string]struct {
		exact            regression.Exact
		headline, result string
	}{
		"a deletion":      {regression.Exact{Unmeasured: 3}, unknown, "no worse"},
		"without sources": {regression.Exact{Unlocated: true}, unknown, "no worse"},
		"with an effect":  {regression.Exact{Unmeasured: 3, Unequal: 1}, "no worse", "no worse"},
		"only comments":   {regression.Exact{}, "the same: no client saw a difference", "the same"},
	} {
		c.exact.Identical = 8
		changes := Comparison{Report: regression.Report{Outcome: regression.NoWorse, Size: regression.Size{Cases: 8}}}
		changes.Exact = c.exact
		require.Equal(t, c.headline, changes.shown().Headline, name)
		require.Equal(t, c.result, changes.result(), name)
		require.Zero(t, changes.junit().Failures+changes.junit().Errors, name)
	}
}
