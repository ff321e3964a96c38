package zookeeperclient_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/registrytest"
	"muster/registries/zookeeper/zookeeperclient"
)

// A real ensemble of three does what the workload asks of a registry. Its sessions last 4 s at least.
func TestZooKeeperDriver(t *testing.T) {
	slow.Test(t, "it runs a real cluster")
	registry := zookeeperclient.Registry{}
	registrytest.Holds(t, registry, registrytest.Cluster(t, registry), 4*time.Second)
}

// A client reads its latest write at whichever node it turns to, since its one session moves there.
func TestTheSessionMovesWithTheClient(t *testing.T) {
	slow.Test(t, "it runs a real cluster")
	registry := zookeeperclient.Registry{}
	nodes := registrytest.Cluster(t, registry)
	connect := func() registries.Client {
		client, err := registry.Connect(registries.Options{Nodes: nodes, Lease: 40 * time.Second, Timeout: time.Minute})
		require.NoError(t, err)
		t.Cleanup(client.Close)
		return client
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	service := model.Service{Namespace: "public", Group: "g", Name: "orders"}
	instance := model.Instance{IP: "10.1.0.1", Port: 80, Ephemeral: true}
	require.NoError(t, connect().Register(ctx, 0, service, instance))
	client := connect() // it takes over the znode of the other session
	for i := range 12 {
		instance.Weight = float64(i)
		require.NoError(t, client.Register(ctx, i%len(nodes), service, instance))
		listed, err := client.List(ctx, (i+1)%len(nodes), service, model.ReadLocal)
		require.NoError(t, err)
		require.Len(t, listed, 1)
		require.Equal(t, instance.Weight, listed[0].Weight)
		require.NoError(t, client.Renew(ctx, (i+1)%len(nodes), service, instance))
	}
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		total := 0
		for _, node := range nodes {
			total += connections(t, node)
		}
		require.Equal(t, 2, total, "each client has one connection")
	}, 20*time.Second, 100*time.Millisecond)
}

// connections returns the number of a server's client connections, apart from the one that asks.
func connections(t require.TestingT, node string) (n int) {
	conn, err := net.Dial("tcp", node)
	require.NoError(t, err)
	defer conn.Close()
	_, err = io.WriteString(conn, "srvr")
	require.NoError(t, err)
	text, err := io.ReadAll(conn)
	require.NoError(t, err)
	_, count, _ := strings.Cut(string(text), "Connections: ")
	_, err = fmt.Sscan(count, &n)
	require.NoError(t, err)
	return n - 1
}
