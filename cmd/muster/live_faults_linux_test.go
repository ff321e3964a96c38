package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/internal/runner/live"
	"muster/model/run"
	"muster/model/testing/slow"
)

// writtenFile writes a temporary file, and returns its path.
func writtenFile(t *testing.T, name, text string) string {
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	return path
}

// patientLoad begins a scenario that judges no timing, since the host may be busy.
const patientLoad = `
load: {warm_up: 1s, ephemeral_clients: 6, persistent_clients: 6, operations_per_second: 30}
expect: {linearizable: holds}
`

// inject runs a plan on the cluster with the commands for some faults, and returns the exit code and the run.
func (c isolatedCluster) inject(t *testing.T, plan, faults string) (code int, output string, _ run.Folder) {
	const nodes = `nodes: [{address: "127.0.0.1:8848"}, {address: "127.0.0.2:8848"}, {address: "127.0.0.3:8848"}]`
	out := t.TempDir()
	command := exec.CommandContext(t.Context(), "nsenter", "--net", "--target", strconv.Itoa(c.pid),
		"muster", "live", writtenFile(t, "plan.yaml", patientLoad+plan), "--target", c.target, "--allow-faults",
		"--commands", writtenFile(t, "commands.yaml", nodes+"\nfaults:\n"+faults), "--out", out)
	command.Env = append(os.Environ(), "XDG_STATE_HOME="+t.TempDir())
	printed, _ := command.CombinedOutput() // the caller checks the code
	t.Logf("%s", printed)
	return command.ProcessState.ExitCode(), string(printed), onlyRunIn(t, out)
}

func TestCommandsThatDoNothing(t *testing.T) {
	slow.Test(t, "it runs in real time")
	cluster := upInNamespace(t, nil)
	const nothing = `
  isolate: {run: [echo, "{node}"], undo: [echo, "{node}"]}
  clock-offset: {run: [echo, "{node}", "{offset_seconds}"], undo: [echo, "{node}"]}
`
	code, output, folder := cluster.inject(t, `lasts: 25s
plan: [{at: 3s, fault: {kind: isolate, on: ["node:2"]}}, {at: 18s, fault: {kind: heal}}]`, nothing)
	require.Equal(t, exit.Failed, code)
	require.Contains(t, output, "UNDECIDED")
	require.Regexp(t, `crossed\s+the\s+cut`, output)
	require.NotContains(t, output, "cut off")
	page, err := os.ReadFile(folder.Path(run.ReportFile))
	require.NoError(t, err)
	require.NotContains(t, string(page), "was cut off")

	code, output, folder = cluster.inject(t, `lasts: 15s
plan: [{at: 3s, fault: {kind: clock-offset, on: ["node:2"], offset: 1h}}]`, nothing)
	require.Equal(t, exit.Failed, code)
	require.Regexp(t, `may\s+have\s+had\s+no\s+effect`, output)
	page, err = os.ReadFile(folder.Path(run.ReportFile))
	require.NoError(t, err)
	require.Contains(t, string(page), "clock-offset of n2 (your commands succeeded")
	require.NotContains(t, string(page), `class="claim"`)
}

func TestFirewallCutsTheNodesOfUp(t *testing.T) {
	slow.Test(t, "it runs in real time")
	cluster := upInNamespace(t, nil)
	if output, err := exec.Command("unshare", "--net", "nft", "add table ip cut").CombinedOutput(); err != nil {
		t.Skipf("SKIPPED: it needs nftables: %v: %s", err, output)
	}
	example, err := os.ReadFile("../../examples/commands/up.yaml")
	require.NoError(t, err)
	_, firewall, _ := strings.Cut(string(example), "\nfaults:\n")
	// n1 shares its address with the clients, and n3 does not.
	for _, node := range []int{1, 3} {
		code, output, folder := cluster.inject(t, fmt.Sprintf(`lasts: 35s
plan: [{at: 3s, fault: {kind: isolate, on: ["node:%d"]}}, {at: 28s, fault: {kind: heal}}]`, node), firewall)
		require.Equal(t, exit.OK, code)
		require.Contains(t, output, "was cut off")
		in, _, err := checker.ReadInput(folder)
		require.NoError(t, err)
		cut := in.Plan.Injections[0]
		require.True(t, cut.HadEffect && !cut.Assumed, cut.Evidence)
	}
	// No write may cross as an answer, or after the undo of the other cut.
	code, _, _ := cluster.inject(t, `lasts: 35s
plan:
  - {at: 3s, for: 26s, fault: {kind: cut, sides: [[followers], [leader]]}}
  - {at: 4s, for: 12s, fault: {kind: isolate, on: ["node:2"], optional: true}}`, firewall)
	require.Equal(t, exit.OK, code)
}

func TestLiveNodesHaveTheirOwnClocks(t *testing.T) {
	slow.Test(t, "it compiles the node with another runtime")
	scenario := writtenFile(t, "clock.yaml", patientLoad+`lasts: 15s
plan:
  - {at: 2s, fault: {kind: clock-offset, on: ["node:2"], offset: 24h}}
  - {at: 4s, fault: {kind: kill, on: ["node:2"]}}
  - {at: 5s, fault: {kind: restart, on: ["node:2"]}}`)
	for _, flags := range [][]string{nil, {"--node", "../registry"}} {
		out := t.TempDir()
		withCode(t, exit.OK, append([]string{"live", scenario, "--loopback", "--out", out}, flags...)...)
		folder := onlyRunIn(t, out)
		events, err := folder.NodeEvents()
		require.NoError(t, err)
		skews := map[string][]time.Duration{} // at each start, by the node's own log
		for _, e := range events {
			if e.Name == run.EventNodeStart {
				logged, err := time.Parse(time.RFC3339Nano, e.Text("time"))
				require.NoError(t, err)
				skews[e.Machine] = append(skews[e.Machine], time.Until(logged).Round(time.Hour))
			}
		}
		require.Equal(t, map[string][]time.Duration{"n1": {0}, "n2": {0, 24 * time.Hour}, "n3": {0}}, skews)
		samples, err := folder.ReadClocks()
		require.NoError(t, err)
		require.True(t, slices.ContainsFunc(samples, func(s run.ClockSample) bool {
			return s.Machine == "n2" && s.Offset == 24*time.Hour
		}))
	}
}

func TestLeaseByTheWallClockFailsLive(t *testing.T) {
	slow.Test(t, "it compiles the node with another runtime")
	host, err := live.InspectHost(t.Context(), false)
	require.NoError(t, err)
	if host.NoNamespaces != "" {
		t.Skip("SKIPPED: " + host.NoNamespaces)
	}
	// By a frozen wall clock, the leader's lease never ends.
	scenario := writtenFile(t, "lease.yaml", patientLoad+`lasts: 35s
plan:
  - {at: 8s, fault: {kind: clock-freeze, on: [leader]}}
  - {at: 11s, fault: {kind: isolate, on: [leader]}}
  - {at: 26s, fault: {kind: heal}}`)
	withCode(t, exit.OK, "live", scenario, "--out", t.TempDir())
	out := t.TempDir()
	withCode(t, exit.Unexpected, "live", scenario, "--defect", "consensus/wallClockLease", "--out", out)
	verdicts, err := checker.ReadVerdicts(onlyRunIn(t, out))
	require.NoError(t, err)
	require.Equal(t, verdict.Linearizable, verdicts[0].Property)
	require.Equal(t, verdict.Violated, verdicts[0].Outcome)
}
