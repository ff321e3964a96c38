package httpapi

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/client/login"
)

func clientOf(t *testing.T, n testNode, config client.Config) *client.Client {
	config.Nodes, config.Timeout = []string{"http://" + n.address}, time.Minute
	c, err := client.New(config)
	require.NoError(t, err)
	t.Cleanup(c.HangUp)
	return c
}

func TestADigestIsThatOfTheListWhichAClientGets(t *testing.T) {
	for api := 1; api <= 3; api++ {
		n := newNode(t, nil)
		c, orders := clientOf(t, n, client.Config{API: api}), serviceNamed("orders")
		var earlier []uint64
		for _, change := range [][]string{
			{"GET", instancePath + "/list"},
			{"POST", instancePath, "ip=10.0.0.2", "port=80", "healthy=false", `metadata={"b":"<2>","a":"é"}`},
			{"POST", instancePath, "ip=10.0.0.10", "port=80", "weight=0.25"},
			{"PUT", "/nacos/v1/ns/service", "protectThreshold=0.9"},
			{"PUT", instancePath, "ip=10.0.0.10", "port=80", "enabled=false"},
		} {
			status, body := n.ask(t, change[0], change[1], append(change[2:], "serviceName=orders")...)
			require.Equal(t, 200, status, body)
			n.Registry.FreshView(orders)
			list, answer := c.List(t.Context(), client.Only(0), orders, model.ReadLocal)
			require.NoError(t, answer.Err)
			others := []model.Service{serviceNamed("a b/c"), orders}
			_, digests, answer := c.ListWithDigests(t.Context(), client.Only(0), serviceNamed("other"), others)
			require.NoError(t, answer.Err)
			require.Equal(t, []uint64{model.Digest(nil), model.Digest(list)}, digests, "version %d: %v", api, change)
			require.NotContains(t, earlier, digests[1], "version %d: %v changes the list", api, change)
			earlier = append(earlier, digests[1])
		}
	}
}

func TestDigestsEndAtALimitOrWithoutPermission(t *testing.T) {
	var many []model.Service
	for i := range 1000 {
		many = append(many, serviceNamed(fmt.Sprint("s", i)))
	}
	c := clientOf(t, newNode(t, nil), client.Config{})
	_, digests, answer := c.ListWithDigests(t.Context(), client.Only(0), many[0], many)
	require.NoError(t, answer.Err)
	require.InDelta(t, 130, len(digests), 20, "as many as fit into 4 KiB")

	n := newNode(t, func(o *Options) { o.Auth = guard(t, o.Accounts) })
	session, err := login.New(login.Options{
		Nodes: []string{"http://" + n.address}, Name: "shop", Password: "shop", Timeout: time.Minute,
	})
	require.NoError(t, err)
	orders := serviceNamed("orders")
	others := slices.Concat([]model.Service{orders}, many[:1], []model.Service{orders})
	c = clientOf(t, n, client.Config{Session: session})
	_, digests, answer = c.ListWithDigests(t.Context(), client.Only(0), orders, others)
	require.NoError(t, answer.Err)
	require.Len(t, digests, 1)
}
