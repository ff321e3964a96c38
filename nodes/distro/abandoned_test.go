package distro

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/nodes/registry"
)

func TestATransferThatAPeerAbandonsIsReleased(t *testing.T) {
	const connection = "0_10.9.0.1_1"
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "a:1", "b:2")
		time.Sleep(41 * time.Second)
		a, b := c.nodes["a:1"], c.nodes["b:2"]
		publishMuch(t, a, connection, 4)
		large, _ := a.registry.Snapshot(connection)
		first, more := Config{SyncBytes: room}.part(large, 0)
		require.True(t, more)
		c.kill("a:1")

		// Before it died, a sent the first part of a client, and fetched the first page of a snapshot.
		b.distro.change(&DistroDataRequest{Source: "a:1", Changed: []registry.ClientData{first}, MoreParts: true}, 0)
		publishMuch(t, b, "0_10.9.0.2_1", 4)
		require.True(t, b.distro.page(&DistroDataRequest{Source: "a:1"}).More)
		paging := func() bool {
			b.distro.mu.Lock()
			defer b.distro.mu.Unlock()
			_, held := b.distro.paged["a:1"]
			return held
		}

		time.Sleep(2 * b.distro.config.SyncTimeout)
		require.True(t, b.distro.parts.awaits("a:1"), "the next part may still come")
		require.True(t, paging(), "the next page may still be requested")
		time.Sleep(time.Minute)
		require.False(t, b.distro.parts.awaits("a:1"), "the first part is still held")
		require.False(t, paging(), "the ids of the snapshot are still held")
	})
}
