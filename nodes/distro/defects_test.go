package distro

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/nodes/defect"
	"muster/nodes/imitation"
	"muster/nodes/registry"
)

// Each symptom shows with its defect, and only with it.
func TestSymptomsOfDefects(t *testing.T) {
	instance := owned("a:1", 1)
	for name, shows := range map[defect.Name]func(*cluster) bool{
		registry.CopyWithoutRevision: func(c *cluster) bool {
			c.register("a:1", instance)
			c.beat("a:1", instance, 30*time.Second)
			synctest.Wait()
			return strings.Count(c.nodes["a:1"].log.String(), run.EventDistroVerifyFailed) >= 10
		},
		defect.Name(imitation.OffersNothing): func(c *cluster) bool {
			id := registry.ClientID(instance.IP, instance.Port, true)
			require.NoError(c.t, c.nodes["b:2"].registry.ApplySync(registry.ClientData{
				ID: id, Revision: 1, Published: []registry.ServicePublished{{Service: orders, Published: instance}},
			}))
			time.Sleep(21 * time.Second)
			_, known := c.nodes["a:1"].registry.Published(orders, id)
			return !known
		},
		defect.Name(imitation.KeepsUnlistedCopies): func(c *cluster) bool {
			id := registry.ClientID(instance.IP, instance.Port, true)
			require.NoError(c.t, c.nodes["b:2"].registry.ApplySync(registry.ClientData{
				ID: id, Revision: 1, Silent: time.Minute,
				Published: []registry.ServicePublished{{Service: orders, Published: instance}},
			}))
			time.Sleep(21 * time.Second)
			_, known := c.nodes["b:2"].registry.Published(orders, id)
			return known
		},
		defect.Name(imitation.SyncsOnlyOwn): func(c *cluster) bool {
			c.register("b:2", instance)
			time.Sleep(2 * time.Second)
			_, known := c.nodes["c:3"].registry.Published(orders, registry.ClientID(instance.IP, instance.Port, true))
			return !known
		},
		defect.Name(imitation.ForgetsDeregistrations): func(c *cluster) bool {
			a, id := c.nodes["a:1"].registry, registry.ClientID(instance.IP, instance.Port, true)
			c.register("a:1", instance)
			time.Sleep(5 * time.Second)
			a.Deregister(orders, id)
			time.Sleep(time.Second)
			// A late heartbeat has reached the peer, whose copy is therefore the later one.
			return a.ApplySync(registry.ClientData{ID: id, Revision: 1, Published: []registry.ServicePublished{
				{Service: orders, Published: instance, RegisteredFor: 6 * time.Second},
			}}) == nil
		},
		defect.Name(imitation.VerifyRenews): func(c *cluster) bool {
			c.register("a:1", instance)
			time.Sleep(12 * time.Second)
			heard := c.nodes["b:2"].registry.LastBeat(orders, registry.ClientID(instance.IP, instance.Port, true))
			return time.Since(heard) < 6*time.Second
		},
		registry.AckDisconnected: func(c *cluster) bool {
			a, connection := c.nodes["a:1"].registry, registry.Connection{ID: "1_10.0.0.9_4000"}
			a.Connect(connection)
			a.Disconnect(connection.ID)
			return a.PublishConnected(connection.ID, orders, instance) == nil
		},
	} {
		t.Run(string(name), func(t *testing.T) {
			for _, broken := range []bool{false, true} {
				synctest.Test(t, func(t *testing.T) {
					if broken {
						enable(t, name)
					}
					c := newCluster(t, names...)
					time.Sleep(6 * time.Second)
					require.Equal(t, broken, shows(c))
				})
			}
		})
	}
}

func TestSilentNodesThatStartTogetherLoadLate(t *testing.T) {
	for _, test := range []struct{ silent, loaded time.Duration }{
		{0, 2 * time.Second}, {time.Second, 31 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			c.silent = test.silent
			began := time.Now()
			for _, name := range names {
				c.start(name)
			}
			<-c.nodes["a:1"].distro.Loaded()
			require.WithinRange(t, time.Now(), began.Add(test.loaded-2*time.Second), began.Add(test.loaded))
		})
	}
}

func TestAMergedSyncKeepsItsFirstStamp(t *testing.T) {
	q, now := newQueue(), time.Unix(5000, 0)
	q.merge(now, time.Second, "a")
	setBack := now.Add(-time.Hour)
	q.merge(setBack, 0, "a")
	q.merge(setBack, time.Second, "b")
	require.Equal(t, []string{"b"}, q.take(setBack.Add(time.Minute)))
	require.Equal(t, []string{"a"}, q.take(now), "the later delay counts from the first stamp")
	q.merge(setBack, 0, "a")
	require.Equal(t, []string{"a"}, q.take(setBack))
}

func TestNacosRepairsARemovalWhileItHasTheEmptyClient(t *testing.T) {
	for delay, repaired := range map[time.Duration]bool{10 * time.Second: true, 40 * time.Second: false} {
		synctest.Test(t, func(t *testing.T) {
			enable(t, defect.Name(imitation.KeepsUnlistedCopies))
			enable(t, defect.Name(imitation.DeleteFromAnyone))
			enable(t, defect.Name(imitation.ForgetsDeregistrations))
			c, instance := newCluster(t, names...), owned("a:1", 1)
			a, b := c.nodes["a:1"].registry, c.nodes["b:2"].registry
			id := registry.ClientID(instance.IP, instance.Port, true)
			c.register("a:1", instance)
			stale, _ := a.Snapshot(id)
			a.Deregister(orders, id)
			time.Sleep(delay)
			require.NoError(t, b.ApplySync(stale))
			time.Sleep(time.Minute)
			_, known := b.Published(orders, id)
			require.Equal(t, repaired, !known)
		})
	}
}
