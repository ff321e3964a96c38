package simtest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/live"
	"muster/internal/runner/programs"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/runner/target"
	"muster/model/testing/slow"
	"muster/registries/cluster"
	"muster/registries/nacos"
)

// subtests finds what go test -v says of the scenarios of TestSuite.
func subtests(output string) (all []string) {
	for _, found := range regexp.MustCompile(`--- (\w+): TestSuite/([^/ ]+) `).FindAllStringSubmatch(output, -1) {
		all = append(all, found[1]+" "+found[2])
	}
	return all
}

// requireReports checks that the log names some reports, and that they exist.
func requireReports(t *testing.T, output string, count int) {
	t.Helper()
	found := regexp.MustCompile(`  report  (\S+)`).FindAllStringSubmatch(output, -1)
	require.Len(t, found, count, output)
	for _, report := range found {
		require.FileExists(t, report[1])
	}
}

func TestTheSuiteSimulatesNamesAndFiles(t *testing.T) {
	slow.Test(t, "it runs go test in another module")
	t.Parallel()
	run := project(t)
	const test = "go test -v -run TestSuite -parallel 1 -muster.out runs"
	output := run(test, "SCENARIOS=calm suite/paused.yaml")
	require.Equal(t, []string{"PASS calm", "PASS paused", "FAIL impatient"}, subtests(output), output)
	require.Contains(t, output, "Raft (CP)")
	require.Contains(t, output, "next    muster explain ")
	require.NotContains(t, output, "never")
	requireReports(t, output, 3)

	output = run(test, "SCENARIOS=calm suite/undecided.yaml")
	require.Equal(t, []string{"PASS calm", "FAIL undecided"}, subtests(output), output)
	require.Contains(t, output, "undecided  expiry “")

	output = run(test, "PROGRAM=./node", "SCENARIOS=members-change")
	require.Equal(t, []string{"SKIP members-change"}, subtests(output), output)
	require.Contains(t, output, "not everything that was asked for was tested")
	require.Contains(t, output, "--- FAIL: TestSuite ")
}

func TestATestSetsItsSeeds(t *testing.T) {
	slow.Test(t, "it runs go test in another module")
	t.Parallel()
	run := project(t)
	for flags, want := range map[string]int{"": 3, "-muster.seeds=2": 2, "-short": 1} {
		output := run("go test -v -run TestThreeSeeds -muster.out runs " + flags)
		for _, subtest := range []string{"run", "catalog/calm"} {
			require.Equal(t, want, strings.Count(output, "--- PASS: TestThreeSeeds/"+subtest+"/seed="), output)
		}
	}
}

// freeAddresses returns loopback addresses at which nodes can listen.
func freeAddresses(t *testing.T, count int) (addresses []string) {
	members, err := cluster.Place(nacos.Registry{}.Facts(), count, "")
	require.NoError(t, err)
	for _, m := range members {
		addresses = append(addresses, m.Address(0))
	}
	return addresses
}

// startCluster starts three of muster's nodes. It returns their addresses, and a file of commands that pause them.
func startCluster(t *testing.T) (reached, commands string) {
	root, into, err := programs.SourceTree()
	require.NoError(t, err)
	built, err := live.BuildPrograms(t.Context(), root, into)
	require.NoError(t, err)
	addresses := freeAddresses(t, 3)
	reached = strings.Join(addresses, ",")
	text := `faults:
  pause:
    run: [sh, -c, 'kill -STOP $1', sh, "{node}"]
    undo: [sh, -c, 'kill -CONT $1', sh, "{node}"]
nodes:
`
	for _, address := range addresses {
		node := exec.CommandContext(t.Context(), built.Registry,
			"--addr", address, "--members", reached, "--data", t.TempDir(), "--insecure", "--health-checks=false")
		require.NoError(t, node.Start())
		t.Cleanup(func() { _ = node.Wait() }) // the context has killed it
		text += fmt.Sprintf("  - {address: %q, name: %d}\n", address, node.Process.Pid)
	}
	urls, err := live.ParseTargets(reached)
	require.NoError(t, err)
	require.Eventually(t, func() bool {
		_, err := target.NacosAPI{URLs: urls}.Detect(t.Context())
		return err == nil
	}, time.Minute, time.Second)
	commands = filepath.Join(t.TempDir(), "commands.yaml")
	require.NoError(t, os.WriteFile(commands, []byte(text), 0o666))
	return reached, commands
}

func TestTheSuiteRunsOnACluster(t *testing.T) {
	slow.Test(t, "it runs in real time")
	t.Parallel()
	project := project(t)
	target, commands := startCluster(t)
	state := "XDG_STATE_HOME=" + t.TempDir()
	run := func(flags string, environment ...string) string {
		return project("go test -v -run TestSuite -muster.out runs "+flags, append(environment, state)...)
	}
	withCommands := "-muster.target " + target + " -muster.commands " + commands
	free := freeAddresses(t, 1)
	for _, c := range []struct{ flags, program, want string }{
		{"-muster.target " + target + " -timeout 35s", "", "paused: faults need your consent"},
		{withCommands + " -timeout 35s", "", "-muster.allow-faults (for make: ALLOW_FAULTS=1) would add"},
		{withCommands + " -muster.allow-faults -timeout 35s", "", "give a longer -timeout"},
		{"-muster.target " + target + " -muster.allow-faults", "", "-muster.allow-faults needs -muster.commands"},
		{"-muster.commands " + commands, "", "need -muster.target"},
		{"-muster.target " + free[0], "", free[0]},
		{"", free[0], free[0]},
	} {
		output := run(c.flags, "PROGRAM="+c.program, "SCENARIOS=suite/paused.yaml")
		require.Contains(t, output, c.want)
		require.Contains(t, output, "--- FAIL: TestSuite ", "nothing ran")
		requireReports(t, output, 0)
	}

	output := run(withCommands+" -muster.allow-faults", "SCENARIOS=leader-killed suite/paused.yaml")
	require.Equal(t, []string{"SKIP leader-killed", "PASS paused", "FAIL impatient"}, subtests(output), output)
	require.Contains(t, output, "has no commands for kill")
	require.Contains(t, output, "Raft (CP)")
	requireReports(t, output, 2)
	require.Contains(t, project("cat runs/TestSuite/junit.xml"), `name="undecided: leader-killed"`)

	failing := filepath.Join(t.TempDir(), "failing.yaml")
	text, err := os.ReadFile(commands)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(failing, []byte(strings.Replace(string(text), "kill -STOP $1", "false", 1)), 0o666))
	output = run("-muster.allow-faults -muster.target "+target+" -muster.commands "+failing,
		"SCENARIOS=suite/paused.yaml")
	require.Equal(t, []string{"FAIL paused", "SKIP impatient"}, subtests(output), output)
	require.Contains(t, output, "the cluster may not have recovered")

	// go test would cache this command, since no flag of muster's is given.
	project("find . -type f -exec touch -t 202601010000 {} +")
	cache := "XDG_CACHE_HOME=" + t.TempDir() // for the runs
	for range 2 {
		output = project("go test -run TestSuite . 2>/dev/null", state, cache, "GOCACHE="+goCache(t),
			"PROGRAM="+target, "SCENARIOS=suite/quiet.yaml")
		require.Regexp(t, `^ok .*\ds\n$`, output)
	}
}

func TestTheSuiteRunsOnTheClusterOfASystemFile(t *testing.T) {
	slow.Test(t, "it runs in real time")
	t.Parallel()
	spec, err := source.Spec{Live: true, System: "../cmd/muster/testdata/phonebook/system.yaml"}.Resolve()
	require.NoError(t, err)
	server, err := open.Install(t.Context(), spec.Server, t.Output())
	require.NoError(t, err)
	members, err := cluster.Place(server.Facts(), 3, "127.0.3")
	require.NoError(t, err)
	started, err := cluster.Start(t.Context(), server, server.Fetched, members)
	require.NoError(t, err)
	defer started.Close()

	run := project(t)
	addresses := members[0].Address(0) + "," + members[1].Address(0) + "," + members[2].Address(0)
	output := run("go test -v -run TestSuite -muster.out runs -muster.target "+addresses,
		"XDG_STATE_HOME="+t.TempDir(), "PROGRAM="+spec.System, "SCENARIOS=leader-killed suite/quiet.yaml")
	require.Equal(t, []string{"SKIP leader-killed", "PASS quiet"}, subtests(output), output)
	require.Contains(t, output, "--- FAIL: TestSuite ")
	require.Contains(t, output, "NO FAULT WAS TESTED. Not run: leader-killed.")
	require.Contains(t, run("cat runs/TestSuite/junit.xml"), `name="undecided: leader-killed"`)
}

func goCache(t *testing.T) string {
	output, err := exec.Command("go", "env", "GOCACHE").Output()
	require.NoError(t, err)
	return strings.TrimSpace(string(output))
}
