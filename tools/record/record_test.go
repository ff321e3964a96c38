package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/search/requests"
	"muster/nodes/golden/replay"
)

// playerOf returns a player for a server that always gives one answer.
func playerOf(t *testing.T, answer string) *replay.Player {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, answer)
	}))
	t.Cleanup(server.Close)
	player, err := replay.NewPlayer([]string{server.Listener.Addr().String()})
	require.NoError(t, err)
	return player
}

func TestARecordingMatchesOnlyTheLastRecordedServer(t *testing.T) {
	path := filepath.Join(t.TempDir(), "trial.json")
	first, last := playerOf(t, `{"weight":1}`), playerOf(t, `{"weight":2}`)
	f := generate(requests.Grammar{Seed: 1, Only: "http", Length: 2}, 2)
	for _, player := range []*replay.Player{first, last} {
		require.NoError(t, f.record(player))
		require.NoError(t, f.write(path))
		f = new(file)
		require.NoError(t, f.read(path))
	}
	require.Len(t, f.Cases, 2)
	for _, c := range f.Cases {
		require.Empty(t, last.Play(c))
		c.Steps = c.Steps[:1] // a read that differs is repeated for seconds
		require.NotEmpty(t, first.Play(c))
	}
}

// A server that answers ok and keeps probing must not be sent instances.
func TestHealthChecksMustBeOff(t *testing.T) {
	for _, obeys := range []bool{true, false} {
		ctx, cancel := context.WithCancel(t.Context())
		var isOff atomic.Bool
		var reads atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPut {
				isOff.Store(obeys && r.FormValue("entry") == "check" && r.FormValue("value") == "false")
				fmt.Fprint(w, "ok")
				return
			}
			if reads.Add(1) == 2 {
				cancel()
			}
			fmt.Fprintf(w, `{"healthCheckEnabled":%t}`, !isOff.Load())
		}))
		err := disableHealthChecks(ctx, server.Listener.Addr().String())
		cancel()
		server.Close()
		require.Equal(t, obeys, err == nil, err)
	}
}
