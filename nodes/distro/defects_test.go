package distro

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/nodes/defect"
	"muster/nodes/registry"
)

// Each symptom shows with its defect, and only with it. No scenario sees these.
func TestSymptomsOfDefects(t *testing.T) {
	instance := owned("a:1", 1)
	for name, shows := range map[defect.Name]func(*cluster) bool{
		registry.CopyWithoutRevision: func(c *cluster) bool {
			c.register("a:1", instance)
			c.beat("a:1", instance, 30*time.Second)
			synctest.Wait()
			return strings.Count(c.nodes["a:1"].log.String(), run.EventDistroVerifyFailed) >= 10
		},
		registry.AckDisconnected: func(c *cluster) bool {
			a, connection := c.nodes["a:1"].registry, registry.Connection{ID: "1_10.0.0.9_4000"}
			a.Connect(connection)
			a.Disconnect(connection.ID)
			return a.PublishConnected(connection.ID, orders, instance) == nil
		},
		registry.MetadataExpireAtPeers: func(c *cluster) bool {
			id := c.disableAndDeregister(instance)
			c.register("a:1", instance)
			c.beat("a:1", instance, registry.MetadataAge)
			c.commit(c.nodes["b:2"].registry.Uncovered()...)
			_, disabled := c.nodes["a:1"].registry.InstanceMetadata(orders, id)
			return !disabled
		},
		registry.DropsServiceMetadata: func(c *cluster) bool {
			c.commit(registry.Command{Kind: registry.CreateService, Service: orders,
				ServiceMetadata: &registry.ServiceMetadata{Ephemeral: true, ProtectThreshold: 0.5}})
			c.disableAndDeregister(instance)
			time.Sleep(registry.MetadataAge)
			c.commit(c.nodes["b:2"].registry.Uncovered()...)
			return c.nodes["a:1"].registry.ServiceMetadata(orders) == nil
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

// disableAndDeregister leaves an operator's metadata without their instance at every node, and returns their id.
func (c *cluster) disableAndDeregister(instance registry.Published) string {
	id := registry.MetadataID(instance.IP, instance.Port, instance.Cluster)
	c.register("a:1", instance)
	time.Sleep(3 * time.Second)
	c.commit(registry.Command{Kind: registry.SetInstanceMetadata, Service: orders, MetadataID: id,
		InstanceMetadata: &registry.InstanceMetadata{Weight: 1}})
	c.nodes["a:1"].registry.DeregisterEphemeral(orders, instance.IP, instance.Port)
	time.Sleep(3 * time.Second)
	return id
}

// commit applies commands at every node, as Raft would.
func (c *cluster) commit(commands ...registry.Command) {
	for _, command := range commands {
		text, err := json.Marshal(command)
		require.NoError(c.t, err)
		for _, n := range c.nodes {
			require.Nil(c.t, n.registry.ApplyCommand(text))
		}
	}
}
