package eurekaclient_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/eureka/eurekaclient"
	"muster/registries/registrytest"
)

// Three real servers do what the workload asks of a registry.
func TestEurekaDriver(t *testing.T) {
	slow.Test(t, "it runs a real cluster")
	registrytest.Holds(t, eurekaclient.Registry{}, registrytest.Cluster(t, eurekaclient.Registry{}), 4*time.Second)
}

// A renewal names the latest registration's timestamp, by which a server detects that its copy is outdated.
func TestRenewalsNameTheLatestVersion(t *testing.T) {
	stamps := make(chan string, 4)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var body struct {
			Instance struct{ LastDirtyTimestamp json.Number }
		}
		if json.NewDecoder(r.Body).Decode(&body) == nil {
			stamps <- body.Instance.LastDirtyTimestamp.String()
		} else {
			stamps <- r.URL.Query().Get("lastDirtyTimestamp")
		}
	}))
	defer server.Close()
	client, err := eurekaclient.Registry{}.Connect(registries.Options{Nodes: []string{server.Listener.Addr().String()}})
	require.NoError(t, err)
	defer client.Close()
	service, instance := model.Service{Name: "orders"}, model.Instance{IP: "10.1.0.1", Port: 80}
	previous := ""
	for range 2 {
		require.NoError(t, client.Register(t.Context(), 0, service, instance))
		require.NoError(t, client.Renew(t.Context(), 0, service, instance))
		registered := <-stamps
		require.Greater(t, registered, previous)
		require.Equal(t, registered, <-stamps)
		previous = registered
	}
}

// Only an operator or the instance itself sets another status, but a list that has one must show it.
func TestAnInstanceThatIsNotUpIsUnhealthy(t *testing.T) {
	for status, healthy := range map[string]bool{"UP": true, "DOWN": false, "OUT_OF_SERVICE": false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			const answer = `{"application": {"instance": [{"status": %q, "metadata": {"muster-weight": "1"}}]}}`
			fmt.Fprintf(w, answer, status)
		}))
		options := registries.Options{Nodes: []string{server.Listener.Addr().String()}}
		client, err := eurekaclient.Registry{}.Connect(options)
		require.NoError(t, err)
		listed, err := client.List(t.Context(), 0, model.Service{Name: "orders"}, model.ReadLocal)
		client.Close()
		server.Close()
		require.NoError(t, err)
		require.Equal(t, healthy, listed[0].Healthy, status)
	}
}
