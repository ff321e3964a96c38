package conformance_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/conformance"
	"muster/nodes/golden"
	"muster/scenarios"
)

// A registry that rejects every authenticated request is compatible in the cases that Nacos rejects too.
func TestReplayAgainstTarget(t *testing.T) {
	var strangers atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/auth/login") &&
			r.FormValue("username")+r.FormValue("password") == "annwalnut" {
			io.WriteString(w, `{"accessToken":"here","tokenTtl":18000}`)
			return
		}
		if r.Header.Get("Authorization") != "Bearer here" {
			strangers.Add(1)
		}
		w.WriteHeader(http.StatusBadRequest)
	}))
	defer server.Close()
	target := conformance.Target{
		Nodes: []string{server.Listener.Addr().String()}, Login: scenarios.Login{Name: "ann", Password: "walnut"},
	}

	var told, returned, recorded []string
	files := []string{"v2-errors", "v1-instance-errors"}
	results, err := target.Play(t.Context(), files, "missing-port", func(r golden.Result) {
		told = append(told, r.Name())
	})
	require.NoError(t, err)
	for _, r := range results {
		returned = append(returned, r.Name())
		require.NotEqual(t, golden.Strict, r.Outcome, r.Name())
	}
	for _, file := range files {
		cases, err := golden.Read(file)
		require.NoError(t, err)
		for _, c := range cases {
			if strings.Contains(c.ID, "missing-port") {
				recorded = append(recorded, file+"/"+c.ID)
			}
		}
	}
	require.NotEmpty(t, recorded)
	require.Equal(t, recorded, returned, "in the recordings' order")
	require.ElementsMatch(t, recorded, told)
	require.Zero(t, strangers.Load())

	_, err = conformance.Target{Nodes: target.Nodes}.Play(t.Context(), []string{"v9"}, "", func(golden.Result) {})
	require.ErrorContains(t, err, `unknown recording "v9"`)
	_, err = conformance.Target{Nodes: []string{"127.0.0.1"}}.Play(t.Context(), files, "", func(golden.Result) {})
	require.ErrorContains(t, err, "missing port")
}
