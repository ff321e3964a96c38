package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/loopback"
)

// requireSameNatively runs examples/nacos, which uses the official nacos-sdk-go, against three processes of muster's
// node. It must print the same as on simulated machines.
func requireSameNatively(t *testing.T, out string) {
	var simulated []string
	for _, line := range printedBy("nacos", out) {
		if !strings.HasPrefix(line, "— ended") {
			simulated = append(simulated, line)
		}
	}
	require.Equal(t, "the end", simulated[len(simulated)-1])
	require.Greater(t, len(simulated), 30)
	require.Equal(t, simulated, runNatively(t), "simulated, and then on this computer")
}

// printedBy returns what a machine printed, without the times.
func printedBy(machine, out string) []string {
	var lines []string
	for _, found := range regexp.MustCompile(`(?m)^ *[0-9.]+s +`+machine+` +(.*)$`).FindAllStringSubmatch(out, -1) {
		lines = append(lines, found[1])
	}
	return lines
}

// runNatively runs the example against three processes. It kills and restarts the first when the example asks.
func runNatively(t *testing.T) []string {
	folder := t.TempDir()
	registry, script := filepath.Join(folder, "registry"), filepath.Join(folder, "script")
	build(t, ".", registry, "./cmd/registry")
	build(t, filepath.Join("examples", "nacos"), script, ".")
	members, err := loopback.Addresses(3)
	require.NoError(t, err)
	start := func(number int) *exec.Cmd {
		node := exec.CommandContext(t.Context(), registry, "--addr", members[number-1], "--members",
			strings.Join(members, ","),
			"--data", filepath.Join(folder, fmt.Sprintf("n%d", number)))
		require.NoError(t, node.Start())
		t.Cleanup(func() {
			_ = node.Process.Kill() // it may have exited
			_ = node.Wait()
		})
		return node
	}
	first := start(1)
	start(2)
	start(3)
	for _, member := range members {
		require.Eventually(t, func() bool {
			conn, err := net.DialTimeout("tcp", member, time.Second)
			if err == nil {
				conn.Close()
			}
			return err == nil
		}, time.Minute, 100*time.Millisecond, "%s serves", member)
	}
	client := exec.CommandContext(t.Context(), script, "-servers", strings.Join(members, ","), "-folder",
		filepath.Join(folder, "sdk"))
	out, err := client.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, client.Start())
	var lines []string
	for scanner := bufio.NewScanner(out); scanner.Scan(); {
		lines = append(lines, scanner.Text())
		switch scanner.Text() {
		case "kill node 1 now":
			require.NoError(t, first.Process.Kill())
			_ = first.Wait() // killed
		case "restart node 1 now":
			start(1)
		}
	}
	require.NoError(t, client.Wait(), strings.Join(lines, "\n"))
	return lines
}

func build(t *testing.T, dir, to, what string) {
	command := exec.Command("go", "build", "-o", to, what)
	command.Dir = dir
	if dir != "." {
		command.Env = append(os.Environ(), otherModule)
	}
	output, err := command.CombinedOutput()
	require.NoError(t, err, string(output))
}
