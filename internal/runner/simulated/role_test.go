package simulated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/scenarios"
)

// A fault follows a client from node to node.
func TestFaultTargetsTheNodeOfAClient(t *testing.T) {
	// The first fault may kill the leader. p1 can register again only after an election, which may be repeated.
	scenario := short(
		scenarios.At(4*time.Second, scenarios.Kill(scenarios.NodeOf("p1"))),
		scenarios.At(40*time.Second, scenarios.Kill(scenarios.NodeOf("p1"))))
	scenario.Load.Stop, scenario.Lasts = 40*time.Second, 41*time.Second
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	plan, err := folder.ReadPlan()
	require.NoError(t, err)
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	for _, injection := range plan.Injections {
		var last string
		for _, r := range history.Records {
			if r.Client == "p1" && r.Call == model.Register && r.Phase == model.OK && r.T <= injection.At {
				last = r.Node
			}
		}
		require.Contains(t, injection.Text, last+" (node of p1)")
	}
	require.NotEqual(t, plan.Injections[0].Machines, plan.Injections[1].Machines)

	for client, want := range map[string]string{
		"3": "such as node-of:e3", "p99": "the load has only", "p1": "after the clients start",
	} {
		scenario.Plan[0] = scenarios.At(0, scenarios.Kill(scenarios.NodeOf(client)))
		require.ErrorContains(t, scenario.Validate(), want)
	}
}
