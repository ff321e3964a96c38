package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/search/requests"
	"muster/model/api"
	"muster/nodes/golden/replay"
)

// playerOf returns a player for a server that answers with the given function.
func playerOf(t *testing.T, answer func(*http.Request) string) *replay.Player {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, answer(r))
	}))
	t.Cleanup(server.Close)
	player, err := replay.NewPlayer([]string{strings.TrimPrefix(server.URL, "http://")})
	require.NoError(t, err)
	return player
}

// One of two servers forgets weights. A sequence of six requests shows it, and is reduced to two with only the
// necessary parameters.
func TestFindsAndReduces(t *testing.T) {
	server := func(forgets bool) *replay.Player {
		weights := map[string]string{}
		return playerOf(t, func(r *http.Request) string {
			ip, weight := r.FormValue("ip"), r.FormValue("weight")
			if r.Method == http.MethodPost {
				if ip != "" && weight != "" && !forgets {
					weights[ip] = weight
				}
				return "ok"
			}
			return fmt.Sprintf(`{"weight":%q,"lastRefTime":%d}`, weights[ip], len(weights))
		})
	}
	step := func(method string, query string) api.Step {
		request := &api.Request{Method: method, Path: "/nacos/v1/ns/instance"}
		require.NoError(t, json.Unmarshal([]byte(query), &request.Query))
		return api.Step{Request: request}
	}
	h := newHunt(1, nil, func(uint64) requests.Sequence {
		return requests.Sequence{
			step("GET", `{"ip":"198.18.0.1"}`),
			step("POST", `{"ip":"198.18.0.2","port":"80"}`),
			step("POST", `{"ip":"198.18.0.1","port":"80","weight":"2","serviceName":"s-${run}"}`),
			step("GET", `{"ip":"198.18.0.2"}`),
			step("GET", `{"ip":"198.18.0.1","port":"80"}`),
		}
	})
	h.theirs, h.ours = server(false), server(true)
	h.run(t.Context(), 0, 3)
	require.Equal(t, tally{Sequences: 3, Answers: 15, Alike: 12}, h.tally)
	kinds := h.worst()
	require.Len(t, kinds, 1)
	require.Equal(t, 3, kinds[0].Count)
	require.True(t, h.reduce(kinds[0]))
	require.Len(t, kinds[0].Shortest, 2)
	require.Equal(t, step("POST", `{"ip":"198.18.0.1","weight":"2"}`), kinds[0].Shortest[0])
	require.Equal(t, step("GET", `{"ip":"198.18.0.1"}`), kinds[0].Shortest[1])
}

// Ctrl-C stops the servers. Their answers after that do not count as differences.
func TestInterruptIsNotADifference(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	h := newHunt(1, nil, func(uint64) requests.Sequence {
		return requests.Sequence{{Request: &api.Request{Method: "GET", Path: "/nacos/v1/ns/instance"}}}
	})
	h.theirs = playerOf(t, func(*http.Request) string { return "ok" })
	h.ours = playerOf(t, func(*http.Request) string { interrupt(); return "shutting down" })
	h.run(ctx, 0, 3)
	require.Empty(t, h.worst())
}

// A known difference excuses only its own case.
func TestKnownDifferencesAreNarrow(t *testing.T) {
	const beat = "PUT /nacos/v1/ns/instance/beat: status 200 recorded, got 400"
	const lost = "a push NotifySubscriberRequest: no push arrived"
	emptyBatch := []json.RawMessage{
		[]byte(`{"grpc":{"json":{"instances":[]}},"response":{"type":"BatchInstanceResponse"}}`),
	}
	for _, test := range []struct {
		kind, step string
		earlier    []json.RawMessage
		known      bool
	}{
		{beat, `got "Param 'ip' is required."`, nil, true},
		{beat, `got "Param 'port' is illegal"`, nil, false},
		{lost, "", emptyBatch, true},
		{lost, "", nil, false},
	} {
		require.Equal(t, test.known, reason(knownInNacos2, test.kind, test.step, test.earlier) != "", "%+v", test)
	}
}

// A server that answers ok and keeps probing must not be sent instances.
func TestHealthChecksMustBeOff(t *testing.T) {
	for _, obeys := range []bool{true, false} {
		ctx, cancel := context.WithCancel(t.Context())
		var off, reads atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if obeys && r.URL.RawQuery == "entry=check&value=false" {
				off.Store(1)
			}
			if r.Method == http.MethodGet && reads.Add(1) == 2 {
				cancel()
			}
			fmt.Fprintf(w, `{"healthCheckEnabled":%t}`, off.Load() == 0)
		}))
		err := disableHealthChecks(ctx, server.Listener.Addr().String())
		cancel()
		server.Close()
		require.Equal(t, obeys, err == nil, err)
	}
}
