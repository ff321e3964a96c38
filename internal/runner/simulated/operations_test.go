package simulated_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/scenarios"
)

// operated runs a plan, requires that each step had an effect, and returns the history.
func operated(t *testing.T, protocol model.Protocol, plan ...scenarios.Step) model.History {
	scenario := short(plan...)
	scenario.Profiles, scenario.Load.Protocol = []scenarios.Profile{scenarios.Nacos2}, protocol
	scenario.Load.EphemeralClients, scenario.Load.Subscribers, scenario.Lasts = 3, 1, 12*time.Second
	folder, err := drive(t.Context(), t, scenario)
	require.NoError(t, err)
	injected, err := folder.ReadPlan()
	require.NoError(t, err)
	for _, step := range injected.Injections {
		require.True(t, step.HadEffect, "%s: %s%s", step.Text, step.Evidence, step.Skipped)
	}
	history, err := folder.ReadHistory()
	require.NoError(t, err)
	return history
}

func TestOperationsChangeTheLists(t *testing.T) {
	t.Parallel()
	e1, e3, p1 := scenarios.Client("e1"), scenarios.Client("e3"), scenarios.Client("p1")
	for _, protocol := range []model.Protocol{model.HTTP, model.GRPC} {
		history := operated(t, protocol,
			scenarios.At(5*time.Second, scenarios.TakeOffline(e1, p1)),
			scenarios.At(5*time.Second, scenarios.SetWeight(0, e1, e3)),
			scenarios.At(5*time.Second, scenarios.SetThreshold(0.5, e3)),
			scenarios.At(8*time.Second, scenarios.BringOnline(e1, p1)))
		// weights returns the weights with which observers saw the instances at an IP address in a second.
		weights := func(ip string, second time.Duration) (all []float64) {
			for _, r := range history.Records {
				for _, i := range r.Instances {
					if r.Call == model.Observe && r.T/time.Second == second && i.IP == ip {
						all = append(all, i.Weight)
					}
				}
			}
			return slices.Compact(all)
		}
		require.Empty(t, weights("10.1.0.1", 7), "a new weight leaves it offline, and so does its client")
		require.Empty(t, weights("10.2.0.1", 7))
		require.Equal(t, []float64{0}, weights("10.1.0.3", 7))
		require.Equal(t, []float64{0}, weights("10.1.0.1", 10), "it keeps its weight")
		require.Equal(t, []float64{1}, weights("10.2.0.1", 10))
		require.True(t, slices.ContainsFunc(history.Records, func(r model.Record) bool {
			return r.Settings != nil && r.Settings.ProtectThreshold == 0.5 && r.Service.Name == "ephemeral-1"
		}))
	}
}

func TestADrainedNodeGetsNoNewRequestsOrConnections(t *testing.T) {
	t.Parallel()
	// callers returns the clients that a node has served in a period.
	callers := func(history model.History, node string, from, to time.Duration) (names []string) {
		for _, r := range history.Records {
			isServed := r.Phase == model.OK && r.Node == node
			if isServed && from < r.T && r.T < to && !slices.Contains(names, r.Client) {
				names = append(names, r.Client)
			}
		}
		return names
	}
	drain := scenarios.At(4*time.Second, scenarios.DrainNode(two))
	history := operated(t, model.HTTP, drain, scenarios.At(8*time.Second, scenarios.UndrainNode(scenarios.Victims)))
	require.Equal(t, []string{"observer-n2"}, callers(history, "n2", 4100*time.Millisecond, 8*time.Second))
	require.Greater(t, len(callers(history, "n2", 8*time.Second, time.Minute)), 1)

	// The clients of n1 would move to n2 first.
	history = operated(t, model.GRPC, drain, scenarios.At(5*time.Second, scenarios.Kill(one)))
	before := func(node string) []string {
		names := callers(history, node, 0, 5*time.Second)
		return slices.DeleteFunc(names, func(name string) bool { return name == "observer-"+node })
	}
	require.NotEmpty(t, before("n1"))
	require.Subset(t, callers(history, "n3", 5*time.Second, time.Minute), before("n1"))
	require.ElementsMatch(t, append(before("n2"), "observer-n2"), callers(history, "n2", 5*time.Second, time.Minute),
		"open connections stay")
}

func TestAClientWritesUnlessThatWouldUndoAnOperation(t *testing.T) {
	t.Parallel()
	e1, e2, p1 := scenarios.Client("e1"), scenarios.Client("e2"), scenarios.Client("p1")
	history := operated(t, model.HTTP,
		scenarios.At(4*time.Second, scenarios.SetThreshold(0.5, p1)),
		scenarios.At(4*time.Second, scenarios.SetWeight(2, e2)),
		scenarios.At(6*time.Second, scenarios.TakeOffline(e1, e2, p1)),
		scenarios.At(8*time.Second, scenarios.BringOnline(e1, e2, p1)))
	writes := func(client string, from, to time.Duration) bool {
		return slices.ContainsFunc(history.Records, func(r model.Record) bool {
			isWrite := r.Phase == model.Invoke && r.Instance != nil && r.Call != model.Heartbeat
			return isWrite && r.Client == client && from*time.Second+100*time.Millisecond < r.T && r.T < to*time.Second
		})
	}
	require.True(t, writes("p1", 4, 6), "a threshold stops no client")
	for _, client := range []string{"e1", "p1"} {
		require.False(t, writes(client, 6, 8), client)
		require.True(t, writes(client, 8, 12), client)
	}
	require.False(t, writes("e2", 4, 12), "its weight stays")
}
