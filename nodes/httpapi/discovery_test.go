package httpapi

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/registry"
)

// Prometheus finds all instances, those of a namespace or those of a service, with labels that it takes.
func TestDiscovery(t *testing.T) {
	for _, profile := range []registry.Profile{registry.Nacos1, registry.Nacos2} {
		n := newNodeOf(t, profile)
		for _, instance := range [][]string{
			{"serviceName=a", "ip=192.0.2.1", "port=80", `metadata={"my.zone-id":"1","2nd":"x"}`},
			{"serviceName=b", "ip=192.0.2.2", "port=81", "clusterName=c"},
			{"serviceName=a", "ip=192.0.2.3", "port=82", "namespaceId=other"},
		} {
			status, body := n.ask(t, "POST", instancePath, instance...)
			require.Equal(t, 200, status, body)
		}
		const (
			a     = `{"targets":["192.0.2.1:80"],"labels":{"__meta_clusterName":"DEFAULT","my_zone_id":"1","_2nd":"x"}}`
			b     = `{"targets":["192.0.2.2:81"],"labels":{"__meta_clusterName":"c"}}`
			other = `{"targets":["192.0.2.3:82"],"labels":{"__meta_clusterName":"DEFAULT"}}`
		)
		for path, want := range map[string]string{
			"": "[" + other + "," + a + "," + b + "]", "/namespaceId/public": "[" + a + "," + b + "]",
			"/namespaceId/public/service/b": "[" + b + "]",
			"/namespaceId/none":             "[]",
		} {
			status, body := n.ask(t, "GET", "/nacos/prometheus"+path)
			require.Equal(t, 200, status)
			require.JSONEq(t, want, body, path)
		}
	}
}

// Names are looked for by regular expressions, in all namespaces unless one is named.
func TestSearch(t *testing.T) {
	n := newNodeOf(t, registry.Nacos2)
	for _, service := range [][]string{
		{"serviceName=orders"}, {"serviceName=stock", "groupName=g"}, {"serviceName=orders", "namespaceId=other"},
	} {
		status, body := n.ask(t, "POST", instancePath, append(service, "ip=192.0.2.1", "port=80")...)
		require.Equal(t, 200, status, body)
	}
	_, body := n.ask(t, "GET", "/nacos/v1/ns/service/names", "expr=or.*s")
	require.JSONEq(t,
		`{"META-INF/services":{"public":["DEFAULT_GROUP@@orders"],"other":["DEFAULT_GROUP@@orders"]},"count":2}`, body)
	_, body = n.ask(t, "GET", "/nacos/v1/ns/service/names", "expr=k$", "namespaceId=public")
	require.JSONEq(t, `{"META-INF/services":{"public":["g@@stock"]},"count":1}`, body)
	_, body = n.ask(t, "GET", "/nacos/v1/ns/catalog/services", "pageNo=1", "pageSize=9", "serviceNameParam=^s.o",
		"groupNameParam=g")
	require.Contains(t, body, `"name":"stock"`)
	require.Contains(t, body, `"count":1`)
	status, body := n.ask(t, "GET", "/nacos/v1/ns/catalog/services", "pageNo=1", "pageSize=9", "serviceNameParam=(")
	require.Equal(t, 400, status, body)
}

// A client that subscribed at two nodes is listed once.
func TestSubscriberIsListedOnceOverAllNodes(t *testing.T) {
	peer := newNode(t, nil)
	n := newNode(t, func(o *Options) {
		o.Members = func() []Member { return []Member{{Address: o.Self}, {Address: peer.address}} }
	})
	orders := registry.Subscription{Service: model.Service{Namespace: "public", Group: "g", Name: "orders"}}
	require.NoError(t, n.Registry.SubscribeSocket(registry.Connection{IP: "127.0.0.1", Port: 5000}, orders))
	require.NoError(t, peer.Registry.SubscribeSocket(registry.Connection{IP: "127.0.0.1", Port: 5000}, orders))
	require.NoError(t, peer.Registry.SubscribeSocket(registry.Connection{IP: "127.0.0.1", Port: 5001}, orders))
	var body string
	for range 30 { // a peer that is too slow is skipped
		if _, body = n.ask(t, "GET", "/nacos"+subscribersPath, "serviceName=g@@orders"); strings.Contains(body,
			"5001") {
			break
		}
	}
	require.Contains(t, body, `"count":2`)
}

// Version 2 treats a blank page size as absent, where Nacos throws, and lists at most 500 names on a page.
func TestPageSizes(t *testing.T) {
	n := newNode(t, nil)
	for i := range 501 {
		require.NoError(t,
			n.Registry.MakeService(model.Service{Namespace: "public", Group: "g", Name: fmt.Sprint("#", i)}))
	}
	for size, want := range map[string]int{"": 20, " ": 20, "3": 3, "1000": 500} {
		_, body := n.ask(t, "GET", "/nacos/v2/ns/service/list", "groupName=g", "pageSize="+size)
		require.Equal(t, want, strings.Count(body, "#"), "pageSize=%q", size)
	}
}
