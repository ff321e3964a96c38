package replay

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/golden"
)

// A case that needs more nodes than the cluster has is skipped if it does not match.
func TestFewerNodesThanACaseNeeds(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/known" {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer server.Close()
	player, err := NewPlayer([]string{server.Listener.Addr().String()})
	require.NoError(t, err)
	for step, want := range map[string]golden.Outcome{
		`{"node":0,"request":{"method":"GET","path":"/known"},"response":{"status":200}}`:  golden.Strict,
		`{"node":2,"request":{"method":"GET","path":"/known"},"response":{"status":200}}`:  golden.Strict,
		`{"node":0,"request":{"method":"GET","path":"/absent"},"response":{"status":200}}`: golden.Different,
		`{"node":1,"request":{"method":"GET","path":"/absent"},"response":{"status":200}}`: golden.Skipped,
	} {
		var r golden.Result
		player.judge(&r, golden.Case{Steps: []json.RawMessage{json.RawMessage(step)}}, Order{})
		require.Equal(t, want, r.Outcome, "%s: %v", step, r.Differences)
	}
}
