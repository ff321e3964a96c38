package etcd

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/registries"
)

func TestASimulatedNodeHasRoomForItsLoad(t *testing.T) {
	members := []registries.Member{{Name: "n1", Host: "10.0.0.1", Ports: Registry{}.Facts().Ports}}
	asserts := map[string]string{"ETCD_VERIFY": "assert"}
	for _, test := range []struct {
		tuning registries.Tuning
		// ends is the end of the command line.
		ends     string
		verifies bool
	}{
		{registries.Tuning{Instances: 5000, Settings: asserts}, "--initial-cluster-state new", true},
		{registries.Tuning{Simulated: true, Instances: 200, Writes: 900}, "--quota-backend-bytes 4194304", false},
		{registries.Tuning{Simulated: true, Instances: 200, Settings: asserts}, "--quota-backend-bytes 4194304", true},
		{registries.Tuning{Simulated: true, Instances: 201, Settings: asserts}, "--quota-backend-bytes 4194304", false},
		{registries.Tuning{Simulated: true, Instances: 201, Writes: 8192}, "--quota-backend-bytes 8388608", false},
		{registries.Tuning{Simulated: true, Writes: 2048, LargeValues: true}, "--quota-backend-bytes 8388608", false},
		{registries.Tuning{Settings: map[string]string{"ETCD_VERIFY": "none"}}, "--initial-cluster-state new", false},
		{registries.Tuning{Simulated: true, Writes: 1e7}, "--quota-backend-bytes 134217728", false},
		{
			registries.Tuning{Simulated: true, Writes: 1e7, Settings: map[string]string{"quota-backend-bytes": "9"}},
			"--quota-backend-bytes=9", false,
		},
	} {
		command, err := Registry{}.TunedCommand(test.tuning, "", members, 0, "/data")
		require.NoError(t, err)
		require.Regexp(t, test.ends+"$", strings.Join(command.Arguments, " "))
		require.Equal(t, test.verifies, slices.Contains(command.Environment, "ETCD_VERIFY=assert"), test.tuning)
	}
}
