package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/reports"
)

// judgesNoRun lists the commands whose exit code does not stand for scenarios or tests.
var judgesNoRun = strings.Fields(
	"build completion conformance explain help prune replay report run scenarios serve shrink trace up worker")

// The exit code is 0 only if what was asked for was tested, and held. JUnit, the summary and the index say the same.
func TestOneRuleDecidesEveryExitCode(t *testing.T) {
	slow.Test(t, "it builds a registry")
	t.Parallel()
	work := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(work, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		return path
	}
	folder, err := filepath.Abs("testdata/phonebook")
	require.NoError(t, err)
	described, err := os.ReadFile(filepath.Join(folder, "system.yaml"))
	require.NoError(t, err)
	system := strings.NewReplacer("./", folder+"/", "peers.tmpl", folder+"/peers.tmpl").Replace(string(described))
	const kill = "plan: [{at: 5s, for: 5s, fault: {kind: kill, on: [n1]}}]\n"
	names := strings.NewReplacer(
		"WORK", work,
		"BOOK", "--system "+write("book.yaml", system+"environment: {CLOSES: now}"),
		"BASE", "--against "+write("base.yaml", system+"environment: {CLOSES: before}"),
		"TARGET", "--target 127.0.0.1:1,127.0.0.2:1,127.0.0.3:1",
		"STRICT", write("strict.yaml", kill+"objectives: {failed_calls: 0}"),
		"IDLE", write("idle.yaml", "plan: [{at: 5s, for: 5s, fault: {kind: failing-resolver, on: [all]}}]"),
	)
	covered := map[string]bool{}
	// The phonebook has no disk, so full-disk cannot run. It keeps no connection to reset, which only a run of nameless
	// shows.
	for _, c := range []struct {
		out, command string
		code         int
		says         string
	}{
		{"held", "simulate calm BOOK", exit.OK, "passed"},
		{"violated", "simulate STRICT full-disk BOOK", exit.Unexpected, "FAILED"},
		{"idle", "simulate IDLE BOOK", exit.Failed, "UNDECIDED"},
		{"cannot-run", "simulate calm full-disk BOOK", exit.Failed, "full-disk: it injects disk faults"},
		{"cannot-run", "simulate calm full-disk BOOK", exit.Failed, "keeping 1 of 1 runs"},
		{"refused", "simulate full-disk BOOK", exit.Failed, "not applicable"},
		{"no-use", "simulate calm nameless BOOK", exit.Failed, "nameless: "},
		{"no-place", "simulate calm every-place BOOK", exit.Failed, "every-place"},
		{"no-member", "simulate calm disks BOOK", exit.Failed, "disks: no scenario of this group was tested"},
		{"some-members", "simulate clocks except clock-storm standing-skew BOOK", exit.OK, "passed"},
		{"swept", "sweep calm --seeds 1 BOOK", exit.OK, "every verdict as expected"},
		{"partly", "sweep calm nameless full-disk --seeds 1 BOOK", exit.Failed, "not tested: full-disk and nameless"},
		{"no-consent", "live leader-killed TARGET", exit.Failed, "leader-killed: faults need your consent"},
		{"no-consent-for-group", "live failover TARGET", exit.Failed, "NO FAULT WAS TESTED"},
		{"", "check WORK/held", exit.OK, "passed"},
		{"", "check WORK/no-use", exit.Failed, "not tested: nameless"},
		{"", "compare WORK/held WORK/held", exit.OK, ""},
		{"held", "simulate full-disk BOOK", exit.Failed, "not applicable"},
		{"", "compare WORK/held WORK/cannot-run", exit.Failed, "full-disk was not tested"},
		{"", "compare WORK/idle WORK/idle", exit.Failed, "its runs have tested nothing"},
		{"", "simulate nameless --seeds 1 BOOK BASE --out WORK/a", exit.Failed, "not applicable"},
		{"", "simulate calm nameless --seeds 1 BOOK BASE --out WORK/b", exit.Failed, "nameless was not tested"},
		{"", "simulate calm every-place --seeds 1 BOOK BASE --out WORK/b", exit.Failed, "every-place was not tested"},
		{"", "simulate calm --seeds 1 BOOK BASE --out WORK/c", exit.OK, "Result: "},
		{"", "explore --for 1ms BOOK --out WORK/d", exit.Failed, ""},
		{"", "fork WORK/idle/RUN --at 2s --seed 2 --out WORK/e", exit.Failed, "UNDECIDED"},
		{"", "registries --no-run --out WORK/f", exit.Failed, "no runs"},
		{"", "test ./testdata/idle", exit.Failed, "no test has run"},
	} {
		arguments := strings.Fields(names.Replace(c.command))
		covered[arguments[0]] = true
		t.Run(c.command, func(t *testing.T) {
			if parent, hasRun := strings.CutSuffix(arguments[1], "/RUN"); hasRun {
				arguments[1] = string(soleRun(t, parent))
			}
			out := filepath.Join(work, c.out)
			if c.out != "" {
				arguments = append(arguments, "--out", out)
			}
			said := withCode(t, c.code, arguments...)
			require.Contains(t, strings.Join(strings.Fields(said), " "), c.says)
			if c.out != "" {
				requireFilesAgree(t, out, c.code == exit.OK, arguments[0] != "sweep")
			}
		})
	}
	for _, command := range newRoot().Commands() {
		name := command.Name()
		require.True(t, covered[name] || slices.Contains(judgesNoRun, name), "add a case for %s", name)
	}
}

// requireFilesAgree checks that the JUnit file and the index in out, and perhaps its summary, show whether it passed.
func requireFilesAgree(t *testing.T, out string, hasPassed, hasSummary bool) {
	junit, err := os.ReadFile(filepath.Join(out, "junit.xml"))
	require.NoError(t, err)
	require.Equal(t, hasPassed, !regexp.MustCompile("<(failure|error) ").Match(junit), "%s", junit)
	if index, err := os.ReadFile(filepath.Join(out, reports.IndexFile)); err == nil || hasPassed {
		require.Equal(t, hasPassed, strings.Contains(string(index), `<h1 class="result good">`))
	}
	if hasSummary {
		heading, _, _ := strings.Cut(withCode(t, exit.OK, "report", "--markdown", out), "\n")
		require.Equal(t, hasPassed, strings.Contains(heading, "every verdict as expected"), heading)
	}
}

func TestThePrintedCommandRepeatsItsRun(t *testing.T) {
	slow.Test(t, "it makes many runs")
	t.Parallel()
	const load = "lasts: 8s, expect: {scoped: holds}, load: {warm_up: 1s, ephemeral_clients: 2"
	for _, c := range []struct{ file, flags string }{
		{"[{name: a, " + load + "}}, {name: b, " + load + ", subscribers: 1}}]", ""},
		{"{" + load + ", protocol: grpc}}", "--protocol http"},
		{"{command: simulate, " + load + "}}", "--protocol grpc"},
		{"{profiles: [nacos1, nacos2], " + load + "}}", "--profile nacos2"},
		{"{" + load + "}}", "--profile nacos1 --failover-probe --production"},
	} {
		file, out := filepath.Join(t.TempDir(), "mine.yaml"), t.TempDir()
		require.NoError(t, os.WriteFile(file, []byte(c.file), 0o666))
		invoke(t, append([]string{"simulate", file, "--out", out}, strings.Fields(c.flags)...)...)
		folders, err := run.Find(out)
		require.NoError(t, err, c.file)
		first, err := folders[0].ReadRun()
		require.NoError(t, err)
		out = t.TempDir()
		invoke(t, append(strings.Fields(first.Replay)[1:], "--out", out)...)
		second, err := soleRun(t, out).ReadRun()
		require.NoError(t, err)
		require.Equal(t, first.TraceHash, second.TraceHash, first.Replay)
		require.Equal(t, first.Replay, second.Replay)
	}
}
