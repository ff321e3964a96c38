package scenarios_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
)

// requireMembersAsAsked requires that the Raft group ends with the members that the plan asks for, all as voters,
// according to the leaders' logs.
func requireMembersAsAsked(t *testing.T, scenario scenarios.Scenario, plan run.Plan, events []run.NodeEvent) {
	t.Helper()
	asked, changed := map[string]bool{}, false
	for number := range scenario.Cluster.Nodes {
		asked[fmt.Sprintf("n%d", number+1)] = true
	}
	voters := map[string]bool{}
	for name := range asked {
		voters[name] = true
	}
	for _, injection := range plan.Injections {
		if injection.Kind.Family() != run.MembershipFamily {
			continue
		}
		changed = true
		switch injection.Kind {
		case run.KindAddNode, run.KindRelistNode:
			for _, name := range injection.Machines {
				asked[name] = true
			}
		case run.KindRemoveNode, run.KindUnlistNode:
			delete(asked, injection.Machines[0])
		case run.KindReplaceNode:
			delete(asked, injection.Machines[0])
			asked[injection.Machines[1]] = true
		}
	}
	if !changed {
		return
	}
	slices.SortStableFunc(events, func(a, b run.NodeEvent) int { return cmp.Compare(a.T, b.T) })
	for _, event := range events {
		if event.Name != run.EventRaftMember {
			continue
		}
		var number int
		_, err := fmt.Sscanf(event.Text("member"), "10.0.0.%d:", &number)
		require.NoError(t, err, "member %q", event.Text("member"))
		name := fmt.Sprintf("n%d", number)
		switch event.Text("change") {
		case "given a vote":
			voters[name] = true
		case "removed":
			delete(voters, name)
		}
	}
	require.Equal(t, asked, voters, "the members that have a vote in the end")
}
