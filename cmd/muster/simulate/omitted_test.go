package simulate

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/runnertest"
	"muster/model/run"
	"muster/reports"
	"muster/scenarios"
)

func TestEveryReportNamesWhatWasLeftOutOnce(t *testing.T) {
	out, on := t.TempDir(), runnertest.Quiet()
	on.NotRun = []run.Omission{{Kind: run.NotRun, What: "members", Why: "no such flag"}}
	jobs := runnertest.Jobs(out, 3)
	for i := range jobs[:2] {
		jobs[i].Omitted = []run.Omission{
			{Kind: run.NotChecked, What: "pushed", Why: "no promise"},
			{Kind: run.NotChecked, What: "alike", Why: "no promise"},
		}
	}
	jobs[0].Scenario.Plan = scenarios.Plan{scenarios.At(time.Second, scenarios.Crash(scenarios.Leader))}
	table, _ := report(t.Context(), on, out, jobs)
	resumed, _ := report(t.Context(), on, out, jobs)
	results, err := reports.ReadResults([]run.Folder{jobs[0].Folder, jobs[1].Folder, jobs[2].Folder})
	require.NoError(t, err)
	var markdown strings.Builder
	require.NoError(t, reports.WriteMarkdown(&markdown, results, out, ""))
	sweep, swept := reports.Sweep{}, t.TempDir()
	sweep.Skip(on.NotRun)
	for _, r := range results {
		sweep.Add(r.Digest())
	}
	require.NoError(t, sweep.Write(swept, "", func(run.Run) run.Folder { return "" }))

	page := read(t, string(jobs[1].Folder), run.ReportFile)
	const names = "alike “replicas are identical”, pushed “subscribers learn of changes”"
	ofRuns := []string{"not checked in 2 of 3 runs: " + names + " (no promise)", "not injected in 1 of 3 runs: crash ("}
	overview := append([]string{"not run: members (no such flag)"}, ofRuns...)
	junit := []string{
		`name="not checked: ` + names + `"`, `<skipped message="not checked in 2 of 3 runs: no promise"`,
		`name="not run: members"`, `name="not injected: crash"`,
	}
	for name, c := range map[string]struct {
		text  string
		lines []string
	}{
		"table":          {table, ofRuns},
		"resumed":        {resumed, ofRuns},
		"Markdown":       {markdown.String(), overview},
		"index":          {read(t, out, reports.IndexFile), overview},
		"JUnit":          {read(t, out, JUnitFile), junit},
		"run page":       {page, []string{"not checked: " + names + " (no promise)"}},
		"sweep page":     {read(t, swept, reports.IndexFile), overview},
		"sweep Markdown": {read(t, swept, "summary.md"), overview},
		"sweep JUnit":    {read(t, swept, JUnitFile), junit},
	} {
		for _, line := range c.lines {
			require.Equal(t, 1, strings.Count(c.text, line), "%s: %s", name, line)
		}
	}
}

func TestOverviewNamesRunsThatAnInterruptPrevented(t *testing.T) {
	out := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	on := runnertest.System(func() *runnertest.Stage {
		return &runnertest.Stage{Advanced: func(_ context.Context, seed uint64, _ time.Duration) {
			if seed == 2 {
				cancel()
			}
		}}
	})
	_, _ = report(ctx, on, out, runnertest.Jobs(out, 2))
	require.Contains(t, read(t, out, JUnitFile), "interrupted: calm")
	_, _ = report(t.Context(), on, out, runnertest.Jobs(out, 2))
	require.NotContains(t, read(t, out, JUnitFile), "interrupted", "the command was resumed")
}

func read(t *testing.T, folder, name string) string {
	text, err := os.ReadFile(filepath.Join(folder, name))
	require.NoError(t, err)
	return string(text)
}
