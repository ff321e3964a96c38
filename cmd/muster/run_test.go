package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/command/run"
	"muster/internal/engine/exit"
)

// ring returns a command line that boots machines which greet each other in turn.
func ring(flags ...string) []string {
	return append(append([]string{"run", "./testdata/ring", "--machines", "3"}, flags...),
		"--", "-number", "{n}", "-listen", "{ip}:7", "-next", "{ip:2}:7")
}

func TestRunPrintsWhatMachinesPrint(t *testing.T) {
	code, out, stderr := invoke(t, ring("--for", "2500ms", "--seed", "7", "--env", "MOOD=good-{n}")...)
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, out, "   0.000000s  n3  machine 3 with MOOD good-3\n")
	require.Contains(t, out, "n2  greetings from 1\n")
	require.Contains(t, out, "n2  greetings from 3\n")
	require.NotContains(t, out, "n1  greetings")
	require.Regexp(t, `(?m)^trace [0-9a-f]{16}, \d+ records, seed 7\n\z`, out)
	require.Contains(t, stderr, "2.5s simulated in")

	_, again, _ := invoke(t, ring("--for", "2500ms", "--seed", "7", "--env", "MOOD=good-{n}")...)
	require.Equal(t, out, again, "the same seed gives the same run")
	_, other, _ := invoke(t, ring("--for", "2500ms", "--seed", "8", "--env", "MOOD=good-{n}")...)
	require.NotEqual(t, out, other)
}

func TestRunInjectsFaults(t *testing.T) {
	code, out, stderr := invoke(t, ring("--for", "12s", "--with", "./testdata/ring -number {n} -next n1:7",
		"--at", "8500ms=heal", "--at", "1500ms=kill:2", "--at", "4500ms=restart:n2", "--at", "6500ms=isolate:2")...)
	require.Equal(t, exit.OK, code, "a killed program has not failed: %s", stderr)
	require.Contains(t, out, "n1    greetings from 4\n", "the machine of --with has the next number")
	order := []string{
		"— kill:2", "connection refused", "— restart:n2", "machine 2 with MOOD", "— isolate:2", "i/o timeout",
		"— heal", "greetings from 1",
	}
	rest := out
	for _, want := range order {
		_, after, found := strings.Cut(rest, want)
		require.True(t, found, "%q is missing or out of order in:\n%s", want, out)
		rest = after
	}
}

func TestRunWarnsOfFaultsAfterItsEnd(t *testing.T) {
	code, out, stderr := invoke(t, ring("--for", "1s", "--at", "1s=kill:1", "--at", "40s=kill:2")...)
	require.Equal(t, exit.OK, code, stderr)
	require.Contains(t, out, "— kill:1")
	require.NotContains(t, stderr, "kill:1")
	require.Contains(t, stderr, "warning: --at 40s=kill:2 comes after the end of the run (--for 1s)")
}

func TestRunHelpListsEveryFault(t *testing.T) {
	_, help, _ := invoke(t, "run", "--help")
	for _, kind := range run.FaultKinds() {
		require.Regexp(t, `(?m)^  (\S+, )?`+kind+`[: ]`, help)
	}
}

func TestRunNamesWhatFails(t *testing.T) {
	code, out, stderr := invoke(t, "run", "./testdata/ring", "--for", "1h", "--", "-next", "n1:7", "-fail", "1500ms")
	require.Equal(t, exit.Unexpected, code)
	require.Contains(t, out, "1.500000s  n1  I have had enough\n   1.500000s  n1  — ended with exit code 3\n")
	require.Contains(t, stderr, "failed: n1 (ended with exit code 3)")
	require.Contains(t, stderr, "1.5s simulated", "the run ends when all programs have exited")
}

func TestWrongRuns(t *testing.T) {
	folder := t.TempDir()
	for _, c := range []struct {
		arguments []string
		want      string
	}{
		{[]string{"run", ".", "--machines", "0"}, `"-n, --machines" flag: must be at least 1`},
		{[]string{"run", ".", "--for", "0"}, "--for must be positive, such as 30s; got 0s"},
		{[]string{"run", ".", "--trace-last", "1s"}, "--trace-last needs --trace FILE"},
		{[]string{"run", ".", "--trace-last", "-1s"}, "--trace-last must be positive"},
		{[]string{"run", ".", "--env", "X"}, `--env must have the form NAME=VALUE; got "X"`},
		{[]string{"run", "./testdata/ring", "--memory", "1K"}, "its memory limit of 64 KiB is below the"},
		{[]string{"run", ".", "--memory", "2T"}, `with K, M or G, such as 256M; got "2T"`},
		{[]string{"run", ".", "--", "{ip:2}"}, `must be a machine number from 1 to 1; got "{ip:2}"`},
		{[]string{"run", ".", "--at", "kill:1"}, `--at "kill:1": must have the form TIME=FAULT`},
		{[]string{"run", ".", "--at", "soon=kill:1"}, `such as 5s or 1m30s; got "soon"`},
		{[]string{"run", ".", "--at", "1s=explode:1"},
			`unknown fault "explode"; choose one of isolate, partition, bridge`},
		{[]string{"run", ".", "--at", "1s=slow-disk:1"}, `fault "slow-disk" needs settings`},
		{[]string{"run", ".", "--at", "1s=kill:4"}, `unknown machine "4"; give a number from 1 to 1, or one of n1`},
		{[]string{"run", ".", "--at", "1s=cut:1"}, "cut needs two sides separated by a slash, such as cut:1/2,3"},
		{[]string{"run", ".", "--at", "1s=heal:1"}, "heal applies to the whole network and takes no machines"},
		{[]string{"run", ".", "--at", "1s=delay:1:store.go:88"}, "such as delay:2:12ms:store.go:88"},
		{[]string{"run", ".", "--at", "1s=delay:1:1ms:store.go:x"}, `invalid site "store.go:x"`},
		{[]string{"run", ".", "--at", "1s=preempt:1:a.go,"}, `invalid site ""`},
		{[]string{"run", ".", "--blocked", "no"}, `--blocked must be one of report, fail, ignore; got "no"`},
		{[]string{"trace", folder, "--delays"}, "--delays needs a run folder"},
		{[]string{"run", ".", "--with", ""}, "--with is empty; give a package"},
		{[]string{"simulate", "calm", "--trace", "some"},
			`--trace: trace level "some": must be none, faults, normal or full`},
		{[]string{"trace", folder}, "has no trace; it must be the folder of a simulated run"},
		{[]string{"trace", folder, "--from", "2s", "--to", "1s"}, "--to 1s must not be before --from 2s"},
		{[]string{"trace", folder, "--kind", "packets"},
			`--kind: unknown kind "packets"; choose machine, fault, console`},
		{[]string{"diff", folder + "/none", folder + "/none"}, "no run folder or trace file at "},
	} {
		code, _, stderr := invoke(t, c.arguments...)
		require.Equal(t, exit.Failed, code, c.arguments)
		require.Contains(t, stderr, c.want)
	}
}
