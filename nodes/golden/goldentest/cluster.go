package goldentest

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/golden/replay"
	"muster/nodes/loopback"
)

// patience is how long a cluster has to elect a leader, and a node to exit.
const patience = 2 * time.Minute

// StartCluster runs three node processes with additional arguments until the test ends, and returns their addresses. It
// prefers the recorded addresses.
func StartCluster(t *testing.T, arguments ...string) []string {
	binary := filepath.Join(t.TempDir(), "registry")
	output, err := exec.Command("go", "build", "-o", binary, "muster/cmd/registry").CombinedOutput()
	require.NoError(t, err, "%s", output)
	nodes := freeAddresses(t)
	var servers []*loopback.Server
	for _, address := range nodes {
		server, err := loopback.StartNode(binary, t.TempDir(), address, nodes, arguments...)
		require.NoError(t, err)
		servers = append(servers, server)
		t.Cleanup(func() {
			require.NoError(t, server.Stop(patience), "%s did not shut down cleanly:\n%s", address, server.Log())
			require.NotContains(t, server.Log(), "panicked", "at %s", address)
		})
	}
	hasLeader := func(ctx context.Context) error { return createServices(ctx, nodes) }
	require.NoError(t, loopback.Await(t.Context(), patience, 100*time.Millisecond, hasLeader, servers...))
	return nodes
}

// freeAddresses returns the recorded addresses, or others if those are taken. It keeps the recorded host, which appears
// in answers.
func freeAddresses(t *testing.T) []string {
	nodes := replay.Recorded()
	for attempt := 0; !loopback.AllFree(nodes); attempt++ {
		require.Less(t, attempt, 100, "no free ports for %d nodes", len(nodes))
		elsewhere, err := loopback.Addresses(len(nodes))
		require.NoError(t, err)
		for i := range nodes {
			host, port := netip.MustParseAddrPort(nodes[i]).Addr(), netip.MustParseAddrPort(elsewhere[i]).Port()
			nodes[i] = netip.AddrPortFrom(host, port).String()
		}
	}
	return nodes
}

// createServices creates a service at every node, which needs a leader.
func createServices(ctx context.Context, nodes []string) error {
	for i, address := range nodes {
		url := "http://" + address + "/nacos/v1/ns/service?namespaceId=ready&serviceName=n" + strconv.Itoa(i)
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, nil)
		if err != nil {
			return err
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		response.Body.Close()
		if response.StatusCode >= http.StatusInternalServerError {
			return fmt.Errorf("%s has no leader: %s", address, response.Status)
		}
	}
	return nil
}
