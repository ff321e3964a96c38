package distro

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/registry"
)

var stock = model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "stock"}

// One address is in two services. Its responsible node is cut off and misses a write in orders. It then handles a
// request for stock, so it has heard from the client last, but knows nothing newer about orders.
func TestARequestForOneServiceLeavesTheOthersAlone(t *testing.T) {
	instance := owned("a:1", 1)
	id := registry.ClientID(instance.IP, instance.Port, true)
	written := instance
	written.Weight = 7
	for _, missed := range []string{"registration", "update"} {
		for _, request := range []struct {
			name   string
			handle func(*registry.Registry) bool
			stays  bool
		}{
			{"deregistration", func(r *registry.Registry) bool { return r.Deregister(stock, id) }, false},
			{"heartbeat", func(r *registry.Registry) bool { return r.Beat(stock, id) }, true},
			{"registration", func(r *registry.Registry) bool {
				return r.RegisterEphemeral(stock, written) == nil
			}, true},
		} {
			t.Run(fmt.Sprintf("a %s after a missed %s", request.name, missed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newCluster(t, names...)
					time.Sleep(6 * time.Second)
					stale := c.nodes["a:1"].registry
					require.NoError(t, stale.RegisterEphemeral(stock, instance))
					if missed == "update" {
						c.register("a:1", instance)
					}
					time.Sleep(3 * time.Second)

					c.lose("a:1", true)
					time.Sleep(3 * time.Second)
					c.register("b:2", written)
					time.Sleep(4 * time.Second)
					require.True(t, request.handle(stale))
					c.lose("a:1", false)

					requireWritten := func(name string) {
						got, _ := c.nodes[name].registry.Published(orders, id)
						require.Equal(t, written.Weight, got.Weight, "the weight in orders at %s", name)
					}
					for range 150 {
						time.Sleep(100 * time.Millisecond)
						requireWritten("b:2")
						requireWritten("c:3")
					}
					want, _ := stale.Revision(id)
					for _, name := range names {
						requireWritten(name)
						_, known := c.nodes[name].registry.Published(stock, id)
						require.Equal(t, request.stays, known, "stock at %s", name)
						revision, _ := c.nodes[name].registry.Revision(id)
						require.Equal(t, want, revision, "the revision at %s", name)
					}
				})
			})
		}
	}
}

// Peers must not take an instance that has left for one that the responsible node has missed, and bring it back.
func TestAnInstanceLeavesWhileItsAddressStaysInAnotherService(t *testing.T) {
	instance := owned("a:1", 1)
	id := registry.ClientID(instance.IP, instance.Port, true)
	for name, leave := range map[string]func(*testing.T, *cluster, *registry.Registry){
		"by expiry": func(t *testing.T, c *cluster, owner *registry.Registry) {
			c.beat("a:1", instance, 30*time.Second)
			require.True(t, owner.Expire(stock, id, time.Now()))
		},
		"by a deregistration just after a registration": func(t *testing.T, _ *cluster, owner *registry.Registry) {
			require.NoError(t, owner.RegisterEphemeral(stock, instance))
			time.Sleep(1050 * time.Millisecond)
			require.NoError(t, owner.RegisterEphemeral(stock, instance))
			require.True(t, owner.Deregister(stock, id))
		},
		"by more deregistrations than are remembered": func(t *testing.T, _ *cluster, owner *registry.Registry) {
			require.True(t, owner.Deregister(stock, id))
			for i := range 100 {
				time.Sleep(time.Millisecond)
				owner.Deregister(model.Service{Namespace: "public", Group: "other", Name: fmt.Sprint(i)}, id)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, names...)
				time.Sleep(6 * time.Second)
				owner := c.nodes["a:1"].registry
				c.register("a:1", instance)
				require.NoError(t, owner.RegisterEphemeral(stock, instance))
				time.Sleep(3 * time.Second)

				leave(t, c, owner)
				time.Sleep(time.Second)
				for range 10 {
					time.Sleep(500 * time.Millisecond)
					for _, name := range names {
						_, known := c.nodes[name].registry.Published(stock, id)
						require.False(t, known, "stock at %s", name)
					}
				}
				c.requireKnown(instance, all)
			})
		})
	}
}

// The peer's copy is only a moment older, so it counts as the later one.
func TestAnOlderCopyKeepsANewInstanceWithAShortLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := registry.New(registry.Options{})
		instance := owned("a:1", 1)
		instance.Metadata = map[string]string{registry.DeleteTimeoutKey: "3000"}
		id := registry.ClientID(instance.IP, instance.Port, true)
		require.NoError(t, state.RegisterEphemeral(stock, instance))
		older, _ := state.Snapshot(id)
		time.Sleep(time.Second)
		require.NoError(t, state.RegisterEphemeral(orders, instance))
		newer, _ := state.Snapshot(id)

		peer := registry.New(registry.Options{})
		older.Silent = time.Second
		require.NoError(t, peer.ApplySync(newer))
		require.NoError(t, peer.ApplySync(older))
		_, known := peer.Published(orders, id)
		require.True(t, known)
	})
}
