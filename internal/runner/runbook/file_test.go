package runbook

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/scenarios"
)

var addresses = []string{"a:1", "b:2", "[::1]:3"}

// threeNodes takes the first four lines of a file. It lists the nodes in another order than addresses.
const threeNodes = `nodes:
  - {address: "b:2", name: two}
  - {address: "a:1", name: one}
  - {address: "[::1]:3"}
`

func read(t *testing.T, text string) (*File, error) {
	path := filepath.Join(t.TempDir(), "commands.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	return Read(path, addresses)
}

func mustRead(t *testing.T, faults string) *File {
	f, err := read(t, threeNodes+"faults:\n"+faults)
	require.NoError(t, err)
	return f
}

// pausing returns a file whose command for a pause is on line 7.
func pausing(command string) string {
	return threeNodes + "faults:\n  pause:\n    run: " + command + "\n    undo: [cont, '{node}']\n"
}

func TestBadFiles(t *testing.T) {
	const spliced = "line 7, .*would be spliced into shell text"
	good := pausing("[stop, '{node}']")
	with := func(old, new string) string { return strings.Replace(good, old, new, 1) }
	for name, c := range map[string]struct{ text, want string }{
		"empty":             {"", "the file is empty"},
		"no faults":         {threeNodes, "at least one kind"},
		"no nodes":          {good[len(threeNodes):], `nodes: must list every node of --target, but lacks a:1, b:2`},
		"another cluster":   {with("b:2", "c:2"), "line 2, .*c:2 is not in --target"},
		"a node twice":      {with("a:1", "b:2"), "line 3, .*listed twice"},
		"no port":           {with("b:2", "b"), "line 2, .*with a port"},
		"an option as host": {with("b:2", "-b:2"), "line 2, .*with a port"},
		"an option as name": {with("two", "--all"), "line 2, .*could be read as an option"},
		"a space in a name": {with("two", `"two three"`), "line 2, .*or as shell text"},
		"a $ in a name":     {with("two", `"two$x"`), "line 2, .*or as shell text"},
		"a line in a name":  {with("two", `"two\n"`), "line 2, .*or as shell text"},
		"a name twice":      {with("one", "two"), "line 3, .*two nodes are named two"},
		"a bad monitor":     {with("two}", "two, monitor: x}"), "line 2, .*monitor: must be"},
		"unknown field":     {with("undo", "und"), `line 8, .*unknown field "und"`},
		"no undo":           {with("    undo: [cont, '{node}']\n", ""), "line 6, .*undoes the fault is missing"},
		"no command":        {pausing("[]"), "line 7, .*injects the fault is missing"},
		"unknown kind":      {with("pause", "pose"), `line 6, .*unknown kind of fault "pose"`},
		"an outage":         {with("pause", "outage"), `line 6, .*unknown kind of fault "outage"`},
		"a remedy":          {with("pause", "restart"), "line 6, .*runs the undo command"},
		"permanent":         {with("pause", "bit-rot"), "line 6, .*cannot be undone"},
		"no peer":           {with("pause", "partition"), "line 7, .*must use {peer}"},
		"no node":           {pausing("[stop, all]"), "line 7, .*must say which node"},
		"a long timeout":    {good + "timeout: 2h\n", "line 9, .*must be 100ms to 1h"},
		"a negative limit":  {good + "ready_within: -1s\n", "line 9, .*must be 100ms to 1h"},
		"one string":        {pausing("docker pause {node}"), "line 7, .*a command is a list of arguments"},
		"a typing error":    {pausing("[stop, '{nod}']"), "line 7, .*no placeholder {nod}.*node"},
		"another kind's":    {pausing("[stop, '{node}', '{delay_ms}']"), "line 7, .*pause has no placeholder"},
		"double braces":     {pausing("[stop, '{{node}}']"), "line 7, .*single braces"},
		"as the program":    {pausing("['{node}']"), "line 7, .*must name a program"},
		"in a script":       {pausing("[sh, -c, 'stop {node}']"), spliced},
		"as a script":       {pausing("[/bin/bash, -o, errexit, -ec, --, '{node}']"), spliced},
		"a remote script":   {pausing("[ssh, '{host}', 'systemctl stop {node}']"), spliced},
		"a nested shell":    {pausing("[kubectl, exec, '{node}', --, sh, -c, 'stop-{node}']"), spliced},
		"another language":  {pausing(`[python3, -c, 'stop("{node}")']`), spliced},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := read(t, c.text)
			require.Error(t, err)
			require.Regexp(t, `commands\.yaml: .*`+c.want, err.Error())
		})
	}
}

func TestPlaceholders(t *testing.T) {
	for command, want := range map[string][]string{
		`[stop, '{node}', '{address}', 'root@{host}', '--port={port}']`: {"stop", "one", "a:1", "root@a", "--port=1"},
		`[sh, -c, 'stop "$1" ${HOME} ${node}', sh, '{node}']`: {"sh", "-c", `stop "$1" ${HOME} ${node}`, "sh",
			"one"},
		`[kubectl, exec, -c, '{node}', -o, 'jsonpath={.a}', '{{end}}']`: {
			"kubectl", "exec", "-c", "one", "-o", "jsonpath={.a}", "{{end}}",
		},
	} {
		f, err := read(t, pausing(command))
		require.NoError(t, err)
		actions := (&Injector{File: f}).actions(execution.Injection{Kind: run.KindPause, Machines: []string{"n1"}})
		require.Len(t, actions, 1)
		require.Equal(t, want, actions[0].run.Arguments)
	}
}

func TestCovers(t *testing.T) {
	f := mustRead(t, "  kill: {run: [kill, '{node}'], undo: [start, '{node}']}")
	for name, want := range map[string]string{
		"leader-killed":    "",
		"all-restarted":    "",
		"raft-port-closed": "cannot limit isolate to a port",
		"node-paused":      "has no commands for pause",
		"rolling-upgrade":  "has no commands for terminate; .* has no commands for upgrade",
		"moved-node":       "cannot inject move",
		"members-change":   "cannot inject add-node",
		"preempted":        "its delay affects the clients",
	} {
		scenario, err := scenarios.Find(name)
		require.NoError(t, err)
		if err := f.Covers(scenario.Plan); want == "" {
			require.NoError(t, err, name)
		} else {
			require.Regexp(t, want, err, name)
		}
	}
	datagrams := scenarios.Isolate(scenarios.Leader)
	datagrams.UDP = true
	require.ErrorContains(t, f.Covers(scenarios.Plan{{Fault: datagrams}}), "cannot limit isolate to UDP")
	halfOpen := scenarios.HalfOpen(scenarios.Cut(scenarios.Follower, scenarios.Leader))
	require.ErrorContains(t, f.Covers(scenarios.Plan{{Fault: halfOpen}}), "cannot make cut half-open")
}

func TestFindPrograms(t *testing.T) {
	f := mustRead(t, "  kill: {run: [sh, '{node}'], undo: [./start, '{node}']}")
	require.NoError(t, f.FindPrograms([]run.Kind{run.KindPause}))
	require.ErrorContains(t, f.FindPrograms([]run.Kind{run.KindKill}), "a command of kill cannot start")
	require.NoError(t, os.WriteFile(filepath.Join(f.folder, "start"), nil, 0o777))
	require.NoError(t, f.FindPrograms([]run.Kind{run.KindKill, run.KindRestart}))
}

// Whatever the file says, a placeholder adds nothing that a shell would interpret, and starts no option.
func FuzzRead(f *testing.F) {
	f.Add(pausing("[ssh, '{host}', stop, 'unit@{node}']"))
	f.Add(strings.Replace(pausing("[stop, '{node}']"), "two", "a.b/c@d", 1))
	f.Add(threeNodes + "faults: {cut: {run: [a, '{peer}', '{node}', '{action}'], undo: [b, '{peer_address}']}}")
	f.Add(`{"nodes": [{"address": "a:1"}], "faults": {"kill": {"run": [""]}}}`)
	f.Fuzz(func(t *testing.T, text string) {
		file, err := read(t, text)
		if err != nil {
			return
		}
		for kind, e := range file.Faults {
			for _, n := range file.Nodes {
				written := slices.Concat(e.Run, e.Undo)
				for i, argument := range written.expand(valuesOf(execution.Injection{Kind: kind}, n, n)) {
					if argument != written[i] && !strings.ContainsAny(written[i], "$") &&
						!strings.Contains(written[i], "{{") {
						require.Regexp(t, plainWord, argument)
						require.Equal(t, written[i][0] == '-', argument[0] == '-')
					}
				}
			}
		}
	})
}
