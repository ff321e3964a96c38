package consulclient_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/consul/consulclient"
	"muster/registries/registrytest"
)

// A real cluster of three does what the workload asks of a registry.
func TestConsulDriver(t *testing.T) {
	slow.Test(t, "it runs a real cluster")
	registrytest.Holds(t, consulclient.Registry{}, registrytest.Cluster(t, consulclient.Registry{}), 2*time.Second)
}

// laggingLeader is a Consul server that has just been elected: only consistent reads show the instance, at node n2.
type laggingLeader struct {
	requests []*http.Request
	removed  []string
}

func (l *laggingLeader) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	l.requests = append(l.requests, r)
	switch {
	case strings.HasPrefix(r.URL.Path, "/v1/agent/"):
		http.NotFound(w, r)
	case r.URL.Path == "/v1/catalog/deregister":
		var entry struct{ Node string }
		if err := json.NewDecoder(r.Body).Decode(&entry); err == nil {
			l.removed = append(l.removed, entry.Node)
		}
	case r.URL.Query().Has("consistent"):
		fmt.Fprintf(w, `[{"Node": "n2", "ServiceID": "%s-10.1.0.1:80"}]`, path.Base(r.URL.Path))
	default:
		fmt.Fprint(w, "[]")
	}
}

// An acknowledged deregistration was sent, and no request carries the user's own Consul settings.
func TestDeregisterAtALaggingLeader(t *testing.T) {
	for _, name := range []string{"CONSUL_HTTP_TOKEN", "CONSUL_NAMESPACE", "CONSUL_PARTITION"} {
		t.Setenv(name, "private")
	}
	for node, ephemeral := range map[string]bool{"n2": true, "public-external-10.1.0.1": false} {
		var leader laggingLeader
		server := httptest.NewServer(&leader)
		client, err := consulclient.Registry{}.Connect(registries.Options{
			Nodes: []string{server.Listener.Addr().String()}, Timeout: time.Minute,
		})
		require.NoError(t, err)
		err = client.Deregister(t.Context(), 0, model.Service{Namespace: "public", Group: "g", Name: "orders"},
			model.Instance{IP: "10.1.0.1", Port: 80, Ephemeral: ephemeral})
		client.Close()
		server.Close()
		require.NoError(t, err)
		require.Equal(t, []string{node}, leader.removed)
		for _, request := range leader.requests {
			require.NotContains(t, fmt.Sprint(request.URL, request.Header), "private")
		}
	}
}

func TestRemoveNamespaceLeavesOtherNodes(t *testing.T) {
	type entry struct{ Node string }
	var removed []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			_ = json.NewEncoder(w).Encode([]entry{
				{Node: "muster-a-external-10.2.0.1"}, {Node: "muster-ab-external-10.2.0.1"}, {Node: "database"},
			})
			return
		}
		var request entry
		_ = json.NewDecoder(r.Body).Decode(&request)
		removed = append(removed, request.Node)
	}))
	defer server.Close()
	options := registries.Options{Nodes: []string{server.Listener.Addr().String()}}
	connected, err := consulclient.Registry{}.Connect(options)
	require.NoError(t, err)
	defer connected.Close()
	remover := connected.(interface {
		RemoveNamespace(ctx context.Context, node int, namespace string) error
	})
	require.NoError(t, remover.RemoveNamespace(t.Context(), 0, "muster-a"))
	require.Equal(t, []string{"muster-a-external-10.2.0.1"}, removed)
}

func TestAnEarlierRegistrationIsNotRenewed(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }))
	defer server.Close()
	address := server.Listener.Addr().String()
	client, err := consulclient.Registry{}.Connect(registries.Options{Nodes: []string{address, address}})
	require.NoError(t, err)
	defer client.Close()
	service, instance := model.Service{Name: "orders"}, model.Instance{IP: "10.1.0.1", Port: 80, Ephemeral: true}
	for _, agent := range []int{0, 1, 0} {
		require.NoError(t, client.Register(t.Context(), agent, service, instance))
		require.NoError(t, client.Renew(t.Context(), agent, service, instance))
		require.ErrorIs(t, client.Renew(t.Context(), 1-agent, service, instance), registries.ErrNotRegistered)
	}
}

func TestListsReportWhatTheySkip(t *testing.T) {
	entry := func(port, index int, status string) string {
		return fmt.Sprintf(`{"Node": {}, "Checks": [{"Status": "passing"}, {"Status": %q}], "Service": {"ID": "%d",
			"Port": %[2]d, "ModifyIndex": %d, "Meta": {"muster-weight": "%[3]d"}}}`, status, port, index)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		entries := []string{entry(80, 1, "passing"), entry(80, 2, "passing")}
		if !r.URL.Query().Has("passing") {
			entries = append(entries, entry(80, 3, "critical"), entry(81, 4, "critical"))
		}
		fmt.Fprintf(w, "[%s]", strings.Join(entries, ","))
	}))
	defer server.Close()
	client, err := consulclient.Connect(registries.Options{Nodes: []string{server.Listener.Addr().String()}})
	require.NoError(t, err)
	defer client.Close()
	listing, err := client.(registries.Skipper).ListAll(t.Context(), 0, model.Service{Name: "orders"}, model.ReadLocal)
	require.NoError(t, err)
	instance := func(port int, weight float64, healthy bool) model.Instance {
		return model.Instance{Port: port, Weight: weight, Healthy: healthy, Enabled: true, Ephemeral: true}
	}
	require.Equal(t, registries.Listing{
		Instances: []model.Instance{instance(80, 2, true)},
		Skipped:   []model.Instance{instance(81, 4, false), instance(80, 3, false), instance(80, 1, true)},
	}, listing)
}
