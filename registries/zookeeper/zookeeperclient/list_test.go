package zookeeperclient

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/stretchr/testify/require"

	"muster/model"
)

// Curator names a znode by a random ID, so an instance that registers again has two. A znode has no health.
func TestTwoZnodesOfOneAddressAreBothListed(t *testing.T) {
	listed, err := instancesIn("/services/orders", []string{"new", "old"}, func(string) ([]byte, *zk.Stat, error) {
		return []byte(`{"address": "10.1.0.1", "port": 80}`), &zk.Stat{EphemeralOwner: 1}, nil
	})
	require.NoError(t, err)
	entry := model.Instance{IP: "10.1.0.1", Port: 80, Ephemeral: true, Healthy: true, Enabled: true}
	require.Equal(t, []model.Instance{entry, entry}, listed)
}

func TestALongListTakesOneRoundTrip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const roundTrip = 50 * time.Millisecond
		began := time.Now()
		listed, err := instancesIn("/services/orders", make([]string, 100), func(string) ([]byte, *zk.Stat, error) {
			time.Sleep(roundTrip)
			return []byte(`{"address": "10.1.0.1", "port": 80}`), &zk.Stat{}, nil
		})
		require.NoError(t, err)
		require.Len(t, listed, 100)
		require.Equal(t, roundTrip, time.Since(began))
	})
}
