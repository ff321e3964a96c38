package node_test

import (
	"encoding/binary"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/loopback"
	"muster/nodes/node"
	"muster/nodes/rpc"
)

// A firewall can tell each link between nodes on loopback by its addresses, and tell it from a client's by its port.
func TestLinksBetweenNodesHaveTheirAddressesAndPeerPorts(t *testing.T) {
	var addresses []string
	for range 3 { // each on a host of its own
		free, err := loopback.Addresses(1)
		require.NoError(t, err)
		addresses = append(addresses, free[0])
	}
	var starting sync.WaitGroup
	nodes := make([]*node.Node, len(addresses))
	errs := make([]error, len(addresses))
	for i, address := range addresses {
		starting.Go(func() {
			nodes[i], errs[i] = node.Start(t.Context(), node.Options{
				Address: address, Members: addresses, Data: t.TempDir(), Log: slog.New(slog.DiscardHandler),
				NoHealthChecks: true, ForwardToPeerPort: true,
			})
		})
	}
	starting.Wait()
	members := map[netip.Addr]int{} // their HTTP ports
	for i, address := range addresses {
		require.NoError(t, errs[i])
		defer func() { require.NoError(t, nodes[i].Stop(t.Context())) }()
		at := netip.MustParseAddrPort(address)
		members[at.Addr()] = int(at.Port())
	}
	for i := range 30 { // an update is served only by the instance's owner, so most are forwarded
		instance := fmt.Sprintf("?serviceName=orders&ip=10.0.0.%d&port=80", i)
		require.Equal(t, "ok", ask(t, http.MethodPost, addresses[i%3], instance))
		require.Equal(t, "ok", ask(t, http.MethodPut, addresses[i%3], instance+"&weight=2"))
	}

	table, err := os.ReadFile("/proc/net/tcp")
	require.NoError(t, err)
	seen := map[int]bool{}
	for line := range strings.Lines(string(table)) {
		var from, to [4]byte
		var fromIP, toIP uint32
		var number, fromPort, toPort int
		if _, err := fmt.Sscanf(line, "%d: %x:%x %x:%x", &number, &fromIP, &fromPort, &toIP, &toPort); err != nil {
			continue // the heading
		}
		binary.NativeEndian.PutUint32(from[:], fromIP)
		binary.NativeEndian.PutUint32(to[:], toIP)
		port, isToMember := members[netip.AddrFrom4(to)]
		_, isFromMember := members[netip.AddrFrom4(from)]
		switch offset := toPort - port; {
		case !isToMember:
		case offset == 0:
			require.False(t, isFromMember, "a node has connected to an HTTP port: %s", line)
		case offset == rpc.ClusterOffset || offset == rpc.RaftOffset:
			require.True(t, isFromMember, "a node has connected from another address: %s", line)
			seen[offset] = true
		}
	}
	require.Len(t, seen, 2)
}
