package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client"
	"muster/nodes/loopback"
	"muster/registries/etcd"
	"muster/registries/registrytest"
)

// usersCluster is a running cluster with a user's data.
type usersCluster struct {
	// flags select it for muster live.
	flags []string
	// read returns all its data, as lines.
	read func() []string
}

// The user has chosen the names and addresses that the catalog, the scripts and the trial before a run use.
var (
	usersNamespaces = []string{"public", "prod", "staging", "kept", "created", "deleted", "muster-check"}
	usersNames      = []string{
		"ephemeral-1", "persistent-1", "probed-1", "failover-probe", "check", "orders", "hidden",
		model.SteadyEphemeral, model.SteadyPersistent,
	}
	usersHosts = []string{"10.2.0.1", "10.3.0.1"}
)

func usersServices() (services []model.Service) {
	for _, namespace := range usersNamespaces {
		for _, name := range usersNames {
			services = append(services, model.Service{Namespace: namespace, Group: model.DefaultGroup, Name: name})
		}
	}
	return services
}

// usersNode starts muster's node, and fills it.
func usersNode(t *testing.T) usersCluster {
	addresses, err := loopback.Addresses(1)
	require.NoError(t, err)
	ctx, address, route := t.Context(), addresses[0], client.Only(0)
	node := exec.CommandContext(ctx, livePrograms(t).Registry, "--addr", address, "--members", address,
		"--data", t.TempDir(), "--insecure", "--health-checks=false")
	require.NoError(t, node.Start())
	t.Cleanup(func() { _ = node.Wait() }) // the context has killed it
	c, err := client.New(client.Config{Nodes: []string{"http://" + address}, Timeout: time.Minute})
	require.NoError(t, err)
	require.Eventually(t, func() bool { return c.CreateNamespace(ctx, route, "up").Err == nil },
		time.Minute, 50*time.Millisecond)
	for _, namespace := range usersNamespaces[1:] {
		require.NoError(t, c.CreateNamespace(ctx, route, namespace).Err)
	}
	services := usersServices()
	for _, service := range services {
		for _, host := range usersHosts {
			instance := model.Instance{IP: host, Port: 8080, Cluster: model.DefaultCluster, Weight: 7, Enabled: true}
			require.NoError(t, c.Register(ctx, route, service, instance).Err)
		}
	}
	return usersCluster{[]string{"--target", address}, func() []string {
		get := func(path string) string { return request(t, http.MethodGet, "http://"+address+"/nacos/v1"+path, "") }
		// The counts show what is left in a namespace that the test cannot list.
		var counts struct{ ServiceCount, InstanceCount int }
		require.NoError(t, json.Unmarshal([]byte(get("/ns/operator/metrics?onlyStatus=false")), &counts))
		require.GreaterOrEqual(t, counts.ServiceCount, len(services))
		lines := []string{fmt.Sprintf("%+v", counts), get("/console/namespaces"), get("/ns/operator/switches")}
		for _, service := range services {
			instances, answer := c.List(ctx, route, service, model.ReadLinearizable)
			require.NoError(t, answer.Err)
			settings := get("/ns/service?namespaceId=" + service.Namespace + "&serviceName=" + service.Name)
			lines = append(lines, fmt.Sprintf("%s %+v", settings, instances))
		}
		return lines
	}}
}

// usersEtcd starts a cluster of etcd, and fills it.
func usersEtcd(t *testing.T) usersCluster {
	addresses := registrytest.Cluster(t, etcd.Registry{})
	call := func(method string, fields map[string][]byte) string {
		body, err := json.Marshal(fields)
		require.NoError(t, err)
		return request(t, http.MethodPost, "http://"+addresses[0]+"/v3/kv/"+method, string(body))
	}
	for _, service := range usersServices() {
		for _, host := range usersHosts {
			call("put", map[string][]byte{
				"key":   fmt.Appendf(nil, "%s/%s:8080", service, host),
				"value": fmt.Appendf(nil, `{"Addr": "%s:8080", "Metadata": {"weight": 7, "lasting": true}}`, host),
			})
		}
	}
	return usersCluster{[]string{"--registry", "etcd", "--target", strings.Join(addresses, ",")}, func() []string {
		var all struct {
			Kvs []struct {
				Key, Value []byte
				Revision   string `json:"mod_revision"`
			}
		}
		require.NoError(t, json.Unmarshal([]byte(call("range", map[string][]byte{"key": {0}, "range_end": {0}})), &all))
		require.NotEmpty(t, all.Kvs)
		var held struct{ Leases []struct{ ID string } }
		leases := request(t, http.MethodPost, "http://"+addresses[0]+"/v3/lease/leases", "{}")
		require.NoError(t, json.Unmarshal([]byte(leases), &held))
		lines := []string{fmt.Sprint("leases: ", held.Leases)}
		for _, pair := range all.Kvs {
			lines = append(lines, fmt.Sprintf("%s", pair))
		}
		return lines
	}}
}

// request returns the body of a successful answer.
func request(t *testing.T, method, url, body string) string {
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	require.NoError(t, err)
	answer, err := http.DefaultClient.Do(r)
	require.NoError(t, err)
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, answer.StatusCode, "%s: %s", url, text)
	return string(text)
}
