package clients

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client/clienttest"
)

func withSteadyCalls() model.Load {
	load := standard()
	load.OperationsPerSecond = 1
	load.SteadyCalls = model.SteadyCalls{Interval: time.Second, RoamingInterval: time.Second, Hold: 6 * time.Second}
	return load
}

// roleOf returns the name of a steady client without the number of its lane.
func roleOf(client string) string { return client[:strings.LastIndexByte(client, '-')] }

func TestSteadyCallsWaitForNoEarlierOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const from, until = 20 * time.Second, 50 * time.Second // beyond the load's stop
		load, s := withSteadyCalls(), newStage(t)
		load.ReadModes = []model.ReadMode{model.ReadLinearizable, model.ReadLinearizable} // still one reader
		s.injections[from] = func() {
			s.registry.Disturb(func(node int, _ *http.Request) clienttest.Disturbance {
				if node == 0 {
					return clienttest.DoneAndHung
				}
				return clienttest.Nothing
			})
		}
		sent := map[string]int{}
		served := map[string]int{}
		for _, o := range s.run(t, load, 1, until).Operations() {
			client := o.Invoked.Client
			if !model.IsSteady(client) || o.Invoked.T <= from || o.Invoked.Call == model.Heartbeat {
				continue
			}
			sent[roleOf(client)]++
			if o.Completed.Phase == model.OK {
				served[roleOf(client)]++
			}
			if model.IsPinned(client) {
				require.Contains(t, client, "-"+o.Invoked.Node+"-", "it has left its node")
			}
		}
		for _, role := range []string{"ephemeral-writer", "persistent-writer", "persistent-linearizable-reader"} {
			for _, place := range []string{"steady-n1-", "steady-n2-", "steady-n3-", "roaming-n1-"} {
				require.InDelta(t, 30, sent[place+role], 1, place+role)
			}
			require.Zero(t, served["steady-n1-"+role], role)
			require.InDelta(t, 30, served["steady-n2-"+role], 1, role)
			require.GreaterOrEqual(t, served["roaming-n1-"+role], 25, "%s moves on after one timeout", role)
		}
	})
}

func TestSteadyVisitorsMakeEachKindOfWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load, s := withSteadyCalls(), newStage(t)
		load.SteadyCalls.From = 40 * time.Second
		load.SteadyCalls.Deaths = true
		load.SteadyCalls.Lease = 5 * time.Second
		load.SteadyCalls.Servers = true
		s.listen = func(_ context.Context, _ string, at int) (net.Listener, error) {
			return &port{cmp.Or(at, 7000), make(chan struct{})}, nil
		}
		done := map[string][]string{}
		last := map[string]model.Record{}
		for _, r := range s.run(t, load, 1, 80*time.Second).Records {
			role, isPinned := strings.CutPrefix(r.Client, model.PinnedPrefix)
			isOutcome := r.Phase != model.Invoke && r.Phase != model.Event
			if !isPinned || r.Call == model.Heartbeat || r.Call == model.Query || isOutcome || len(done[role]) == 4 {
				continue
			}
			done[role] = append(done[role], fmt.Sprint(r.Call, " at ", int(r.T.Seconds())))
			before, isLater := last[role]
			if isLater && strings.Contains(role, "visitor") && r.Call != model.Deregister {
				require.NotEqual(t, before.Instance.Weight, r.Instance.Weight)
				require.NotEqual(t, before.Instance.Metadata, r.Instance.Metadata)
			}
			if r.Instance != nil {
				last[role] = r
			}
		}
		for _, node := range []string{"n1", "n2", "n3"} {
			require.Equal(t, []string{"register at 40", "register at 46", "update at 52", "deregister at 58"},
				done[node+"-persistent-visitor-1"])
			require.Equal(t, []string{"register at 53", "register at 59", "update at 65", "deregister at 71"},
				done[node+"-ephemeral-visitor-2"])
			first, second := last[node+"-ephemeral-visitor-1"], last[node+"-ephemeral-visitor-2"]
			require.Equal(t, first.Instance.Address(), second.Instance.Address())
			require.NotEqual(t, first.Service, second.Service)
			require.Equal(t, []string{"register at 55", "silent at 55"}, done[node+"-mortal-2"])
			require.Equal(t, "5000", last[node+"-mortal-2"].Instance.Metadata[model.RemovedAfterKey])
		}
		require.Equal(t, []string{"listens at 40", "register at 40", "gone at 46", "listens at 76"}, done["n1-server"])
		require.Equal(t, []string{"listens at 40", "register at 40", "gone at 76"}, done["n2-server"])
		require.Equal(t, []string{"listens at 40", "register at 40"}, done["n1-survivor"])
	})
}

func TestAStoredLoadGetsSteadyCallsInsteadOfItsRollCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load := standard()
		load.RollCalls = []model.StoredPeriod{{From: 20 * time.Second, Wait: 7 * time.Second}}
		load.Lulls = []model.StoredPeriod{{From: 15 * time.Second}}
		operations := newStage(t).run(t, load, 1, 25*time.Second).Operations()
		first := slices.IndexFunc(operations, func(o model.Operation) bool { return model.IsSteady(o.Invoked.Client) })
		require.Equal(t, 20*time.Second, operations[first].Invoked.T.Round(time.Second))
	})
}
