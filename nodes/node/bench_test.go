package node_test

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/connected"
	"muster/nodes/loopback"
	"muster/nodes/node"
)

// BenchmarkRequests measures round trips to a node over the loopback interface. The times include muster's own clients;
// -cpuprofile separates them from the node.
func BenchmarkRequests(b *testing.B) {
	const listedCount = 100
	ctx := b.Context()
	addresses, err := loopback.Addresses(1)
	require.NoError(b, err)
	n, err := node.Start(ctx, node.Options{
		Address: addresses[0], Data: b.TempDir(), Log: slog.New(slog.DiscardHandler), NoHealthChecks: true,
	})
	require.NoError(b, err)
	defer func() { require.NoError(b, n.Stop(ctx)) }()
	web, err := client.New(client.Config{Nodes: []string{"http://" + addresses[0]}, Timeout: time.Minute})
	require.NoError(b, err)
	sdk, err := connected.New(connected.Options{Servers: addresses})
	require.NoError(b, err)
	defer sdk.Close()

	service := func(name string) model.Service {
		return model.Service{Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: name}
	}
	instance := func(i int, ephemeral bool) model.Instance {
		ip := fmt.Sprintf("10.%d.%d.%d", i>>16&255, i>>8&255, i&255)
		return model.Instance{IP: ip, Port: 8080, Weight: 1, Healthy: true, Enabled: true, Ephemeral: ephemeral}
	}
	measure := func(name string, request func(i int) client.Answer) {
		b.Run(name, func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				require.NoError(b, request(i).Err)
			}
		})
	}
	listed := service("listed")
	for i := range listedCount {
		require.NoError(b, web.Register(ctx, client.Only(0), listed, instance(i, false)).Err)
	}
	require.Eventually(b, func() bool {
		instances, _ := web.List(ctx, client.Only(0), listed, model.ReadLocal)
		return len(instances) == listedCount
	}, time.Minute, 100*time.Millisecond)

	measure("list-http", func(int) client.Answer {
		_, answer := web.List(ctx, client.Only(0), listed, model.ReadLocal)
		return answer
	})
	measure("list-grpc", func(int) client.Answer {
		_, answer := sdk.List(ctx, listed, model.ReadLocal)
		return answer
	})
	measure("register-grpc", func(i int) client.Answer {
		return sdk.Register(ctx, service(fmt.Sprint("grpc-", i%200)), instance(i, true))
	})
	measure("register-http", func(i int) client.Answer {
		return web.Register(ctx, client.Only(0), service(fmt.Sprint("http-", i%200)), instance(i, true))
	})
	measure("register-persistent", func(i int) client.Answer {
		return web.Register(ctx, client.Only(0), service(fmt.Sprint("persistent-", i%200)), instance(i, false))
	})
}
