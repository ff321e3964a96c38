package main

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/model/run"
)

// shortLoad begins a scenario that judges no timing, since the host may be busy.
const shortLoad = `
load: {warm_up: 0s, stop: 14s, steady_calls: {interval: 0s}, operations_per_second: 20}
expect: {scoped: holds}
`

// ledPhonebook returns a system file that describes only a running cluster, whose adapter says who leads.
func ledPhonebook(t *testing.T) string {
	adapter, err := filepath.Abs("testdata/phonebook/internal/leading")
	require.NoError(t, err)
	return writtenFile(t, "running.yaml",
		"{name: phonebook, adapter: "+adapter+", promises: {leader: true, lease: 15s}}")
}

// phonebookCall sends a request to a node of testdata/phonebook. A GET lists what is stored below the path.
func phonebookCall(t *testing.T, method, address, path string) (listed []json.RawMessage) {
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, strings.NewReader("{}"))
	require.NoError(t, err)
	answer, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer answer.Body.Close()
	if method == http.MethodGet {
		require.NoError(t, json.NewDecoder(answer.Body).Decode(&listed))
	}
	return listed
}

func TestAnAdapterMustKeepNamespacesApartOnATarget(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	file := phonebook(t, "environment: {MISTAKE: one-namespace, LEASE: 1h}")
	addresses, _ := up(t, "--system", file)
	phonebookCall(t, http.MethodPut, addresses[0], "/yours/DEFAULT_GROUP/ephemeral-1/10.0.0.1:80")
	said := withCode(t, exit.Failed, "live", "calm", "--system", file, "--target", strings.Join(addresses, ","),
		"--out", t.TempDir())
	require.Contains(t, said, "the adapter must keep namespaces apart")
	require.Len(t, phonebookCall(t, http.MethodGet, addresses[0], "/shared/"), 1, "only the user's instance is left")
}

func TestASystemFileDescribesATarget(t *testing.T) {
	if ranInBackground(t, "it runs in real time") {
		return
	}
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	addresses, _ := up(t, "--system", phonebook(t, "environment: {LEASE: 1h}"))
	out := t.TempDir()
	live := func(file string, arguments ...string) []string {
		target := []string{"live", "--system", file, "--target", strings.Join(addresses, ","), "--out", out}
		return append(target, arguments...)
	}
	stored := func() int { return len(phonebookCall(t, http.MethodGet, addresses[0], "/muster-")) }

	// Nothing but --undo can remove what a killed run has left.
	killed := exec.CommandContext(t.Context(), "muster",
		live(ledPhonebook(t), writtenFile(t, "left.yaml", shortLoad+"lasts: 1m"))...)
	progress, err := killed.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, killed.Start())
	for lines := bufio.NewScanner(io.TeeReader(progress, t.Output())); lines.Scan(); {
		if strings.Contains(lines.Text(), "takes about") { // the checks are over
			break
		}
	}
	require.Eventually(t, func() bool { return stored() > 0 }, time.Minute, 100*time.Millisecond)
	require.NoError(t, killed.Process.Kill())
	require.Error(t, killed.Wait())
	require.Contains(t, withCode(t, exit.OK, "live", "--undo", "run"), "cleaned up the namespace")
	require.Zero(t, stored())

	out = t.TempDir()
	quiet := writtenFile(t, "quiet.yaml", strings.Replace(shortLoad, "14s", "2s", 1)+"lasts: 3s")
	said := withCode(t, exit.Failed, live(ledPhonebook(t), "leader-killed", quiet)...)
	require.Regexp(t, `(?s)quiet \(live\) seed 1: passed.*NO FAULT WAS TESTED\. Not run: leader-killed\.`, said)
	notRun, err := run.Folder(out).ReadOmissions(run.NotRunFile)
	require.NoError(t, err)
	require.True(t, slices.ContainsFunc(notRun, func(o run.Omission) bool { return o.What == "leader-killed" }))
	require.Zero(t, stored())

	commands := "faults: {pause: {run: [echo, '{node}'], undo: [echo, '{node}']}}\nnodes:\n"
	for i, address := range addresses {
		commands += "- {address: '" + address + "', name: " + string(rune('a'+i)) + "}\n"
	}
	withoutLeads := phonebook(t, "promises: {leader: true, lease: 15s}", "log: {leader: elected}")
	said = withCode(t, exit.Failed, live(withoutLeads,
		"node-paused", "--commands", writtenFile(t, "commands.yaml", commands), "--allow-faults")...)
	require.Regexp(t, `node-paused needs to know the leader, but .* the adapter has no method Leads`, said)

	// A watch would excuse whatever happens during an outage.
	t.Setenv("MISTAKE", "panics")
	said = withCode(t, exit.Failed, live(ledPhonebook(t), "--watch", "--for", "20s")...)
	require.Contains(t, said, "out of tea")
	require.NotContains(t, said, "does not answer")
	require.Zero(t, stored())
}

func TestFirewallCutsTheLeaderOfASystemFile(t *testing.T) {
	if ranInBackground(t, "it runs in real time") {
		return
	}
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	cluster := upInNamespace(t, nil, "--system", phonebook(t))
	if output, err := exec.Command("unshare", "--net", "nft", "add table ip cut").CombinedOutput(); err != nil {
		t.Skipf("SKIPPED: it needs nftables: %v: %s", err, output)
	}
	scenario := writtenFile(t, "cut.yaml", shortLoad+`lasts: 15s
plan: [{at: 2s, fault: {kind: isolate, on: [leader]}}, {at: 14s, fault: {kind: heal}}]`)
	out := t.TempDir()
	cluster.run(t, "muster", "live", scenario, "--system", ledPhonebook(t), "--target", cluster.target, "--out", out,
		"--commands", "../../examples/commands/up-system.yaml", "--allow-faults")
	in, _, err := checker.ReadInput(onlyRunIn(t, out))
	require.NoError(t, err)
	cut := in.Plan.Injections[0]
	require.Equal(t, []string{"n2"}, cut.Machines)
	require.True(t, cut.HadEffect && !cut.Assumed, cut.Evidence)
}
