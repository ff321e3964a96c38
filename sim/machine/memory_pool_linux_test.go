package machine

import (
	"bytes"
	"runtime/debug"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim/random"
)

func TestReusedMemoryIsLikeNew(t *testing.T) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	const start = 4 * pageSize
	want, draw := make([]byte, 100*pageSize), random.New(1).Stream("bytes")
	draw.Fill(want[pageSize : 2*pageSize])
	initial := newInitialImage(want[:start])
	var pool memoryPool
	for _, c := range []struct {
		name           string
		pages          []uint64 // the steps by which it grows
		frozen, reused bool
	}{
		{"new", []uint64{90}, false, false},
		{"smaller", []uint64{5, 12}, false, true},
		{"larger", []uint64{8, 80, 95}, false, true},
		{"frozen", []uint64{16, 20}, true, true},
		{"after a frozen one", []uint64{20}, false, true},
	} {
		m := pool.get(uint64(len(want)), initial, start)
		require.Equal(t, c.reused, m.stale > 0, c.name)
		require.NotNil(t, m.Reallocate(start))
		m.begin(initial)
		for _, pages := range c.pages {
			require.NotNil(t, m.Reallocate(pages*pageSize))
			require.True(t, bytes.Equal(want[:len(m.data)], m.data), c.name)
			require.Panics(t, func() { m.reserved[len(m.data)]++ }, c.name)
			if c.frozen {
				m.freeze()
			}
		}
		draw.Fill(m.data)
		pool.put(m)
		m.Free()
	}
	pool.remove(0).Free()
}

func TestPoolIsBounded(t *testing.T) {
	initial := newInitialImage(make([]byte, pageSize))
	var pool memoryPool
	for range maxPooled/largestPooled + 2 {
		m := newLinearMemory(largestPooled)
		m.Reallocate(pageSize)
		m.begin(initial)
		m.Reallocate(largestPooled)
		pool.put(m)
	}
	require.Len(t, pool.spare, maxPooled/largestPooled)
}

func TestPoolFreesWhatNoProcessNeeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		initial := newInitialImage(make([]byte, pageSize))
		var pool memoryPool
		m := newLinearMemory(pageSize)
		m.Reallocate(pageSize)
		m.begin(initial)
		pool.put(m)
		time.Sleep(pooledFor / 2)
		m = pool.get(pageSize, initial, pageSize)
		m.Reallocate(pageSize)
		pool.put(m)
		synctest.Sleep(pooledFor - 1)
		require.Len(t, pool.spare, 1, "it has been used since its first return")
		synctest.Sleep(1)
		require.Empty(t, pool.spare)
		require.Zero(t, pool.size)
	})
}
