package distro

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/nodes/defect"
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
		OffersNothing: func(c *cluster) bool {
			id := registry.ClientID(instance.IP, instance.Port, true)
			require.NoError(c.t, c.nodes["b:2"].registry.ApplySync(registry.ClientData{
				ID: id, Revision: 1, Published: []registry.ServicePublished{{Service: orders, Published: instance}},
			}))
			time.Sleep(21 * time.Second)
			_, known := c.nodes["a:1"].registry.Published(orders, id)
			return !known
		},
		VerifyRenews: func(c *cluster) bool {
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
