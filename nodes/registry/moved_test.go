package registry_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
)

// A client's node dies; the client registers at another what it had. What it says there counts, not the copy of its old
// connection, unless the old node turns out to live.
func TestInstancesMoveToNewConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		died := registry.New(registry.Options{Self: nodeA})
		survivor := registry.New(registry.Options{Self: nodeB})
		died.Connect(connection())
		require.NoError(t, died.PublishConnected(connected, orders, at("10.1.0.1"), at("10.1.0.2")))
		require.NoError(t, carry(t, died, survivor))
		time.Sleep(time.Second)

		anew := registry.Connection{ID: "1700000009000_10.1.0.1_50001", IP: "10.1.0.1", Port: 50001}
		survivor.Connect(anew)
		heavier := at("10.1.0.1")
		heavier.Weight = 7
		require.NoError(t, survivor.PublishConnected(anew.ID, orders, heavier))
		shown := survivor.FreshView(orders).Hosts
		require.Len(t, shown, 2, "once each; the other was not registered again")
		require.EqualValues(t, 7, shown[0].Weight)
		copied, _ := survivor.Snapshot(connected)
		require.Len(t, copied.Published, 1, "nor is it in the snapshot for peers")

		require.NoError(t, survivor.DeregisterConnected(anew.ID, orders))
		require.Len(t, survivor.FreshView(orders).Hosts, 1, "it does not come back")

		var shows atomic.Int64
		survivor.OnView(func(view *registry.View, _ []registry.Subscriber) { shows.Store(int64(len(view.Hosts))) })
		survivor.Connect(registry.Connection{ID: "1700000009999_10.1.0.9_50009", IP: "10.1.0.9", Port: 50009})
		require.NoError(t, survivor.Subscribe("1700000009999_10.1.0.9_50009", registry.Subscription{Service: orders}))
		time.Sleep(time.Second)
		require.EqualValues(t, 1, shows.Load())
		require.True(t, survivor.Renew(connected, 0, 0), "the old node lives, and the connection with it")
		time.Sleep(time.Second)
		require.EqualValues(t, 2, shows.Load())
	})
}

func TestMovedInstanceStaysHiddenAsLongAsItsCopyLasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		died := registry.New(registry.Options{Self: nodeA})
		survivor := registry.New(registry.Options{Self: nodeB, Ages: registry.Ages{Copy: time.Hour}})
		died.Connect(connection())
		require.NoError(t, died.PublishConnected(connected, orders, at("10.1.0.1")))
		require.NoError(t, carry(t, died, survivor))
		time.Sleep(time.Second)

		const reconnected = "1700000009000_10.1.0.1_50001"
		survivor.Connect(registry.Connection{ID: reconnected})
		require.NoError(t, survivor.PublishConnected(reconnected, orders, at("10.1.0.1")))
		require.NoError(t, survivor.DeregisterConnected(reconnected, orders))
		time.Sleep(30 * time.Minute)
		survivor.Clean()
		require.Empty(t, survivor.FreshView(orders).Hosts)
	})
}

// A paused node reports a connection only after its client has moved on, and then reports its end.
func TestLateNewsOfAFormerConnectionHideNothing(t *testing.T) {
	const former, current = "1700000000000_10.1.0.1_50000", "1700000009000_10.1.0.1_50001"
	for ended, listed := range map[string]int{former: 1, current: 0} {
		synctest.Test(t, func(t *testing.T) {
			peer := registry.New(registry.Options{Self: nodeB})
			other := map[string]string{former: current, current: former}
			for _, id := range []string{other[ended], ended} {
				holder := registry.New(registry.Options{Self: nodeA})
				holder.Connect(registry.Connection{ID: id})
				require.NoError(t, holder.PublishConnected(id, orders, at("10.1.0.1")))
				copied, _ := holder.Snapshot(id)
				require.NoError(t, peer.ApplySync(copied))
				time.Sleep(time.Second)
			}
			require.NoError(t, peer.RemoveSynced(ended, 0))
			require.Len(t, peer.FreshView(orders).Hosts, listed, "after the end of %s", ended)
		})
	}
}

func TestOverridesSurviveTheEndOfAFormerConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := registry.New(registry.Options{Self: nodeA})
		instance := at("10.1.0.1")
		const reconnected = "1700000009000_10.1.0.1_50001"
		for _, id := range []string{connected, reconnected} {
			r.Connect(registry.Connection{ID: id})
			require.NoError(t, r.PublishConnected(id, orders, instance))
		}
		apply(t, r, registry.Command{
			Kind: registry.SetInstanceMetadata, Service: orders,
			InstanceMetadata: &registry.InstanceMetadata{Weight: 5},
			MetadataID:       registry.MetadataID(instance.IP, instance.Port, instance.Cluster),
		})
		r.Disconnect(connected)
		time.Sleep(2 * registry.MetadataAge)
		require.Empty(t, r.Uncovered(), "the instance is still registered")

		r.Disconnect(reconnected)
		time.Sleep(registry.MetadataAge)
		require.Len(t, r.Uncovered(), 1)
	})
}
