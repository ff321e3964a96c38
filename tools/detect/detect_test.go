package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/reports"
	"muster/scenarios"
)

func TestASearchFindsADefectOnlyIfTheControlLacksIt(t *testing.T) {
	slow.Test(t, "it builds muster, and searches twice")
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	d := detector{muster: filepath.Join(t.TempDir(), "muster"), out: t.TempDir(), limit: 10 * time.Minute, jobs: 1}
	require.NoError(t, scenarios.BuildProgram(t.Context(), root, "./cmd/muster", d.muster))
	c := node{root, root}.withDefect("distro/skipSync")
	r, err := d.search(t.Context(), c, 1)
	require.NoError(t, err)
	require.NotEmpty(t, r.Failure)

	c.defect = false // so the case keeps the defect
	saved, err := filepath.Glob(filepath.Join(d.folder(c), "explore*", "run*.json"))
	require.NoError(t, err)
	require.NoError(t, os.RemoveAll(filepath.Join(d.folder(c), fmt.Sprint("control-run", r.Runs))))
	controls, err := d.runControls(t.Context(), c, saved[0])
	require.NoError(t, err)
	require.True(t, slices.ContainsFunc(controls, fails))
}

func TestTheCatalogIsStoppedAtItsFirstFailure(t *testing.T) {
	slow.Test(t, "it builds muster, and begins the catalog")
	root, err := scenarios.ModuleRoot(".")
	require.NoError(t, err)
	d := &detector{muster: filepath.Join(t.TempDir(), "muster"), out: t.TempDir(), limit: time.Hour, jobs: 1, seed: 1}
	require.NoError(t, scenarios.BuildProgram(t.Context(), root, "./cmd/muster", d.muster))
	bug := node{root, root}.withDefect("distro/skipSync")
	failure, err := d.firstFailure(t.Context(), bug)
	require.NoError(t, err)
	require.NotEmpty(t, failure.properties)
	folders, err := run.Find(filepath.Join(d.folder(bug), "with"))
	require.NoError(t, err)
	require.Less(t, len(folders), len(scenarios.Catalog())/2)

	d.limit = time.Nanosecond
	bug.changed = bug.control
	failure, err = d.firstFailure(t.Context(), bug)
	require.NoError(t, err)
	require.Empty(t, failure.scenario)
}

func TestTheRuleForControls(t *testing.T) {
	judged := func(durable, converged verdict.Outcome) reports.Result {
		return reports.Result{Run: run.Run{Lasted: 1}, Judged: true, Verdicts: []verdict.Verdict{
			{Property: verdict.Durable, Outcome: durable, Expected: verdict.Holds},
			{Property: verdict.Converged, Outcome: converged, Expected: verdict.Holds},
		}}
	}
	const holds, violated, undecided = verdict.Holds, verdict.Violated, verdict.Undecided
	failed, passed, open := judged(violated, holds), judged(holds, holds), judged(undecided, holds)
	known, exited := judged(holds, violated), judged(undecided, undecided)
	known.Verdicts[1].Known = true
	exited.Run.Interrupted, exited.Run.End = "the clients exited", run.End{Kind: run.Exited}
	for name, c := range map[string]struct {
		failed   reports.Result
		controls []reports.Result
		want     bool
	}{
		"all pass":                      {failed, []reports.Result{passed, passed, passed}, true},
		"the last seed fails":           {failed, []reports.Result{passed, passed, failed}, false},
		"another property fails":        {failed, []reports.Result{passed, judged(holds, violated), passed}, false},
		"a program exits":               {failed, []reports.Result{passed, exited, passed}, false},
		"a known failure":               {failed, []reports.Result{passed, known, passed}, true},
		"one seed decides":              {failed, []reports.Result{open, open, passed}, true},
		"no seed decides":               {failed, []reports.Result{open, open, open}, false},
		"another property is undecided": {failed, []reports.Result{judged(holds, undecided), open, open}, true},
		"only the changed clients exit": {exited, []reports.Result{open, open, open}, true},
		"no runs":                       {failed, nil, false},
	} {
		require.Equal(t, c.want, confirms(c.controls, c.failed), name)
	}
}

func TestTheControlOfAnEditNamesNoStack(t *testing.T) {
	s := scenarios.Scenario{Plan: make(scenarios.Plan, 1)}
	s.Plan[0].Fault.Call = "sync in storage.syncFolder@3fa2c1d0"
	require.Equal(t, "sync in storage.syncFolder", withoutChange(s, change{}).Plan[0].Fault.Call)
	require.Equal(t, s.Plan, withoutChange(s, change{defect: true}).Plan)
}

func TestOnlyChoosesChangesAndKeepsTheirSeeds(t *testing.T) {
	d := detector{out: t.TempDir()}
	all := []change{{name: "etcd/a"}, {name: "etcd/b", unnoticeable: true}, {name: "nats/c"}}
	for only, want := range map[string][]int{
		"": {0, 1, 2}, "nats": {2}, "/a$ nats": {0, 2}, "noticeable": {0, 2},
	} {
		chosen, err := d.choose(all, only)
		require.NoError(t, err)
		var got []int
		for _, c := range chosen {
			got = append(got, c.index)
		}
		require.Equal(t, want, got, only)
	}
	_, err := d.choose(all, "consul")
	require.ErrorContains(t, err, "none of the 3 changes")
}

// scripted returns a detector that runs a shell script instead of muster.
func scripted(t *testing.T, limit time.Duration, script string) *detector {
	d := &detector{muster: filepath.Join(t.TempDir(), "muster"), out: t.TempDir(), limit: limit, jobs: 1}
	require.NoError(t, os.WriteFile(d.muster, []byte("#!/bin/sh\n"+script+"\n"), 0o777))
	return d
}

// work is a shell command that takes some CPU time, and no longer than that.
const work = `i=0; while [ $i -lt 5000 ]; do i=$((i+1)); done`

func TestTheBudgetOfASearchIsCPUTime(t *testing.T) {
	search := func(limit time.Duration, script string) (result, error) {
		return scripted(t, limit, script).untilConfirmed(t.Context(), change{name: "a"}, 1)
	}
	once, err := search(time.Nanosecond, work)
	require.NoError(t, err)

	resumed, err := search(3*once.CPU, work)
	require.NoError(t, err)
	require.GreaterOrEqual(t, resumed.CPU, 3*once.CPU)

	_, err = search(time.Hour, "true")
	require.ErrorContains(t, err, "makes no progress")

	// The seventh argument is the value of --out. Counting this failure would be an error, because it has no run.
	late, err := search(time.Millisecond, work+`; sleep 0.05; mkdir "$7/explore" && touch "$7/explore/run1.json"`)
	require.NoError(t, err)
	require.Empty(t, late.Failure)
}

func TestAKilledSearchIsAnError(t *testing.T) {
	_, err := scripted(t, time.Minute, "kill -9 $$").search(t.Context(), node{".", "."}.change("a", nil), 1)
	require.ErrorContains(t, err, "muster explore ended with signal: killed")
}

func TestEditsOfAServerUseThePositionsOfTheRelease(t *testing.T) {
	folder := t.TempDir()
	source, bug := filepath.Join(folder, "a.go"), filepath.Join(folder, "bug.json")
	require.NoError(t, os.WriteFile(source, []byte("one\ntwo\n"), 0o666))
	require.NoError(t, os.WriteFile(bug, []byte(`{"edits": [{"file": "a.go", "line": 1, "column": 1, "insert": "0\n"},
		{"file": "a.go", "line": 2, "column": 2, "delete": 2, "insert": "en"}]}`), 0o666))
	read, err := readBug(bug)
	require.NoError(t, err)
	require.NoError(t, read.plant(folder))
	edited, err := os.ReadFile(source)
	require.NoError(t, err)
	require.Equal(t, "0\none\nten\n", string(edited))
	require.ErrorContains(t, serverEdit{Line: 9, Column: 1}.apply(source), "is not within the file")
}
