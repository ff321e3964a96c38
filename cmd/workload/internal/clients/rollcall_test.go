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

func TestARollCallInsistsOnEachNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load, s := standard(), newStage(t)
		load.OperationsPerSecond = 1
		load.RollCalls = []model.RollCall{
			{From: 40 * time.Second, For: 35 * time.Second, Wait: 7 * time.Second, Expiry: true},
		}
		s.injections[39*time.Second] = func() {
			repaired := time.Now().Add(10 * time.Second)
			s.registry.Disturb(func(node int, r *http.Request) clienttest.Disturbance {
				if node == 1 && r.Method != http.MethodGet && time.Now().Before(repaired) {
					return clienttest.NotDone
				}
				return clienttest.Nothing
			})
		}
		served := map[string][]string{}
		for _, o := range s.run(t, load, 1, 78*time.Second).Operations() {
			role, ofRollCall := strings.CutPrefix(o.Invoked.Client, model.RollCallPrefix)
			if !ofRollCall || o.Invoked.T < 40*time.Second || o.Completed.Phase != model.OK {
				continue
			}
			served[role] = append(served[role], string(o.Invoked.Call))
			if !strings.HasPrefix(role, "silent") {
				require.True(t, strings.HasSuffix(role, o.Invoked.Node), "%s has left its node", role)
			}
		}
		for _, node := range []string{"n1", "n2", "n3"} {
			require.Regexp(t, `^(query )+register query register query deregister query$`,
				strings.Join(served["writer-"+node], " "))
			require.Equal(t, []string{"query", "register", "beat", "beat", "deregister"}, served["provider-"+node])
			require.Equal(t, []string{"register"}, served["silent-"+node], "it returns, and finds its instance gone")
		}
	})
}

func TestARollCallChangesUpdatesAndLetsServersDie(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load, s := standard(), newStage(t)
		load.OperationsPerSecond = 1
		load.RollCalls = []model.RollCall{{
			From: 40 * time.Second, Wait: 7 * time.Second, Change: true, Update: true, SeveralServices: true,
			Probe: true,
		}}
		s.listen = func(_ context.Context, _ string, at int) (net.Listener, error) {
			return &port{cmp.Or(at, 7000), make(chan struct{})}, nil
		}
		done := map[string][]string{}
		last := map[string]model.Record{}
		for _, r := range s.run(t, load, 1, 60*time.Second).Records {
			role, ofRollCall := strings.CutPrefix(r.Client, model.RollCallPrefix)
			isOutcome := r.Phase != model.Invoke && r.Phase != model.Event
			if !ofRollCall || r.Instance == nil || r.Call == model.Heartbeat || isOutcome {
				continue
			}
			done[role] = append(done[role], fmt.Sprint(r.Call, " ", r.Instance.Port, " at ", int(r.T.Seconds())))
			if before := last[role]; r.Call == model.Update && r.Ephemeral {
				require.NotEqual(t, before.Instance.Weight, r.Instance.Weight)
				require.NotEqual(t, before.Instance.Metadata, r.Instance.Metadata)
			}
			last[role] = r
		}
		for i, node := range []string{"n1", "n2", "n3"} {
			require.Equal(t, []string{
				"register 8080 at 40", "register 8080 at 42", "update 8080 at 49", "deregister 8080 at 56",
			}, done["changer-"+node])
			require.Equal(t, []string{
				"register 8080 at 40", "register 8081 at 40", "register 8079 at 40", "register 8081 at 40",
				"deregister 8081 at 47", "update 8079 at 47",
			}, done["writer-"+node])
			at := fmt.Sprint(" ", rollCallServerPort+i, " at ")
			require.Equal(t, []string{"listens" + at + "40", "register" + at + "40", "gone" + at + "47"},
				done["server-"+node])
			provided, changed := last["provider-"+node], last["changer-"+node]
			require.Equal(t, provided.Instance.Address(), changed.Instance.Address())
			require.NotEqual(t, provided.Service, changed.Service)
		}
		require.Equal(t, []string{"listens 7000 at 40", "register 7000 at 40", "gone 7000 at 40", "listens 7000 at 47"},
			slices.Concat(done["survivor-n1"], done["survivor-n2"], done["survivor-n3"]))
	})
}

func TestALullThinsTheLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		load := standard()
		load.Lulls = []model.Lull{{From: 15 * time.Second, For: 10 * time.Second}}
		var operations, lists [3]int // before, during and after
		for _, o := range newStage(t).run(t, load, 1, load.Stop-time.Millisecond).Operations() {
			period := (o.Invoked.T - load.WarmUp) / (10 * time.Second)
			if isLoad(o) {
				operations[period]++
			} else if o.Invoked.Call == model.Observe {
				lists[period]++
			}
		}
		require.InDeltaSlice(t, []int{500, 50, 500}, operations[:], 35)
		require.InDeltaSlice(t, []int{120, 60, 120}, lists[:], 12)
	})
}
