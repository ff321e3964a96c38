package clients

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/testing/fakenacos"
	"muster/model"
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
			s.registry.Disturb(func(node int, r *http.Request) fakenacos.Disturbance {
				if node == 1 && r.Method != http.MethodGet && time.Now().Before(repaired) {
					return fakenacos.NotDone
				}
				return fakenacos.Nothing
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
