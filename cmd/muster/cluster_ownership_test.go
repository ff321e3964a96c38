package main

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/internal/runner/target"
	"muster/model"
	"muster/model/run"
	"muster/nodes/loopback"
	"muster/scenarios"
)

// targetCase is a run on a usersCluster.
type targetCase struct {
	start func(*testing.T) usersCluster
	// file is in testdata/ownership. edits holds pairs of old and new text for it.
	file  string
	edits []string
	flags []string
	// interrupt presses Ctrl-C while the clients write.
	interrupt bool
	// calls must each succeed at least once, and announces must be in the output.
	calls     []model.Call
	announces string
}

// commonCalls are those of testdata/ownership/common.yaml.
var commonCalls = []model.Call{
	model.Register, model.Deregister, model.Heartbeat, model.Query, model.Observe, model.Pushed, model.ProbeWrite,
}

// endless has the edits for a run that only an interrupt ends.
var endless = []string{"lasts: 12s", "lasts: 10m", "stop: 11s", "stop: 9m"}

// After any run, a target has exactly the data that it had before.
func TestATargetKeepsItsUsersData(t *testing.T) {
	if ranInBackground(t, "it runs on real clusters in real time") {
		return
	}
	const renamed = `namespace "staging" is "muster-`
	all := slices.Concat(commonCalls, []model.Call{
		model.Update, model.CreateNamespace, model.DeleteNamespace, model.ListNamespaces, model.DeleteService,
		model.SetProbe, model.SetHealth, model.ClientSilent,
	})
	testTargets(t, map[string]targetCase{
		"node":              {start: usersNode, file: "nacos", calls: all, announces: renamed},
		"node, interrupted": {start: usersNode, file: "nacos", edits: endless, interrupt: true, announces: renamed},
		"node, gRPC": {
			start: usersNode, file: "common", flags: []string{"--protocol", "grpc"}, calls: commonCalls,
		},
		// Only without namespaces of their own do scripts keep the names of their services.
		"node, without namespaces": {
			start: usersNode, file: "nacos", calls: []model.Call{model.DeleteService, model.SetProbe},
			edits: []string{"create-namespace", "observe", "delete-namespace", "observe"},
		},
	})
}

func TestEtcdKeepsItsUsersData(t *testing.T) {
	if ranInBackground(t, "it runs on real clusters in real time") {
		return
	}
	const version = "the target's version is 3."
	testTargets(t, map[string]targetCase{
		"etcd":              {start: usersEtcd, file: "common", calls: commonCalls, announces: version},
		"etcd, interrupted": {start: usersEtcd, file: "common", edits: endless, interrupt: true, announces: version},
		"etcd, without persistent clients": {
			start: usersEtcd, file: "common", edits: []string{"persistent_clients: 2", "persistent_clients: 0"},
			calls: []model.Call{model.ProbeWrite},
		},
	})
}

// testTargets runs all cases at once, because they mostly wait.
func testTargets(t *testing.T, cases map[string]targetCase) {
	var running sync.WaitGroup
	defer running.Wait()
	for name, c := range cases {
		running.Go(func() { t.Run(name, c.test) })
	}
}

func (c targetCase) test(t *testing.T) {
	cluster, out := c.start(t), t.TempDir()
	before := cluster.read()
	arguments := slices.Concat([]string{"live", editedScenario(t, c.file, c.edits...), "--out", out}, c.flags)
	command := exec.CommandContext(t.Context(), "muster", append(arguments, cluster.flags...)...)
	pipe, err := command.StdoutPipe()
	require.NoError(t, err)
	command.Stderr, command.SysProcAttr = command.Stdout, &syscall.SysProcAttr{Setpgid: true}
	require.NoError(t, command.Start())
	var output strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		fmt.Fprintln(&output, lines.Text())
		if c.interrupt && strings.HasPrefix(lines.Text(), "the clients write to") {
			hasWritten := func() bool { return !slices.Equal(before, cluster.read()) }
			require.Eventually(t, hasWritten, 2*time.Minute, 3*time.Second)
			require.NoError(t, syscall.Kill(-command.Process.Pid, syscall.SIGINT)) // as a terminal does
		}
	}
	err = command.Wait()
	t.Log(output.String())
	require.Equal(t, before, cluster.read())
	require.NotContains(t, output.String(), "is incomplete")
	require.Contains(t, output.String(), c.announces)
	if c.interrupt {
		require.Equal(t, exit.Failed, command.ProcessState.ExitCode())
	} else {
		require.NoError(t, err)
		ran, err := onlyRunIn(t, out).ReadRun()
		require.NoError(t, err)
		scenario, err := scenarios.Parse(ran.Details)
		require.NoError(t, err)
		require.Contains(t, output.String(), fmt.Sprintf("takes about %.0f s", scenario.Lasts.Seconds()+4))
		require.Contains(t, successfulCalls(t, out, model.PinnedPrefix), model.Register)
	}
	require.Subset(t, successfulCalls(t, out, ""), c.calls)
}

// editedScenario returns the path of a copy of a file in testdata/ownership, with pairs of old and new text replaced.
func editedScenario(t *testing.T, name string, edits ...string) string {
	text, err := os.ReadFile(filepath.Join("testdata", "ownership", name+".yaml"))
	require.NoError(t, err)
	for pair := range slices.Chunk(edits, 2) {
		require.Contains(t, string(text), pair[0])
	}
	path := filepath.Join(t.TempDir(), name+".yaml")
	require.NoError(t, os.WriteFile(path, []byte(strings.NewReplacer(edits...).Replace(string(text))), 0o666))
	return path
}

// onlyRunIn returns the only run below a folder.
func onlyRunIn(t *testing.T, out string) run.Folder {
	folders, err := run.Find(out)
	require.NoError(t, err)
	require.Len(t, folders, 1)
	return folders[0]
}

// successfulCalls returns the kinds of events and successful calls in the only run below a folder, of the clients whose
// names have a prefix.
func successfulCalls(t *testing.T, out, prefix string) (calls []model.Call) {
	history, err := onlyRunIn(t, out).ReadHistory()
	require.NoError(t, err)
	for _, r := range history.Records {
		succeeded := r.Phase == model.OK || r.Phase == model.Event
		if succeeded && strings.HasPrefix(r.Client, prefix) {
			calls = append(calls, r.Call)
		}
	}
	slices.Sort(calls)
	return slices.Compact(calls)
}

func TestWhatARunCannotOwnIsRefusedBeforeAnyContact(t *testing.T) {
	closed, err := loopback.Addresses(1)
	require.NoError(t, err)
	for _, edit := range [][]string{
		{"created, actions: [{at: 1s, do: create-namespace}", "prod, actions: [{at: 1s, do: delete-namespace}"},
		{"do: list-namespaces", "do: send, request: DELETE /nacos/v1/ns/service"},
		{"namespace: prod", "prefix: ../../prod/DEFAULT_GROUP/"},
		{"scopes: true", "providers: 1, consumers: 1, operators: 1"},
		{"scopes: true", "rivals: 2"},
		{"scopes: true", "batchers: 1"},
		{"scopes: true", "sparse: true"},
		{"scopes: true", "watchers: true"},
		{"scopes: true", "maintenance: 1s"},
		{"scopes: true", "administration: true"},
	} {
		code, _, stderr := invoke(t, "live", editedScenario(t, "nacos", edit...), "--target", closed[0])
		require.Equal(t, exit.Failed, code, stderr)
		require.Contains(t, stderr, target.ErrNotOwned.Error(), edit)
	}
}
