package goldentest

import (
	"bytes"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/golden/replay"
	"muster/nodes/loopback"
)

// StartCluster runs three node processes with additional arguments until the test ends, and returns their addresses. It
// prefers the recorded addresses.
func StartCluster(t *testing.T, arguments ...string) []string {
	binary := filepath.Join(t.TempDir(), "registry")
	output, err := exec.Command("go", "build", "-o", binary, "muster/cmd/registry").CombinedOutput()
	require.NoError(t, err, "%s", output)
	nodes := replay.Recorded()
	if !loopback.AllFree(nodes) {
		nodes = freeAddresses(t)
	}
	for _, address := range nodes {
		command := exec.Command(binary, append([]string{
			"--addr", address, "--members", strings.Join(nodes, ","), "--data", t.TempDir(),
		}, arguments...)...)
		var log bytes.Buffer
		command.Stderr = &log
		require.NoError(t, command.Start())
		t.Cleanup(func() {
			require.NoError(t, command.Process.Signal(syscall.SIGTERM))
			require.NoError(t, command.Wait(), "%s did not shut down cleanly:\n%s", address, log.String())
			require.NotContains(t, log.String(), "panicked", "at %s", address)
		})
	}
	require.Eventually(t, func() bool { return ready(nodes) }, 2*time.Minute, 100*time.Millisecond,
		"the cluster has no leader")
	return nodes
}

// ready reports whether every node can create a service.
func ready(nodes []string) bool {
	for i, address := range nodes {
		url := "http://" + address + "/nacos/v1/ns/service?namespaceId=ready&serviceName=n" + strconv.Itoa(i)
		response, err := http.Post(url, "", nil)
		if err != nil {
			return false
		}
		response.Body.Close()
		if response.StatusCode >= http.StatusInternalServerError {
			return false
		}
	}
	return true
}

// freeAddresses returns three addresses with free ports below the ephemeral range. They use the recorded host, which
// appears in answers.
func freeAddresses(t *testing.T) []string {
	for range 100 {
		base := 12000 + rand.IntN(19000)
		var addresses []string
		for i := range 3 {
			addresses = append(addresses, "127.0.0.1:"+strconv.Itoa(base+10*i))
		}
		if loopback.AllFree(addresses) {
			return addresses
		}
	}
	require.Fail(t, "no free ports")
	return nil
}
