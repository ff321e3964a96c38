package fit_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/fit"
	"muster/scenarios"
)

func TestTimesThatExcludeEachOtherAreRefused(t *testing.T) {
	for _, c := range []struct{ registry, text, want string }{
		{"", "load: {lease: 3s, heartbeat_interval: 5s}", "heartbeat_interval is 5s, but the lease is 3s"},
		{"", "load: {heartbeat_interval: 30s}", "the lease is 30s"},
		{"", "load: {unhealthy_after: 4s, heartbeat_interval: 5s}", "an instance is unhealthy is 4s"},
		{"", "load: {}\nbounds: {max_lease: 4s}", "the longest lease is 4s"},
		{"etcd", "load: {heartbeat_interval: 20s}", "the lease is 15s"},
		{"consul", "load: {lease: 10s, heartbeat_interval: 12s}", "the lease is 10s"},
		{"", "load: {}\nbounds: {unhealthy_after: 40s}", "must be at most bounds.removed_after, which is 30s"},
		{"", "load: {}\nbounds: {empty_service: 30s}", "must be at most bounds.empty_service"},

		{"", "load: {lease: 3s}", ""},
		{"", "load: {}\nbounds: {max_lease: 4s}\nobjectives: {live_missing: 0s}", ""},
		{"", "load: {protocol: grpc, heartbeat_interval: 1m}", ""},
		{"", "load: {persistent_clients: 2, heartbeat_interval: 1m}", ""},
		{"etcd", "load: {lease: 60s, heartbeat_interval: 20s}", ""},
	} {
		path := filepath.Join(t.TempDir(), "ours.yaml")
		require.NoError(t, os.WriteFile(path, []byte(c.text), 0o666))
		read, err := scenarios.ReadFile(path)
		require.NoError(t, err)
		require.NoError(t, read[0].Validate(), "a stored run must still open")
		if _, _, err = fit.Adapt(describe(t, Spec{Registry: c.registry}), read[0]); c.want == "" {
			assert.NoError(t, err, c.text)
		} else {
			assert.ErrorContains(t, err, c.want, c.text)
		}
	}
}
