package distro

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/nodes/membership"
	"muster/nodes/registry"
)

// In each case a node is cut off with a copy of an instance, which is then deregistered at the others.
func TestADeregistrationDuringACut(t *testing.T) {
	payments := model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "payments"}
	instance := owned("a:1", 1)
	// A step acts on the instance, whose client has an id, at the responsible node or at the one that is cut off.
	type step func(owner, stale *registry.Registry, id string)
	lateBeat := func(_, stale *registry.Registry, id string) { stale.Beat(orders, id) }
	register := func(owner, _ *registry.Registry, _ string) { _ = owner.RegisterEphemeral(orders, instance) }
	registerThere := func(_, stale *registry.Registry, _ string) { _ = stale.RegisterEphemeral(orders, instance) }
	for _, test := range []struct {
		name string
		// twice also registers the address in another service.
		twice bool
		// then are the steps after the deregistration, 5 s apart.
		then []step
		want string
	}{
		{"wins over a late heartbeat", false, []step{lateBeat}, ""},
		{"wins over two", false, []step{lateBeat, lateBeat}, ""},
		{"wins for one of two services", true, []step{lateBeat}, ""},
		{"yields to a new registration", false, []step{register, lateBeat}, all},
		{"yields to a new registration at the other side", false, []step{registerThere}, all},
		{"yields to steady heartbeats", false, []step{lateBeat, lateBeat, lateBeat, lateBeat, lateBeat}, all},
	} {
		for _, profile := range []registry.Profile{registry.Nacos2, registry.Nacos1} {
			t.Run(test.name+" in "+string(profile), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newCluster(t)
					c.profile = profile
					for _, name := range names {
						c.start(name)
					}
					time.Sleep(6 * time.Second)
					at, far := "a:1", "c:3"
					if profile == registry.Nacos1 {
						if at = membership.OwnerAmong(orders.GroupedName(), names); at == far {
							far = "a:1"
						}
					}
					owner, stale := c.nodes[at].registry, c.nodes[far].registry
					id := owner.InstanceClient(orders, instance.IP, instance.Port, instance.Cluster, true)
					other := owner.InstanceClient(payments, instance.IP, instance.Port, instance.Cluster, true)
					c.register(at, instance)
					if test.twice {
						require.NoError(t, owner.RegisterEphemeral(payments, instance))
					}
					time.Sleep(3 * time.Second)
					c.requireKnown(instance, all)

					c.lose(far, true)
					require.True(t, owner.Deregister(orders, id))
					for _, do := range test.then {
						time.Sleep(5 * time.Second)
						do(owner, stale, id)
					}
					c.lose(far, false)
					time.Sleep(15 * time.Second)
					c.requireKnown(instance, test.want)
					for _, name := range names {
						_, known := c.nodes[name].registry.Published(payments, other)
						require.Equal(t, test.twice, known, "the other service at %s", name)
					}
				})
			})
		}
	}
}

// The members can change between routing a request and serving it, so any node may acknowledge a deregistration.
func TestADeregistrationAtANodeThatIsNoLongerResponsible(t *testing.T) {
	instance := owned("a:1", 1)
	for _, hasIt := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			for _, name := range names {
				c.start(name)
			}
			time.Sleep(6 * time.Second)
			c.lose("b:2", !hasIt)
			c.register("a:1", instance)
			time.Sleep(3 * time.Second)
			former := c.nodes["b:2"].registry
			require.Equal(t, hasIt, former.DeregisterEphemeral(orders, instance.IP, instance.Port))
			c.lose("b:2", false)
			time.Sleep(10 * time.Second)
			c.requireKnown(instance, "")
		})
	}
}
