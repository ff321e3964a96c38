package scenarios

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/verdict"
)

// withStep reads a file that has one step at 20 s, and further fields.
func withStep(t *testing.T, fault, fields string) ([]Scenario, error) {
	path := filepath.Join(t.TempDir(), "step.yaml")
	require.NoError(t, os.WriteFile(path, []byte("plan: [{at: 20s, fault: {"+fault+"}}]\n"+fields), 0o666))
	return ReadFile(path)
}

func TestWrongOperationsAreRefused(t *testing.T) {
	for _, c := range []struct{ fault, fields, says string }{
		{"kind: take-offline", "", `name a client in "on"`},
		{"kind: take-offline, on: [leader]", "", "name a client that registers, such as e1"},
		{"kind: take-offline, on: [e3]", "load: {ephemeral_clients: 2}", "only 2 ephemeral_clients"},
		{"kind: take-offline, on: [e1]", "load: {warm_up: 25s}", "after the clients start"},
		{"kind: take-offline, on: [p1]", "load: {operations_per_second: 0}", "operations_per_second is above 0"},
		{"kind: take-offline, on: [e1], weight: 0", "", `cannot have "weight"`},
		{"kind: set-weight, on: [e1]", "", "weight is missing"},
		{"kind: set-weight, on: [e1], weight: -1", "", "weight must be 0 or more"},
		{"kind: set-weight, on: [e1], weight: 20000", "", "weight must be at most 10000"},
		{"kind: set-threshold, on: [e1]", "", "threshold is missing"},
		{"kind: set-threshold, on: [e1], threshold: 50", "", "threshold must be at most 1"},
		{"kind: drain-node, on: [e1]", "", "name a node"},
		{"kind: drain-node, on: [all]", "", "must keep a node"},
		{"kind: drain-node, on: [leader]", "applications: {service: shop}", "without a load balancer"},
		{"kind: kill, on: [e1]", "", "its node is node-of:e1"},
	} {
		_, err := withStep(t, c.fault, c.fields)
		require.ErrorContains(t, err, c.says, c.fault)
	}
}

func TestDefaultsFollowOperations(t *testing.T) {
	read, err := withStep(t, "kind: set-weight, on: [e1, e2, e3, e12, p6], weight: 0", "")
	require.NoError(t, err)
	s := read[0]
	require.Equal(t, []int{3, 12, 6}, []int{s.Cluster.Nodes, s.Load.EphemeralClients, s.Load.PersistentClients})
	require.Contains(t, s.YAML(), "weight: 0}")
	require.Contains(t, s.Promised, verdict.Kept)
}
