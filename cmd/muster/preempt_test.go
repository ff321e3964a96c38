package main

import (
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner/runnertest"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/scenarios"
)

// racy returns a command line that runs a program with a bug.
func racy(bug string, flags ...string) []string {
	return append(append([]string{"run", "./testdata/racy", "--for", "5s"}, flags...), "--", "--bug", bug)
}

// lineOf returns the site of a statement in that program.
func lineOf(t *testing.T, statement string) string {
	source, err := os.ReadFile("testdata/racy/main.go")
	require.NoError(t, err)
	before, _, found := strings.Cut(string(source), statement)
	require.True(t, found)
	return "main.go:" + strconv.Itoa(1+strings.Count(before, "\n"))
}

// Each machine draws its own delays, so twenty machines are twenty attempts.
func TestRunPreemptLosesAnUpdate(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	code, out, stderr := invoke(t, racy("lose", "-n", "20")...)
	require.Equal(t, exit.OK, code, stderr)
	require.Equal(t, 20, strings.Count(out, "total 200\n"))

	code, out, stderr = invoke(t, racy("lose", "-n", "20", "--preempt", "--delays", "--for", "1m")...)
	require.Equal(t, exit.OK, code, stderr)
	require.Equal(t, 20, strings.Count(out, "total "))
	require.Less(t, strings.Count(out, "total 200\n"), 20)
	require.Contains(t, stderr,
		"goroutines were delayed "+strconv.Itoa(strings.Count(out, "— a goroutine was delayed"))+" times")
}

func TestRunDelaysOneGoroutine(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	site := lineOf(t, "func set")
	code, out, stderr := invoke(t,
		racy("lose", "--at", "10ms=delay:1:12ms:"+site, "--at", "1s=delay:1:12ms:other.go:1")...)
	require.Equal(t, exit.Failed, code, stderr)
	require.Contains(t, out, "total 197\n", "it overwrites the updates of the three others")
	require.Contains(t, stderr, "n1: a goroutine was delayed 12 ms before `Mutex.Lock()` at "+site)
	require.Contains(t, stderr, "at 1s had no effect: no goroutine reached other.go:1")
}

func TestRunReportsBlockedGoroutines(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	code, _, stderr := invoke(t, racy("leak")...)
	require.Equal(t, exit.Unexpected, code, stderr)

	code, _, stderr = invoke(t, racy("leak", "-n", "2", "--blocked", "report")...)
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, stderr, "n1, n2: 4 goroutines are leaked (chan receive) in main.leak at ")

	code, _, stderr = invoke(t, racy("deadlock")...)
	require.Equal(t, exit.OK, code, stderr)

	site := lineOf(t, "inner.Lock()")
	code, _, stderr = invoke(t, racy("deadlock", "--at", "1s=delay:1:5ms:"+site)...)
	require.Equal(t, exit.Unexpected, code, stderr)
	require.Regexp(t,
		`failed: n1: \d goroutines? \w+ deadlocked \(sync.Mutex.Lock\) in main.cross at \S+/`+site, stderr)
	require.Regexp(t, `\n    main.cross\(...\)\n    \t\S+/`+site, stderr)
}

func TestADeadlockViolatesUnblocked(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	site := lineOf(t, "inner.Lock()")
	s := runnertest.Brief()
	s.Cluster.Arguments, s.Lasts = []string{"--bug", "deadlock"}, 3*time.Second
	s.Load.OperationsPerSecond, s.Expect = 1, scenarios.Expect{verdict.Unblocked: verdict.Holds}
	all, once := s, s
	all.Name, once.Name = "all", "once"
	preempt := scenarios.Preempt(scenarios.Others)
	preempt.Share = 1
	all.Plan = scenarios.Plan{
		scenarios.At(time.Second, preempt), scenarios.At(2*time.Second, scenarios.PreemptOff(scenarios.Victims)),
	}
	once.Plan = scenarios.Plan{
		scenarios.At(time.Second, scenarios.DelayAt(scenarios.Node(2), site, 5*time.Millisecond)),
	}
	parent := t.TempDir()
	code, out, stderr := invoke(t, "simulate", scenarioFile(t, all, once), "--node", "./testdata/racy", "--out", parent)
	require.Equal(t, exit.Unexpected, code, out+stderr)
	require.Contains(t, out, "n2: 2 goroutines are deadlocked (sync.Mutex.Lock) in main.cross")

	folders, err := run.Find(parent)
	require.NoError(t, err)
	signatures := map[signature.Signature]int{}
	for _, folder := range folders {
		verdicts, err := checker.ReadVerdicts(folder)
		require.NoError(t, err)
		require.Equal(t, verdict.Violated, verdicts[0].Outcome)
		signatures[signature.Of(verdicts[0])]++
	}
	require.Len(t, folders, 2)
	require.Len(t, signatures, 1)

	sentence := "n2: a goroutine was delayed 5 ms before `Mutex.Lock()` at " + site
	page, err := os.ReadFile(folders[1].Path(run.ReportFile))
	require.NoError(t, err)
	for _, part := range []string{sentence, `<pre class="stack">`, "Delays: 1. Sites: 1."} {
		require.True(t, strings.Contains(string(page), part), "the report lacks %q", part)
	}
	_, out, _ = invoke(t, "trace", string(folders[1]), "--delays")
	require.Contains(t, out, sentence)
	_, _, stderr = invoke(t, "trace", string(folders[1]), "--delays", "--machine", "n1")
	require.Contains(t, stderr, "none of the 1 delays matches")
}
