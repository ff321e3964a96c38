package connected_test

import (
	"bytes"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/client/connected"
	"muster/nodes/registry"
)

func TestThePeriodicQueryRepairsALostPush(t *testing.T) {
	for option, instances := range map[bool]int{false: 1, true: 2} {
		bubble(t, func(t *testing.T) {
			cluster := newCluster(t, one)
			switches := registry.DefaultSwitches()
			switches.PushEnabled = false
			command, err := registry.Command{Kind: registry.SetSwitches, Switches: &switches}.Encode()
			require.NoError(t, err)
			require.Nil(t, cluster.nodes[one].state.ApplyCommand(command))
			c := cluster.client(func(o *connected.Options) { o.QuerySubscribed = option })
			require.NoError(t, c.Register(t.Context(), orders, first).Err)
			var updates atomic.Int32
			count := func(connected.Update) { updates.Add(1) }
			require.NoError(t, c.Subscribe(t.Context(), orders, "DEFAULT", count).Err)
			time.Sleep(5 * time.Second)
			require.NoError(t, cluster.client(nil).Register(t.Context(), orders, second).Err)
			time.Sleep(time.Minute)
			held, _ := c.Held(orders, "DEFAULT")
			require.Len(t, held.Instances, instances)
			require.EqualValues(t, instances, updates.Load(), "an unchanged list is not reported")
		})
	}
}

func TestTheScheduleOfThePeriodicQuery(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var queries atomic.Int32
		c := newCluster(t, one).client(func(o *connected.Options) {
			o.QuerySubscribed = true
			o.Rewrite = func(body []byte) []byte {
				if bytes.Contains(body, []byte(`"healthyOnly"`)) {
					queries.Add(1)
				}
				return body
			}
		})
		during := func(length time.Duration) int {
			time.Sleep(length)
			return int(queries.Swap(0))
		}
		require.NoError(t, c.Subscribe(t.Context(), orders, "", nil).Err)
		require.Equal(t, 4, during(20*time.Second), "an empty list is queried at 1, 3, 7 and 15 s")
		require.NoError(t, c.Register(t.Context(), orders, first).Err)
		require.Zero(t, during(time.Minute), "a push replaces the query at 31 s")
		require.Equal(t, 3, during(3*time.Minute))
		c.Forget(orders, "")
		require.Zero(t, during(3*time.Minute))
	})
}
