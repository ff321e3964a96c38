package runbook

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
)

// standIns replace the programs that the examples run. They keep a node's faults in the file state.
var standIns = map[string]string{
	"ssh":  `shift 2; exec sh -c "$*"`,
	"sudo": `[ ! -e refuse ] && exec "$@"`,
	"iptables": `verb=$2; shift 3; rule="$*;"
		case $verb$state in
		-I*) echo "$rule$state" >state ;;
		-D*"$rule"*) echo "${state%%"$rule"*}${state#*"$rule"}" >state ;;
		-S* | -C*"$rule"*) ;;
		*) exit 1 ;;
		esac`,
	"tc": `case $1-$2 in
		qdisc-add) [ -z "$state" ] && echo "htb $7" >state ;;
		filter-add) echo "$state pref $8 ${15}" >state ;;
		filter-del) echo "${state% pref $8 *}" >state ;;
		qdisc-del) echo >state ;;
		qdisc-show) echo "$state" ;;
		filter-show) echo "${state#htb 6d75:}" ;;
		esac`,
	"cksum": `echo 41 9`,
	"grep":  `read -r line; case $line in *"$1"*) ;; *) exit 1 ;; esac`,
	// The unit has Restart=always, so it stays down only after systemd has read a drop-in.
	"mkdir": `true`,
	"tee":   `while read -r line; do [ "$line" != Restart=no ] || echo held >written; done`,
	"rm":    `echo >written`,
	"systemctl": `case $1 in
		daemon-reload) read -r hold <written; echo "$hold" >state ;;
		kill | stop) [ -z "$state" ] || echo down >state ;;
		start) [ -z "$state" ] ;;
		esac`,
	"date": `echo 1`,
	// A pod runs unless its image is another than that of its StatefulSet. The kubelet starts no ephemeral container
	// while it stops another.
	"kubectl": `shift 2; [ ! -e refuse ] && case $1-$2 in
		set-image) [ "$4" = etcd=usual ] && echo >state || echo "${4#etcd=}" >state ;;
		debug-*) [ -z "$state" ] ;;
		get-pod/*) echo "${state:-usual}" ;;
		get-*) echo usual ;;
		esac`,
	"docker": `[ ! -e refuse ] && case $1 in
		pause) echo true >state ;;
		unpause) [ -n "$state" ] && echo >state ;;
		inspect) echo "${state:-false}" ;;
		esac`,
}

func TestExamplesUndoOnlyTheirOwnFaults(t *testing.T) {
	// The commands can find nothing but the stand-ins and a shell.
	bin := t.TempDir()
	require.NoError(t, os.Symlink("/bin/sh", filepath.Join(bin, "sh")))
	for name, script := range standIns {
		script = "#!/bin/sh\nread -r state <state\n" + script
		require.NoError(t, os.WriteFile(filepath.Join(bin, name), []byte(script), 0o755))
	}
	t.Setenv("PATH", bin)
	const examples, own = "../../../examples/commands/", "-m comment --comment muster -d peer "
	systemd, err := Read(examples+"systemd.yaml", []string{"10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"})
	require.NoError(t, err)
	compose, err := Read(examples+"compose.jsonc", []string{"127.0.0.1:8848", "127.0.0.1:8858", "127.0.0.1:8868"})
	require.NoError(t, err)
	kubernetes, err := Read(examples+"kubernetes.yaml",
		[]string{"etcd-0.etcd.registry:2379", "etcd-1.etcd.registry:2379", "etcd-2.etcd.registry:2379"})
	require.NoError(t, err)

	rejecting := scenarios.Plan{{Fault: scenarios.Rejecting(scenarios.Isolate(scenarios.Leader))}}
	require.NoError(t, systemd.Covers(rejecting))
	require.ErrorContains(t, kubernetes.Covers(rejecting), "must use {action}")

	for _, c := range []struct {
		file                   *File
		kind                   run.Kind
		action, before, during string
	}{
		{systemd, run.KindCut, "DROP", "-d peer -j DROP;", own + "-j DROP;-d peer -j DROP;"},
		{systemd, run.KindCut, "REJECT", "", own + "-p tcp -j REJECT --reject-with tcp-reset;" + own + "-j REJECT;"},
		{systemd, run.KindSlowLink, "", "", "htb 6d75: pref 42 peer"},
		{systemd, run.KindSlowLink, "", "htb 6d75: pref 7 other", "htb 6d75: pref 7 other pref 42 peer"},
		{systemd, run.KindSlowLink, "", "qdisc htb 1: root", "qdisc htb 1: root"},
		{systemd, run.KindKill, "", "", "down"},
		{systemd, run.KindTerminate, "", "", "down"},
		{kubernetes, run.KindKill, "", "", "muster.invalid/down"},
		{kubernetes, run.KindTerminate, "", "", "muster.invalid/down"},
		{compose, run.KindPause, "", "", "true"},
	} {
		t.Chdir(t.TempDir())
		check := func(command template, succeeds bool, want string) {
			t.Helper()
			words := command.expand(map[string]string{
				"node": "node", "host": "host", "peer_host": "peer", "action": c.action, "delay_ms": "5",
			})
			out, err := exec.Command(words[0], words[1:]...).CombinedOutput()
			require.Equal(t, succeeds, err == nil, "%q: %v: %s", words, err, out)
			state, err := os.ReadFile("state")
			require.NoError(t, err)
			require.Equal(t, want, strings.TrimSpace(string(state)), "%q", words)
		}
		fault := c.file.Faults[c.kind]
		require.NoError(t, os.WriteFile("state", []byte(c.before), 0o666))
		check(fault.Run, c.during != c.before, c.during)
		check(fault.Undo, true, c.before)
		check(fault.Undo, true, c.before)
		require.NoError(t, os.WriteFile("refuse", nil, 0o666))
		check(fault.Undo, false, c.before) // it must stay in the journal
	}
}
