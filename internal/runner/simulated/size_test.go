package simulated_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/testing/slow"
	"muster/scenarios"
)

func TestALargeLoadScalesOut(t *testing.T) {
	slow.Test(t, "it simulates 2,000 clients")
	const added = 12 * time.Second
	for _, protocol := range []model.Protocol{model.HTTP, model.GRPC} {
		s := short(scenarios.At(added, scenarios.AddNode(scenarios.Node(4))))
		s.Cluster.Nodes, s.Cluster.Spares, s.Lasts = 3, 1, 20*time.Second
		s.Profiles = []scenarios.Profile{scenarios.Nacos2}
		s.Load = model.Load{
			EphemeralClients: 20, InstancesPerClient: 3, EphemeralServices: 4, Subscribers: 4, Protocol: protocol,
			OperationsPerSecond: 40, ReadShare: 0.5, Timeout: time.Second, BeatInterval: 5 * time.Second,
			ObserveInterval: time.Second, WarmUp: 5 * time.Second,
		}
		machines := 5
		if protocol == model.HTTP { // these are cheap while they are idle
			s.Load.PersistentClients, s.Load.PersistentServices, machines = 2000, 20, 6
		}
		s.Expect = scenarios.Expect{verdict.NoLoss: verdict.Holds}
		folder, err := drive(t.Context(), t, s)
		require.NoError(t, err)
		in, expected, err := checker.ReadInput(folder)
		require.NoError(t, err)
		require.Len(t, in.Run.Machines, machines)
		instances, atSpare := map[string]bool{}, 0
		for _, r := range in.History.Records {
			if r.Call == model.Heartbeat && r.Instance != nil {
				instances[r.Instance.Address()] = true
			}
			if r.Node == "n4" {
				atSpare++
				require.GreaterOrEqual(t, r.T, added, "%+v", r)
			}
		}
		require.Len(t, instances, 60)
		require.Positive(t, atSpare)
		for _, v := range checker.Judge(t.Context(), in, expected) {
			require.Equal(t, verdict.Holds, v.Outcome, v.Reason)
		}
	}
}
