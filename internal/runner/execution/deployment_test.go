package execution

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	. "muster/scenarios"
)

func TestTheSeedChoosesWhichNodesAreFarApart(t *testing.T) {
	const ms = time.Millisecond
	machines := []run.Machine{{Name: "n1"}, {Name: "n2"}, {Name: "n3"}, {Name: "clients"}}
	far := map[Link]bool{}
	for seed := range uint64(40) {
		d := Deployment{Seed: seed, Cluster: Cluster{Nodes: 3, UnevenLinks: 50 * ms}}
		other := d
		other.Scenario = "forked"
		require.Equal(t, d.Distances(machines), other.Distances(machines), "a fork keeps the links of its trunk")
		var delays []time.Duration
		for _, distance := range d.Distances(machines) {
			delays = append(delays, distance.Delay)
			if distance.Delay == 50*ms {
				far[distance.Link] = true
			}
		}
		slices.Sort(delays)
		require.Equal(t, []time.Duration{5 * ms, 5 * ms, 20 * ms, 20 * ms, 50 * ms, 50 * ms}, delays)
	}
	require.Len(t, far, 6)
}
