package distro

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
	"muster/nodes/rpc"
)

// After cuts, one node has a copy of a client that the responsible node lacks.
func TestCopiesThatTheOwnerDoesNotMention(t *testing.T) {
	const second = time.Second
	for _, each := range []struct {
		name string
		// silent is the age of the copy, and removed is the age of a removal that was sent to the others.
		silent, removed       time.Duration
		timeout, exempt, want string
	}{
		{name: "alive", want: all},
		{name: "it would never expire", exempt: "true"},
		{name: "expired", silent: 31 * second},
		{name: "within its own timeout", silent: 31 * second, timeout: "90000", want: all},
		{name: "older than any tombstone", silent: time.Hour, timeout: "86400000"},
		{name: "deregistered just after a heartbeat", silent: 2 * second, removed: second},
		{name: "expired by nodes that missed its heartbeats", removed: 40 * second, want: all},
	} {
		for _, profile := range []registry.Profile{registry.Nacos2, registry.Nacos1} {
			t.Run(fmt.Sprintf("%s, %v", each.name, profile), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newCluster(t)
					c.profile = profile
					for _, name := range names {
						c.start(name)
					}
					time.Sleep(6 * second)
					instance, holder := owned("a:1", 1), c.nodes["b:2"].registry
					instance.Metadata = map[string]string{
						registry.DeleteTimeoutKey: each.timeout, "enableClientBeat": each.exempt,
					}
					id := holder.InstanceClient(orders, instance.IP, instance.Port, instance.Cluster, true)
					if holder.Responsible(id) {
						holder = c.nodes["c:3"].registry
					}
					for _, n := range c.nodes {
						if each.removed > 0 && n.registry != holder {
							require.NoError(t, n.registry.RemoveSynced(id, each.removed))
						}
					}
					require.NoError(t, holder.ApplyList(registry.ClientData{
						ID: id, Silent: each.silent,
						Published: []registry.ServicePublished{{Service: orders, Published: instance}},
					}))
					time.Sleep(21 * second)
					c.requireKnown(instance, each.want)
				})
			})
		}
	}
}

func TestAnOfferFitsIntoAnAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1")
		for n := range 100 {
			instance := owned("a:1", n+1)
			instance.Metadata = map[string]string{"large": strings.Repeat("x", room/50)}
			c.register("a:1", instance)
		}
		a := c.nodes["a:1"]
		require.InDelta(t, 47, len(a.distro.offer(a.registry.EphemeralClients())), 2, "50 are too many")
	})
}

// slowPeer offers a client that it has just heard from, in an answer that takes 2.5 s.
type slowPeer struct{ data registry.ClientData }

func (p slowPeer) Call(_ context.Context, _ string, _ any, response rpc.Response) error {
	response.(*DistroDataResponse).Offered = []registry.ClientData{p.data}
	time.Sleep(2500 * time.Millisecond)
	return nil
}

func TestASlowOfferUndoesNoDeregistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, instance := newCluster(t, "a:1").nodes["a:1"], owned("a:1", 1)
		id := registry.ClientID(instance.IP, instance.Port, true)
		require.NoError(t, a.registry.RemoveSynced(id, 0))
		require.NoError(t, a.registry.RemoveSynced(id, time.Minute), "older news changes nothing")
		config := a.distro.config
		config.Peers = slowPeer{registry.ClientData{
			ID: id, Revision: 1, Published: []registry.ServicePublished{{Service: orders, Published: instance}},
		}}
		_, err := New(config).call(t.Context(), "b:2", time.Now(), DistroDataRequest{DataOperation: Verify})
		require.NoError(t, err)
		require.False(t, a.has(instance))
	})
}

func TestAFullNodeAdoptsNothing(t *testing.T) {
	instance := owned("a:1", 1)
	id := registry.ClientID(instance.IP, instance.Port, true)
	full := registry.New(registry.Options{
		Self: "a:1", Owner: func(string) string { return "a:1" }, Limits: registry.Limits{Bytes: 1},
	})
	full.Deregister(orders, id)
	require.ErrorIs(t, full.Adopt(registry.ClientData{
		ID: id, Revision: 1, Published: []registry.ServicePublished{{Service: orders, Published: instance}},
	}), registry.ErrFull)
}

func TestNothingIsOfferedWhereNothingExpires(t *testing.T) {
	for keepSilent, want := range map[bool]int{false: 1, true: 0} {
		synctest.Test(t, func(t *testing.T) {
			holder := registry.New(registry.Options{
				Self: "b:2", Owner: func(string) string { return "a:1" }, KeepSilent: keepSilent,
			})
			require.NoError(t, holder.RegisterEphemeral(orders, owned("a:1", 1)))
			time.Sleep(10 * time.Second)
			_, living := holder.DropUnlisted("a:1", nil, func(string) bool { return true }, dropGrace)
			require.Len(t, living, want)
		})
	}
}

// A node that starts may load its snapshot from a peer that was paused for a long time.
func TestACopyOfOldNewsGetsNoNewGrace(t *testing.T) {
	for _, silent := range []time.Duration{16 * time.Second, 21 * time.Second, 26 * time.Second, 31 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, names...)
			time.Sleep(6 * time.Second)
			instance := owned("a:1", 1)
			require.NoError(t, c.nodes["b:2"].registry.ApplyList(registry.ClientData{
				ID: registry.ClientID(instance.IP, instance.Port, true), Silent: silent,
				Published: []registry.ServicePublished{{Service: orders, Published: instance}},
			}))
			time.Sleep(15 * time.Second)
			synctest.Wait()
			require.Equal(t, c.nodes["a:1"].has(instance), c.nodes["b:2"].has(instance), "silent for %v", silent)
		})
	}
}

// A client may die just before a heal, after which a node that never knew it is responsible.
func TestNodesSoonAgreeOnADeadClientWithAShortLease(t *testing.T) {
	const s = time.Second
	for lease, within := range map[int]time.Duration{5000: 15 * s, 9000: 20 * s, 12000: 20 * s} {
		for phase := range 10 {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, names...)
				time.Sleep(6*time.Second + time.Duration(phase)*time.Second/2)
				instance := owned("a:1", 1)
				instance.Metadata = map[string]string{registry.DeleteTimeoutKey: fmt.Sprint(lease)}
				require.NoError(t, c.nodes["b:2"].registry.ApplyList(registry.ClientData{
					ID:        registry.ClientID(instance.IP, instance.Port, true),
					Published: []registry.ServicePublished{{Service: orders, Published: instance}},
				}))
				time.Sleep(within + time.Second/2)
				synctest.Wait()
				require.Equal(t, c.nodes["a:1"].has(instance), c.nodes["b:2"].has(instance),
					"%d ms, phase %d", lease, phase)
			})
		}
	}
}

func TestAListWithoutHeartbeatsVouchesForItsCopies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		holder := registry.New(registry.Options{
			Profile: registry.Nacos1, Self: "b:2", Owner: func(string) string { return "a:1" },
		})
		instance := owned("a:1", 1)
		id := holder.InstanceClient(orders, instance.IP, instance.Port, instance.Cluster, true)
		require.NoError(t, holder.ApplyList(registry.ClientData{
			ID: id, Published: []registry.ServicePublished{{Service: orders, Published: instance}},
		}))
		time.Sleep(time.Minute)
		list, _ := holder.List(registry.ListOf(id))
		list.SilentMillis = nil
		holder.RenewList(list)
		for _, want := range [][]string{nil, {id}} {
			time.Sleep(10 * time.Second)
			dropped, _ := holder.DropUnlisted("a:1", nil, func(string) bool { return true }, dropGrace)
			require.ElementsMatch(t, want, dropped)
		}
	})
}

// An owner that has loaded a stalled peer's snapshot may know an older heartbeat than the other nodes.
func TestLaterNewsUndoesAnExpiryOnlyIfTheClientLives(t *testing.T) {
	for silent, want := range map[time.Duration]error{25 * time.Second: registry.ErrStale, 38 * time.Second: nil} {
		synctest.Test(t, func(t *testing.T) {
			holder, instance := registry.New(registry.Options{}), owned("a:1", 1)
			require.NoError(t, holder.RegisterEphemeral(orders, instance))
			time.Sleep(silent)
			id := registry.ClientID(instance.IP, instance.Port, true)
			require.ErrorIs(t, holder.RemoveSynced(id, 46*time.Second), want, "silent for %v", silent)
		})
	}
}
