package consulclient

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/registries"
	"muster/registries/registrytest"
)

// firstRequest returns the first request that a call of a new client sends.
func firstRequest(t *testing.T, load model.Load, call func(context.Context, registries.Client)) *http.Request {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	requests := make(chan *http.Request, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests <- r
		http.Error(w, "enough", http.StatusInternalServerError)
	}))
	defer server.Close()
	connected, err := Connect(registries.Options{
		Nodes: []string{server.Listener.Addr().String()}, Timeout: time.Minute, WatchesLeader: load.WatchesLeader(),
	})
	require.NoError(t, err)
	defer connected.Close()
	call(ctx, connected)
	return <-requests
}

func TestEachReadModeIsOneOfConsuls(t *testing.T) {
	for mode, query := range map[model.ReadMode]string{
		model.ReadLocal: "stale=", model.ReadLinearizable: "consistent=", Registry{}.Facts().Library.Read: "",
	} {
		request := firstRequest(t, model.Load{}, func(ctx context.Context, c registries.Client) {
			_, _ = c.List(ctx, 0, model.Service{Name: "orders"}, mode)
		})
		assert.Equal(t, query, request.URL.RawQuery, mode)
	}
}

func TestEveryChangedOptionOfAWatchIsDeclared(t *testing.T) {
	for _, mode := range []model.ReadMode{model.ReadLocal, model.ReadLeader} {
		load := model.Load{EphemeralReadModes: []model.ReadMode{mode}}
		request := firstRequest(t, load, func(ctx context.Context, c registries.Client) {
			_ = c.Watch(ctx, 0, model.Service{Name: "orders"}, func([]model.Instance) {})
		})
		declared := registrytest.Declared(Registry{}, load)
		query := request.URL.Query()
		wait, err := time.ParseDuration(query.Get("wait"))
		require.NoError(t, err)
		assert.Equal(t, wait.String(), declared["WaitTime"].Value)
		assert.Equal(t, mode == model.ReadLocal, query.Has("stale"))
		assert.Equal(t, fmt.Sprint(query.Has("stale")), declared["AllowStale"].Value)
		assert.Equal(t, fmt.Sprint(request.Header.Get("Accept-Encoding") == ""), declared["DisableCompression"].Value)
		query.Del("wait")
		query.Del("stale")
		assert.Empty(t, query, "these parameters are not declared")
	}
}
