package main

import (
	"bufio"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"muster/model"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/fetch"
	"muster/registries/known"
	"muster/registries/nacos"
)

// A paused node cannot react to anything, so it ends only if something else kills it.
func TestNoNodeOutlivesAKilledUp(t *testing.T) {
	slow.Test(t, "it starts nodes")
	up := exec.CommandContext(t.Context(), "muster", "up")
	up.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	up.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	up.Stderr = t.Output()
	output, err := up.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, up.Start())
	var nodes []unix.PollFd // each becomes readable when its process ends
	for lines := bufio.NewScanner(output); lines.Scan() && !strings.HasPrefix(lines.Text(), "Ctrl-C"); {
		list, found := strings.CutPrefix(lines.Text(), "Process IDs: ")
		if !found {
			continue
		}
		for number := range strings.SplitSeq(list, ", ") {
			id, err := strconv.Atoi(number)
			require.NoError(t, err)
			node, err := unix.PidfdOpen(id, 0)
			require.NoError(t, err)
			t.Cleanup(func() {
				_ = unix.PidfdSendSignal(node, unix.SIGKILL, nil, 0) // it is gone unless the test fails
				unix.Close(node)
			})
			nodes = append(nodes, unix.PollFd{Fd: int32(node), Events: unix.POLLIN})
		}
	}
	require.Len(t, nodes, 3)
	running := func() int {
		ended, err := unix.Poll(nodes, 0)
		if err != nil {
			return len(nodes)
		}
		return len(nodes) - ended
	}
	require.Equal(t, 3, running())
	require.NoError(t, unix.PidfdSendSignal(int(nodes[0].Fd), unix.SIGSTOP, nil, 0))

	require.NoError(t, syscall.Kill(-up.Process.Pid, syscall.SIGKILL)) // as kill -9 %1 does
	require.Eventually(t, func() bool { return running() == 0 }, 10*time.Second, 10*time.Millisecond)
	require.ErrorContains(t, up.Wait(), "killed")
}

// isolatedCluster is the cluster of a plain muster up, in a network namespace that has only a loopback interface.
type isolatedCluster struct {
	pid int
	// target is the value for --target.
	target string
}

// upInNamespace starts a registry. If that is nil, it starts what the flags name, or else muster's own nodes.
func upInNamespace(t *testing.T, registry registries.Registry, flags ...string) isolatedCluster {
	if output, err := exec.Command("unshare", "--net", "ip", "link", "set", "lo", "up").CombinedOutput(); err != nil {
		t.Skipf("SKIPPED: it needs root, unshare and iproute2: %v: %s", err, output)
	}
	livePrograms(t) // the namespace can download nothing
	arguments := []string{"--net", "sh", "-c", `ip link set lo up && exec muster up "$@"`, "sh"}
	if registry != nil {
		facts := registry.Facts()
		_, err := fetch.Registry(t.Context(), registry, facts.Versions[0], func(string) {})
		require.NoError(t, err)
		arguments = append(arguments, facts.Name)
	}
	up := exec.CommandContext(t.Context(), "unshare", append(arguments, flags...)...)
	up.Cancel = func() error { return up.Process.Signal(os.Interrupt) }
	pipe, err := up.StdoutPipe()
	require.NoError(t, err)
	up.Stderr = up.Stdout
	require.NoError(t, up.Start())
	t.Cleanup(func() { _ = up.Wait() }) // the context has interrupted it
	var output strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan() && !strings.HasPrefix(lines.Text(), "Ctrl-C"); {
		fmt.Fprintln(&output, lines.Text())
	}
	t.Log(output.String())
	_, members, ready := strings.Cut(output.String(), " is ready after ")
	require.True(t, ready)
	addresses := regexp.MustCompile(`127[.\d]+:\d+`).FindAllString(members, 3)
	return isolatedCluster{up.Process.Pid, strings.Join(addresses, ",")}
}

// run runs a command in the cluster's namespace, and returns its output. It must succeed.
func (c isolatedCluster) run(t *testing.T, arguments ...string) string {
	arguments = slices.Concat([]string{"--net", "--target", strconv.Itoa(c.pid)}, arguments)
	output, err := exec.CommandContext(t.Context(), "nsenter", arguments...).CombinedOutput()
	t.Logf("%s", output)
	require.NoError(t, err)
	return string(output)
}

// requireNoSilentExposure checks that only the ports of a registry's Facts.Exposed are not bound to loopback.
func (c isolatedCluster) requireNoSilentExposure(t *testing.T, declared int) {
	sockets := c.run(t, "ss", "--listening", "--tcp", "--numeric", "--no-header")
	require.NotEmpty(t, sockets)
	var exposed []string
	for line := range strings.Lines(sockets) {
		local, err := netip.ParseAddrPort(strings.Replace(strings.Fields(line)[3], "*", "[::]", 1))
		require.NoError(t, err)
		if !local.Addr().IsLoopback() {
			exposed = append(exposed, fmt.Sprint(local.Port()))
		}
	}
	require.Len(t, exposed, 3*declared)
}

// requireAnswers checks that the cluster serves muster's clients. It judges no timing, since the host may be busy.
func (c isolatedCluster) requireAnswers(t *testing.T, registry registries.Registry) {
	out := t.TempDir()
	scenario := editedScenario(t, "common", "lasts: 12s", "lasts: 45s", "stop: 11s", "stop: 40s",
		"operations_per_second: 20", "operations_per_second: 4", "  failover_probe: 500ms\n", "")
	output := c.run(t, "muster", "live", scenario,
		"--registry", registry.Facts().Name, "--target", c.target, "--out", out)
	require.NotContains(t, output, "is incomplete")
	require.Subset(t, successfulCalls(t, out, ""), []model.Call{model.Register, model.Heartbeat, model.Observe})
}

func TestUpNacos(t *testing.T) {
	slow.Test(t, "it fetches and starts three Java servers")
	cluster := upInNamespace(t, nacos.Registry{})
	cluster.requireNoSilentExposure(t, len(nacos.Registry{}.Facts().Exposed))
	cluster.requireAnswers(t, nacos.Registry{})
}

func TestUpEveryRegistry(t *testing.T) {
	slow.Campaign(t, "TestUp and TestUpNacos")
	for _, registry := range known.All() {
		t.Run(registry.Facts().Name, func(t *testing.T) {
			cluster := upInNamespace(t, registry)
			cluster.requireNoSilentExposure(t, 0)
			cluster.requireAnswers(t, registry)
		})
	}
}

// The namespace has an interface besides loopback, which leads nowhere.
func TestUpRefusesToExposeNacos(t *testing.T) {
	slow.Test(t, "it needs root, unshare and iproute2")
	const script = `ip link add one type veth peer name other && ip link set one up && exec muster up nacos`
	output, err := exec.CommandContext(t.Context(), "unshare", "--net", "sh", "-c", script).CombinedOutput()
	require.ErrorContains(t, err, "exit status 2")
	require.Contains(t, string(output), "Behind a firewall, add --insecure")
}
