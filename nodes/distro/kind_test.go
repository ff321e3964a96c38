package distro

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
)

func TestNodesAgreeOnAServiceThatGotBothKinds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		commit := func(kind registry.CommandKind) {
			text, err := registry.Command{Kind: kind, Service: orders, Instance: new(owned("b:2", 1))}.Encode()
			require.NoError(t, err)
			for _, n := range c.nodes {
				require.Nil(t, n.registry.ApplyCommand(text))
			}
		}
		requireAll := func(hosts int, ephemeral bool) {
			time.Sleep(2 * time.Second)
			for name, n := range c.nodes {
				require.Len(t, n.registry.View(orders).Hosts, hosts, name)
				require.NoError(t, n.registry.CheckKind(orders, ephemeral), name)
			}
		}
		time.Sleep(6 * time.Second)
		c.register("a:1", owned("a:1", 1))
		commit(registry.RegisterPersistent)
		commit(registry.RegisterPersistent)
		requireAll(2, false)
		commit(registry.DeregisterPersistent)
		requireAll(1, true)
	})
}

func TestALostPeerDelaysOneFirstRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, names...)
		time.Sleep(6 * time.Second)
		c.lose("c:3", true)
		c.register("a:1", owned("a:1", 1))
		began := time.Now()
		require.NoError(t, c.nodes["a:1"].distro.CheckKind(t.Context(), orders, true))
		require.ErrorAs(t, c.nodes["b:2"].distro.CheckKind(t.Context(), orders, false), new(registry.KindError))
		require.Zero(t, time.Since(began), "the kind is known without the lost peer")
		for range 10 {
			require.NoError(t, c.nodes["c:3"].distro.CheckKind(t.Context(), orders, true))
		}
		require.Equal(t, kindPatience, time.Since(began))

		time.Sleep(kindPause)
		for _, want := range []error{context.DeadlineExceeded, nil} {
			impatient, cancel := context.WithTimeout(t.Context(), kindPatience/2)
			require.Equal(t, want, c.nodes["c:3"].distro.CheckKind(impatient, orders, true))
			cancel()
		}
	})
}
