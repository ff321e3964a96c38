package node_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client/connected"
	"muster/nodes/loopback"
	"muster/nodes/node"
)

// The second registration follows at once, before the first one has been replicated.
func TestTheOtherKindIsRefusedAtEveryNode(t *testing.T) {
	addresses, err := loopback.Addresses(3)
	require.NoError(t, err)
	var starting sync.WaitGroup
	nodes := make([]*node.Node, len(addresses))
	errs := make([]error, len(addresses))
	for i, address := range addresses {
		starting.Go(func() {
			nodes[i], errs[i] = node.Start(t.Context(), node.Options{
				Address: address, Members: addresses, Data: t.TempDir(), Log: slog.New(slog.DiscardHandler),
				NoHealthChecks: true,
			})
		})
	}
	starting.Wait()
	var routes []func(service string, ephemeral bool) string
	for i, address := range addresses {
		require.NoError(t, errs[i])
		defer func() { require.NoError(t, nodes[i].Stop(t.Context())) }()
		sdk, err := connected.New(connected.Options{Servers: []string{address}})
		require.NoError(t, err)
		defer sdk.Close()
		overHTTP := func(service string, ephemeral bool) string {
			return ask(t, http.MethodPost, address,
				fmt.Sprintf("?serviceName=%s&ip=127.0.0.9&port=%d&ephemeral=%t", service, i+1, ephemeral))
		}
		overGRPC := func(service string, ephemeral bool) string {
			register := sdk.RegisterPersistent
			if ephemeral {
				register = sdk.Register
			}
			key := model.Service{Namespace: model.DefaultNamespace, Group: model.DefaultGroup, Name: service}
			instance := model.Instance{IP: "127.0.0.9", Port: i + 1, Cluster: "DEFAULT", Ephemeral: ephemeral}
			if answer := register(t.Context(), key, instance); answer.Err != nil {
				return answer.Err.Error()
			}
			return "ok"
		}
		routes = append(routes, overHTTP, overGRPC)
	}
	for i, first := range routes {
		for j, second := range routes {
			for _, ephemeral := range []bool{true, false} {
				service := fmt.Sprintf("s-%d-%d-%t", i, j, ephemeral)
				require.Equal(t, "ok", first(service, ephemeral), service)
				require.Contains(t, second(service, !ephemeral), "service, can't register", service)
			}
		}
	}
}
