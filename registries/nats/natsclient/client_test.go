package natsclient_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/nats/natsclient"
	"muster/registries/registrytest"
)

// A real cluster of three does what the workload asks of a registry.
func TestNATSDriver(t *testing.T) {
	slow.Test(t, "it runs a real cluster")
	registrytest.Holds(t, natsclient.Registry{}, registrytest.Cluster(t, natsclient.Registry{}), 2*time.Second)
}

// Every list is complete, although all keys are overwritten meanwhile.
func TestListsWhileKeysAreOverwritten(t *testing.T) {
	slow.Test(t, "it runs a real cluster")
	registry := natsclient.Registry{}
	client, err := registry.Connect(registries.Options{
		Nodes: registrytest.Cluster(t, registry), Lease: time.Hour, Timeout: time.Minute,
	})
	require.NoError(t, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	var writers sync.WaitGroup
	defer writers.Wait()
	defer cancel()
	const instances = 8
	service := model.Service{Name: "orders"}
	for port := range instances {
		instance := model.Instance{IP: "10.1.0.1", Port: port, Ephemeral: true}
		require.NoError(t, client.Register(ctx, 0, service, instance))
		writers.Go(func() {
			for ctx.Err() == nil {
				_ = client.Renew(ctx, 0, service, instance) // a failed one leaves the key as it is
			}
		})
	}
	complete := func() bool {
		listed, err := client.List(ctx, 0, service, model.ReadLocal)
		return err == nil && len(listed) == instances
	}
	require.Eventually(t, complete, time.Minute, 10*time.Millisecond)
	for i := range 300 {
		require.True(t, complete(), "list %d", i)
	}
}
