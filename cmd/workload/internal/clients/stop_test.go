package clients

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/client/clienttest"
)

// A stop on request is like Load.Stop: operations end, heartbeats and observers continue, and leaving clients leave.
func TestStopOnRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const asked = 20 * time.Second
		load, s := standard(), newStage(t)
		load.Stop, load.Leaving = 0, 1
		s.injections[asked] = func() { s.stopped.Store(true) }
		history := s.run(t, load, 1, 40*time.Second)

		stopped := map[string]time.Duration{}
		for _, r := range history.Records {
			if r.Call == model.ClientStopped {
				require.NotContains(t, stopped, r.Client)
				require.InDelta(t, asked+time.Second/2, r.T, float64(time.Second/2))
				stopped[r.Client] = r.T
			}
		}
		require.Len(t, stopped, load.EphemeralClients+load.PersistentClients)
		later := map[model.Call][]string{}
		for _, o := range history.Operations() {
			if o.Invoked.T > asked {
				later[o.Invoked.Call] = append(later[o.Invoked.Call], o.Invoked.Client)
			}
		}
		require.Equal(t, []string{"e4"}, later[model.Deregister])
		require.NotContains(t, later[model.Heartbeat], "e4")
		require.Contains(t, later[model.Heartbeat], "e1")
		require.NotEmpty(t, later[model.Observe])
		require.Len(t, later, 3)
	})
}

func TestAClientLeavesAlthoughARegistrationWentUnanswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, first := newStage(t), true
		s.registry.Disturb(func(_ int, r *http.Request) clienttest.Disturbance {
			if r.Method == http.MethodPost && first {
				first = false
				return clienttest.DoneAnd500
			}
			return clienttest.Nothing
		})
		load := standard()
		load.EphemeralClients, load.PersistentClients, load.OperationsPerSecond = 1, 0, 0
		load.Leaving, load.Stop = 1, 20*time.Second
		var calls []model.Call
		for _, o := range s.run(t, load, 1, 30*time.Second).Operations() {
			if o.Invoked.Call == model.Register || o.Invoked.Call == model.Deregister {
				calls = append(calls, o.Invoked.Call)
			}
		}
		require.Equal(t, []model.Call{model.Register, model.Register, model.Deregister}, calls)
	})
}
