package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/gocommand"
	"muster/model/run"
	"muster/model/testing/slow"
	"muster/reports"
	"muster/scenarios"
)

// otherModule holds the flags for a build in another module. make's own may name muster's go.mod. These share the
// packages that make has compiled.
var otherModule = gocommand.CacheFlags()

// phonebook writes the system file of testdata/phonebook with some lines replaced or added.
func phonebook(t *testing.T, lines ...string) string {
	slow.Test(t, "it builds the clients around an adapter")
	folder, err := filepath.Abs("testdata/phonebook")
	require.NoError(t, err)
	content, err := os.ReadFile(filepath.Join(folder, "system.yaml"))
	require.NoError(t, err)
	text := strings.NewReplacer("./", folder+"/", "peers.tmpl", folder+"/peers.tmpl").Replace(string(content))
	for _, line := range lines {
		key, _, _ := strings.Cut(line, ":")
		text = regexp.MustCompile("(?m)^"+key+":.*\n").ReplaceAllString(text, "") + line + "\n"
	}
	path := filepath.Join(t.TempDir(), "system.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	return path
}

// withCode runs a command that must have an exit code, and returns all its output.
func withCode(t *testing.T, code int, arguments ...string) string {
	t.Helper()
	got, stdout, stderr := invoke(t, arguments...)
	require.Equal(t, code, got, "%v: %s%s", arguments, stdout, stderr)
	return stdout + stderr
}

func soleRun(t *testing.T, out string) run.Folder {
	folders, err := run.Find(out)
	require.NoError(t, err)
	require.Len(t, folders, 1)
	return folders[0]
}

func TestSystemFileFirstCheck(t *testing.T) {
	for _, c := range []struct{ lines, says string }{
		{"files: {}", "the program on n1 exited: exit status 1"},
		{"arguments: [':1', /etc/peers]", "List of an unknown service at n1: "},
		{"environment: {MISTAKE: weight}", "Register (an ephemeral instance at n1): Weight must be 2, got 0"},
		{"environment: {MISTAKE: DELETE}", "List after Deregister (an ephemeral instance at n1): must return no"},
		{"promises: {lease: 4s}\nenvironment: {MISTAKE: DELETE, LEASE: 4s}", "List after Deregister"},
		{"environment: {MISTAKE: POST}", "must return registries.ErrNotRegistered or restore the instance"},
		{"promises: {lease: 15s, pushes: true}", "the adapter has no method Watch"},
		{"promises: {lease: 15s, leader: true}\nlog: {leader: elected}", "a node printed matches log.leader"},
	} {
		out := filepath.Join(t.TempDir(), "out")
		said := withCode(t, exit.Failed, "simulate", "calm", "--system", phonebook(t, c.lines), "--out", out)
		require.Contains(t, said, c.says)
		require.NoDirExists(t, out)
		_, logs, _ := strings.Cut(strings.TrimSpace(said), "The logs of that run are in ")
		require.FileExists(t, filepath.Join(logs, run.RunFile))
		require.NoError(t, os.RemoveAll(logs))
	}
}

// The rules for stores judge the revisions and the events that an adapter reports.
func TestAnAdapterReportsRevisions(t *testing.T) {
	const promises = "promises: {lease: 15s, persistent: true, revisions: true, events: true}"
	file := filepath.Join(t.TempDir(), "store.json")
	watched := scenarios.Scenario{
		Name: "watched", Claim: "Watches deliver all changes.", Source: "A test.",
		Profiles: []scenarios.Profile{scenarios.Nacos2}, Cluster: scenarios.Nodes(1), Lasts: 20 * time.Second,
		Load: model.Load{
			Store: model.Keys, PersistentClients: 2, PersistentServices: 3, OperationsPerSecond: 20, Subscribers: 2,
			Timeout: time.Second, WarmUp: time.Second, Stop: 10 * time.Second, ObserveInterval: 2 * time.Second,
		},
		Expect: scenarios.Expect{verdict.Stored: verdict.Holds, verdict.Watched: verdict.Holds},
	}
	require.NoError(t, os.WriteFile(file, []byte(watched.Text()), 0o666))
	simulate := func(code int, lines ...string) string {
		return withCode(t, code, "simulate", file, "--system", phonebook(t, lines...), "--out", t.TempDir())
	}
	simulate(exit.OK, promises)
	require.Contains(t, simulate(exit.Unexpected, promises, "environment: {MISTAKE: skips}"), "(reliable)")
	require.Contains(t, simulate(exit.Failed), "phonebook reports no revisions")
	require.Contains(t, simulate(exit.Failed, "promises: {lease: 15s, events: true}"), "needs revisions: true")
}

func TestSystemFileWithEachCommand(t *testing.T) {
	right, wrong := phonebook(t), phonebook(t, "name: loner", "environment: {MISTAKE: alone}")
	out := t.TempDir()
	said := withCode(t, exit.OK, "simulate", "calm", "silent-clients", "--system", right, "--out", out)
	require.Equal(t, 1, strings.Count(said, "registry: phonebook@local"), said)
	require.FileExists(t, filepath.Join(out, reports.ConformanceFile))
	require.Contains(t, withCode(t, exit.Failed, "simulate", "full-disk", "--system", right, "--out", out),
		"full-disk is not applicable to phonebook: it injects disk faults")

	out = t.TempDir()
	said = withCode(t, exit.Unexpected, "simulate", "calm", "--system", wrong, "--out", out)
	failing := string(soleRun(t, out))
	require.Contains(t, said, "muster explain "+failing)
	withCode(t, exit.OK, "explain", failing, "--budget", "2s")
	require.Contains(t, withCode(t, exit.OK, "replay", failing), "the same run, bit for bit")
	require.Contains(t, withCode(t, exit.OK, "shrink", failing), "--system "+wrong)
	said = withCode(t, exit.Unexpected, "explore", "--runs", "5", "-j1", "--system", wrong, "--out", t.TempDir())
	found, err := run.Folder(regexp.MustCompile(`muster explain (\S+)`).FindStringSubmatch(said)[1]).ReadRun()
	require.NoError(t, err)
	require.Contains(t, found.Replay, "--system "+wrong)
	withCode(t, exit.Unexpected, "simulate", "calm", "--system", wrong, "--against", right, "--out", t.TempDir())
	code, stdout, stderr := sweepWithAWorker(t, t.TempDir(), "calm", "--system", right)
	require.Equal(t, exit.OK, code, stdout+stderr)

	compared := t.TempDir()
	withCode(t, exit.Unexpected, "registries", "--system", right, "--system", wrong, "--stage", "simulated",
		"--scenario", "silent-clients", "--out", compared)
	page, err := os.ReadFile(filepath.Join(compared, reports.ConformanceFile))
	require.NoError(t, err)
	require.Regexp(t, `(?s)<h2>phonebook.*none violated.*<h2>loner.*guarantees violated`, string(page))

	// A finished run is not kept once the file starts its nodes differently.
	require.NoError(t, os.Rename(phonebook(t, "name: loner"), wrong))
	require.Contains(t, withCode(t, exit.OK, "fork", failing, "--at", "1s", "--out", t.TempDir()),
		"now starts it differently")
	withCode(t, exit.OK, "simulate", "calm", "--system", wrong, "--out", out)
}

// The leader comes from the logs, nodes start in turn, and an upgrade uses the next file. Live nodes run under a shell,
// so a kill that missed its child would leave the port in use.
func TestSystemFileOnBothStages(t *testing.T) {
	t.Parallel()
	server := filepath.Join(t.TempDir(), "server")
	common := []string{
		`command: [sh, -c, '"$0" "$@"; exit', ` + server + "]", "start_interval: 200ms",
		"promises: {lease: 15s, leader: true}", "log: {leader: started as chief}",
	}
	first := phonebook(t, append(common, `environment: {ROLE: "{{if eq .Number 2}}chief{{end}}"}`)...)
	next := phonebook(t, append(common, "environment: {ROLE: \"true\"}")...) // a value that is not hidden
	build := exec.CommandContext(t.Context(), "go", "build", "-C", "testdata/phonebook", "-o", server, "./server")
	build.Env = append(os.Environ(), otherModule)
	require.NoError(t, build.Run())
	s := short()
	s.Cluster, s.Load.Stop = scenarios.Nodes(3), 0
	s.Plan = scenarios.Plan{
		scenarios.At(time.Second, scenarios.Kill(scenarios.Leader)),
		scenarios.At(2*time.Second, scenarios.Fault{Kind: run.KindUpgrade, On: scenarios.Side(scenarios.Victims)}),
	}
	s.Expect = scenarios.Expect{verdict.Running: verdict.Holds}
	for _, command := range [][]string{{"simulate"}, {"live", "--loopback"}} {
		out := t.TempDir()
		withCode(t, exit.OK, append(command, scenarioFile(t, s), "--system", first, "--node-next", next, "-o", out)...)
		lines, err := soleRun(t, out).ReadLogs("n2")
		require.NoError(t, err)
		var roles []string
		for _, line := range lines {
			if _, role, found := strings.Cut(line.Text, "started as "); found {
				roles = append(roles, role)
			}
		}
		require.Equal(t, []string{"…", "true"}, roles, command)
		if command[0] == "simulate" {
			require.InDelta(t, 0.2, lines[0].T.Seconds(), 0.05)
		}
	}
}

func TestNodeStatesPromises(t *testing.T) {
	slow.Test(t, "it builds muster's node as a --node")
	t.Parallel()
	file, out := filepath.Join(t.TempDir(), "promises.yaml"), t.TempDir()
	require.NoError(t, os.WriteFile(file, []byte("{name: mine, promises: {except: [kept]}}"), 0o666))
	withCode(t, exit.OK, "simulate", "leader-killed", "--node", "../registry", "--system", file, "--out", out)
	result, err := reports.ReadResult(soleRun(t, out))
	require.NoError(t, err)
	require.Subset(t, result.Omitted, []run.Omission{
		{Kind: run.NotChecked, What: "kept", Why: "mine does not promise it", OfDefault: true},
		{Kind: run.NotChecked, What: "durable", Why: "mine promises no persistence", OfDefault: true},
	})
	withCode(t, exit.OK, "replay", string(result.Folder))
}

// The example passes without faults, and stays split after its nodes have started together.
func TestDiscoveryStaysSplit(t *testing.T) {
	slow.Test(t, "it builds a released server")
	t.Parallel()
	const example = "../../examples/discovery/"
	withCode(t, exit.OK, "simulate", "calm", "--system", example+"system.yaml", "--out", t.TempDir())
	// Two nodes must start within a round trip of each other, as they do with about one seed in four.
	for seed := 1; seed <= 32; seed++ {
		out := t.TempDir()
		code, stdout, stderr := invoke(t, "simulate", example+"cold-start.yaml", "--system", example+"system.yaml",
			"--seed", strconv.Itoa(seed), "--out", out)
		result, err := reports.ReadResult(soleRun(t, out))
		require.NoError(t, err)
		if failed := result.Unexpected(); len(failed) > 0 && failed[0].Cause == verdict.CauseDiverged {
			require.Equal(t, exit.Unexpected, code, stdout+stderr)
			return
		}
	}
	t.Fatal("the nodes did not stay split with any seed")
}
