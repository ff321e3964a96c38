package main

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/findings"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/target"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/nodes/loopback"
	"muster/registries/etcd"
	"muster/reports"
	"muster/scenarios"
)

// cell is one command with one system. It either works or is refused.
type cell struct {
	// line is the command line without the system's flags. SHORT stands for a scenario of three seconds, and
	// SEED:NAME for the plain seed of a store.
	line string
	// refused is part of the reason why the combination cannot work.
	refused string
	// quick is set if the cell belongs to make test. The other cells that work are slow.
	quick bool
	// bare is set if line names the system itself.
	bare bool
	// then holds the commands that take the run folder.
	then []followUp
}

// followUp is a command on a run folder, with its exit code and part of its output.
type followUp struct {
	line string
	code int
	says string
}

// panickingNode is the system of the cells in which a server exits.
const panickingNode = "./testdata/panics"

// matrixEtcd is the version of etcd in the matrix. Other tests build the default one anyway.
var matrixEtcd = slow.Size(etcd.Registry{}.Facts().Versions[0], "3.5.7")

// Every system works with every command, or is refused with the reason. The cells of --node run a node that panics,
// which must violate running and give exit code 1 everywhere.
func TestMatrixOfSystemsAndCommands(t *testing.T) {
	t.Parallel()
	var (
		replays   = followUp{"replay", exit.OK, "the same run, bit for bit"}
		passed    = followUp{"shrink", exit.Failed, "the run violated no property"}
		simulated = []followUp{replays, {"fork --at 2.5s", exit.OK, ": passed"}, passed}
		notExact  = []followUp{
			{"replay", exit.Failed, "this needs a simulated run"},
			{"fork --at 1s", exit.Failed, "this needs a simulated run"},
			{"shrink", exit.Failed, "this needs a simulated run"},
		}
	)
	const (
		oneSweep  = "sweep SHORT --seeds 1 -j1"
		oneSearch = "explore --runs 1 -j1"
		oneTable  = "registries --scenario leader-killed"
		onlyLive  = "zookeeper cannot run on simulated machines; use muster live --registry zookeeper"
		unreached = "does not support --target: simulated machines cannot reach a running cluster"
		noFaults  = "does not support --target: it injects faults"
	)
	for _, row := range []struct {
		name, flags string
		// code is the exit code of the cells that work. recorded is part of the replay command of their runs.
		code     int
		recorded string
		cells    []cell
	}{
		{"own", "", exit.OK, "muster", []cell{
			{line: "simulate SHORT", quick: true, then: simulated},
			{line: "live SHORT", quick: true, then: notExact},
			{line: oneSweep},
			{line: oneSearch},
			{line: oneTable + " muster"},
		}},
		{"node", "--node " + panickingNode, exit.Unexpected, "/testdata/panics", []cell{
			{line: "simulate SHORT", then: []followUp{
				replays, {"fork --at 0.5s", exit.Unexpected, "panic: out of tea"}, {"shrink", exit.OK, `"nodes": 1`},
			}},
			{line: "live SHORT", then: append(notExact, followUp{"check", exit.Unexpected, "panic: out of tea"})},
			{line: oneSweep},
			{line: oneSearch},
			{line: oneTable},
		}},
		{"etcd", "--registry etcd@" + matrixEtcd, exit.OK, matrixEtcd, []cell{
			{line: "simulate SHORT", then: simulated},
			{line: "live SHORT", then: notExact},
			{line: oneSweep},
			{line: oneSearch},
			{line: oneTable + " etcd@" + matrixEtcd + " --stage simulated", bare: true},
			{line: oneTable, refused: "give the registries as arguments"},
		}},
		{"zookeeper", "--registry zookeeper", exit.OK, "--registry zookeeper@", []cell{
			{line: "simulate SHORT", refused: onlyLive},
			{line: "live SHORT", then: notExact},
			{line: oneSweep, refused: onlyLive},
			{line: oneSearch, refused: onlyLive},
			{line: "conformance", refused: "start your cluster and use --target"},
			// The table of a live run depends on real time: see TestARegistryThatRunsOnlyLiveIsCompared.
			{line: oneTable + " zookeeper --stage simulated", bare: true, refused: "the others only live"},
		}},
		{"store", "--registry raft", exit.OK, "--registry raft", []cell{
			{line: "simulate --seed SEED:raft", then: []followUp{ // the fork is after the last fault
				replays, {"fork --at 70s", exit.OK, ": passed"}, passed,
			}},
			{line: "simulate SHORT", refused: "is only a store, but short has no load.store"},
			{line: "live SHORT", refused: "a store or a known bug cannot run live"},
			{line: "sweep --seed SEED:raft --seeds 1 -j1"},
			{line: oneSearch},
			{line: oneTable, refused: "give the registries as arguments"},
		}},
		{"target", "--target TARGET", exit.OK, "--target", []cell{
			{line: "simulate SHORT", refused: unreached},
			{line: "live SHORT", then: notExact},
			{line: oneSweep, refused: unreached},
			{line: oneSearch, refused: unreached},
			{line: oneTable, refused: noFaults},
		}},
	} {
		for _, c := range row.cells {
			t.Run(row.name+"/"+strings.Fields(c.line)[0], func(t *testing.T) {
				t.Parallel()
				if c.quick {
				} else if c.refused == "" {
					slow.Test(t, "it builds another program, or makes long runs")
				}
				if c.refused == "" && row.name == "zookeeper" {
					needJava(t)
				}
				out := filepath.Join(t.TempDir(), "out")
				code, stdout, stderr := invoke(t, c.arguments(t, row.flags, out)...)
				if c.refused != "" {
					require.Equal(t, exit.Failed, code)
					require.Contains(t, stderr, c.refused)
					require.NoDirExists(t, out)
					return
				}
				require.Equal(t, row.code, code, stdout+stderr)
				folders, _ := run.Find(out)
				if len(folders) == 0 { // sweeps and searches keep only the runs that fail
					require.Equal(t, exit.OK, code)
					require.Regexp(t,
						`: passed|1 run, every verdict as expected|runs +1: `, stdout)
				}
				for _, folder := range folders {
					result, err := reports.ReadResult(folder)
					require.NoError(t, err)
					require.Contains(t, result.Run.Replay, row.recorded)
					if row.code == exit.OK {
						require.Positive(t, result.Run.HistoryRecords, "the clients ran")
					} else {
						requirePanic(t, folder, "")
					}
				}
				for _, next := range c.then {
					arguments := append(strings.Fields(next.line), string(folders[0]))
					if arguments[0] == "fork" {
						arguments = append(arguments, "--out", t.TempDir())
					}
					code, stdout, stderr := invoke(t, arguments...)
					require.Equal(t, next.code, code, "%s: %s%s", next.line, stdout, stderr)
					require.Contains(t, stdout+stderr, next.says, next.line)
				}
			})
		}
	}
}

// arguments returns the cell's command line for a system. It starts what that needs.
func (c cell) arguments(t *testing.T, flags, out string) []string {
	if c.bare {
		flags = ""
	}
	arguments := strings.Fields(c.line + " " + flags)
	for i, argument := range arguments {
		switch {
		case argument == "SHORT":
			arguments[i] = scenarioFile(t, short())
		case strings.HasPrefix(argument, "SEED:"):
			arguments[i] = plainSeed(t, strings.TrimPrefix(argument, "SEED:"))
		case argument == "TARGET" && c.refused != "":
			unused, err := loopback.Addresses(1)
			require.NoError(t, err)
			arguments[i] = unused[0]
		case argument == "TARGET":
			arguments[i] = startTarget(t)
		}
	}
	return append(arguments, "--out", out)
}

// plainSeed returns a seed for which a store only kills and restarts servers. That always has an effect, and
// avoids the known bugs of the released servers, which need watches, preemption or a power cut.
func plainSeed(t *testing.T, name string) string {
	store, err := findings.Find(name)
	require.NoError(t, err)
	for seed := uint64(1); seed <= 100_000; seed++ {
		s := store.Drawn(seed)
		if slices.Equal(s.Plan.Kinds(), []run.Kind{run.KindKill, run.KindRestart}) && s.Load.Subscribers == 0 {
			return strconv.FormatUint(seed, 10)
		}
	}
	t.Fatalf("no seed of the store %s is plain", name)
	return ""
}

// short returns a scenario without faults whose verdict does not depend on the speed of the host.
func short() scenarios.Scenario {
	s := runnertest.Brief()
	s.Name, s.Plan, s.Lasts, s.Expect = "short", nil, 3*time.Second, scenarios.Expect{verdict.Running: verdict.Holds}
	s.Load.WarmUp = 0
	return s
}

// needJava skips a test that fetches and runs a Java server if the tools are missing.
func needJava(t *testing.T) {
	for _, tool := range []string{"java", "mvn"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("SKIPPED: install %s to run this test", tool)
		}
	}
}

// startTarget starts muster's node as a cluster of one, and returns its address.
func startTarget(t *testing.T) string {
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	node := exec.CommandContext(t.Context(), livePrograms(t).Registry,
		"--addr", addresses[0], "--members", addresses[0], "--data", t.TempDir(), "--insecure", "--health-checks=false")
	require.NoError(t, node.Start())
	t.Cleanup(func() { _ = node.Wait() }) // the context has killed it
	require.Eventually(t, func() bool {
		_, err := target.NacosAPI{URLs: []string{"http://" + addresses[0]}}.Detect(t.Context())
		return err == nil
	}, time.Minute, 20*time.Millisecond)
	return addresses[0]
}

// A worker gets a third-party server and its clients through the queue.
func TestMatrixOfServersOnWorkers(t *testing.T) {
	slow.Test(t, "it builds released servers")
	for name, arguments := range map[string][]string{
		"registry": {scenarioFile(t, short()), "--registry", "etcd@" + matrixEtcd},
		"store":    {"--registry", "raft", "--seed", plainSeed(t, "raft")},
	} {
		t.Run(name, func(t *testing.T) {
			code, stdout, stderr := sweepWithAWorker(t, t.TempDir(), arguments...)
			require.Equal(t, exit.OK, code, stdout+stderr)
			require.Contains(t, stdout, "1 run, every verdict as expected")
		})
	}
}
