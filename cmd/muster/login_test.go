package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
)

// A missing login is reported at the first answer, before any load is sent.
func TestTargetThatNeedsALogin(t *testing.T) {
	asked := 0
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/operator/metrics") {
			return // it is public
		}
		asked++
		http.Error(w, "user not found!", http.StatusForbidden)
	}))
	defer node.Close()
	for _, arguments := range [][]string{
		{"conformance", "--target", strings.TrimPrefix(node.URL, "http://"), "--only", "v1-operator/cluster-",
			"--disposable"},
		{"live", "calm", "--target", node.URL, "--out", t.TempDir()},
	} {
		asked = 0
		code, stdout, stderr := invoke(t, arguments...)
		require.Equal(t, exit.Failed, code, arguments)
		require.Empty(t, stdout, arguments)
		require.Contains(t, stderr, "403 Forbidden; log in with --username", arguments)
		require.Equal(t, 1, asked, arguments)
	}
}
