package reports_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/reports"
)

// sweptFiles sums up seeds 0 to runs-1 in a shuffled order, and returns the reports. With seed N a failover takes N+1
// ms. Seeds 7, 107, 207, … lose a write, the greater the sooner.
func sweptFiles(t *testing.T, runs int, order uint64) map[string]string {
	sum := reports.Sweep{Planned: 1000}
	for _, seed := range rand.New(rand.NewPCG(order, 0)).Perm(runs) {
		v := verdict.Verdict{Property: verdict.Durable, Outcome: verdict.Holds, Expected: verdict.Holds}
		if seed%100 == 7 {
			v.Outcome = verdict.Violated
			text := fmt.Sprint("lost <write> ", seed)
			v.Evidence = []verdict.Evidence{{T: time.Hour - time.Duration(seed), Text: text}}
		}
		sum.Add(reports.Result{
			Run:    run.Run{Scenario: "calm", Protocol: "grpc", Seed: uint64(seed), Replay: fmt.Sprint("again ", seed)},
			Judged: true, Verdicts: []verdict.Verdict{v},
			Figures: measure.Figures{Values: []measure.Figure{{Name: "failover_ms", Value: float64(seed + 1)}}},
		}.Digest())
	}
	out := t.TempDir()
	require.NoError(t, sum.Write(out, "", func(r run.Run) run.Folder {
		return run.Folder(filepath.Join(out, fmt.Sprint("calm-seed", r.Seed)))
	}))
	files := map[string]string{}
	for _, name := range []string{"index.html", "junit.xml", "summary.md"} {
		text, err := os.ReadFile(filepath.Join(out, name))
		require.NoError(t, err)
		files[name] = string(text)
	}
	return files
}

func TestASweepShowsAllSeeds(t *testing.T) {
	whole, part := sweptFiles(t, 1000, 1), sweptFiles(t, 3, 1)
	require.Equal(t, whole, sweptFiles(t, 1000, 2), "the order of the runs changes nothing")
	for _, c := range []struct{ text, want string }{
		{whole["index.html"], "10 of 1000 runs not as expected"},
		{whole["index.html"], `<a href="calm-seed707/report.html">`},
		{whole["junit.xml"], `name="failover_ms.p99" value="990"`},
		{whole["junit.xml"], `tests="2" failures="1" errors="0" skipped="0"`},
		{whole["junit.xml"], "10 of 1000 runs: expected holds; holds in 990, violated in 10, undecided in 0"},
		{whole["summary.md"], "| 10 | " + verdict.Durable.Described() + " violated: lost &lt;write> 907 | " +
			"`again 907` |"},
		{part["index.html"], "Stopped after 3 of 1000 runs."},
		{part["junit.xml"], `name="failover_ms.p50" value="2"`},
		{part["junit.xml"], `name="sweep" tests="1" failures="0" errors="1" skipped="0"`},
	} {
		require.Contains(t, c.text, c.want)
	}
	require.NotContains(t, part["index.html"], `http-equiv="refresh"`)
}

func TestASweepGroupsFailuresByCause(t *testing.T) {
	var sum reports.Sweep
	add := func(stored []byte) {
		var d reports.Digest
		require.NoError(t, json.Unmarshal(stored, &d))
		sum.Add(d)
	}
	for _, r := range []reports.Result{
		failedBy(1, verdict.CauseMissing, "a", "lost"), failedBy(2, verdict.CauseMissing, "a", "reworded"),
		failedBy(3, verdict.CauseMissing, "b", "lost"),
	} {
		stored, err := json.Marshal(r.Digest())
		require.NoError(t, err)
		add(stored)
	}
	add([]byte(`{"scenario": "calm", "seed": 4, "judged": true, "verdicts": [
		{"property": "no-loss", "outcome": "violated", "expected": "holds", "wording": "from an older build"}]}`))
	runs := map[string]int{}
	for _, f := range sum.Failures() {
		runs[f.Kind] = f.Runs
	}
	require.Equal(t, map[string]int{"missing: a": 2, "missing: b": 1, "from an older build": 1}, runs)
}
