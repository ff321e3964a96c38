package scenarios

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBoundsOnSize(t *testing.T) {
	const (
		large = "ephemeral_clients: 10000, ephemeral_services: 250, subscribers: 500, observe_interval: 5s"
		kill  = "plan: [{at: 35s, fault: {kind: kill, on: [leader]}}]\nlasts: 75s"
	)
	for _, c := range []struct{ load, rest, want string }{
		{large + ", instances_per_client: 5", kill, ""},
		{large + ", instances_per_client: 5, protocol: grpc", kill, ""},
		{"ephemeral_clients: 10000, instances_per_client: 5, subscribers: 500", kill, ""},
		{"ephemeral_clients: 2, instances_per_client: 7", kill, ""},
		{"ephemeral_clients: 2, ephemeral_services: 3, instances_per_client: 4", kill,
			"it must be at most ephemeral_services, 3"},
		{large + ", instances_per_client: 101", kill, "instances_per_client must be at most 100"},
		{large + ", instances_per_client: 100", kill, "load.heartbeat_interval: the load asks for"},
		{"ephemeral_clients: 5001, ephemeral_services: 1", kill,
			"load.ephemeral_services: a service would have 5001 instances; the limit is 5000"},
		{large + ", persistent_clients: 10000, protocol: grpc", kill, "on one node"},
		{"ephemeral_clients: 4000, ephemeral_services: 1, subscribers: 1000", kill, "load.subscribers: the run would"},
		{large + ", instances_per_client: 5", "cluster: {nodes: 51}\n" + kill, "for its machines"},
		{large + ", operations_per_second: 50000", kill, "load.operations_per_second: the run would need about"},
		{large, "lasts: 45m", "for its history"},
		{"ephemeral_clients: 10000, observe_interval: 1m", "lasts: 45m", "of memory to be judged"},
		{large + ", instances_per_client: 5", "plan: [{at: 9s, fault: {kind: kill, on: [all]}}]\nlasts: 75s",
			"plan: the run would need"},
	} {
		_, err := decodeFile("own.yaml", fmt.Appendf(nil, "load: {%s}\n%s", c.load, c.rest))
		if c.want == "" {
			assert.NoError(t, err, c.load)
		} else {
			assert.ErrorContains(t, err, c.want, c.load)
		}
	}
}
