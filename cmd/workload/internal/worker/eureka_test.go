package worker

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/registries"
	"muster/registries/eureka/eurekaclient"
)

// A client that merged or dropped entries would let a run meet listed_twice and live_unhealthy.
func TestEurekasDuplicateAndUnhealthyEntriesReachTheHistory(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		const entry = `{"ipAddr": %q, "status": %q, "metadata": {"muster-weight": "1"}}`
		fmt.Fprintf(w, `{"application": {"instance": [`+entry+","+entry+","+entry+`]}}`,
			"10.1.0.1", "UP", "10.1.0.2", "DOWN", "10.1.0.1", "UP")
	}))
	defer server.Close()
	options := registries.Options{Nodes: []string{server.Listener.Addr().String()}, Timeout: time.Minute}
	driver, err := eurekaclient.Registry{}.Connect(options)
	require.NoError(t, err)
	defer driver.Close()
	var output bytes.Buffer
	w := newWorker(t, 1, driverOf(driver, registries.Promises{}), &output)
	service := model.Service{Namespace: "public", Group: "g", Name: "orders"}
	w.Query(t.Context(), service, true, model.ReadLocal)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	require.ErrorIs(t, w.Driven.WatchAll(ctx, 0, service, func(list registries.Listing) {
		w.Learned(0, service, true, list.Instances)
		cancel()
	}), context.Canceled)

	shown := map[model.Call][]string{}
	for line := range bytes.Lines(output.Bytes()) {
		var r model.Record
		require.NoError(t, json.Unmarshal(line, &r))
		for _, i := range r.Instances {
			shown[r.Call] = append(shown[r.Call], fmt.Sprint(i.IP, " ", i.Healthy))
		}
	}
	want := []string{"10.1.0.1 true", "10.1.0.1 true", "10.1.0.2 false"}
	require.Equal(t, map[model.Call][]string{model.Query: want, model.Pushed: want}, shown)
}
