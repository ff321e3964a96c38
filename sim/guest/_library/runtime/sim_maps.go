//go:build wasip1

package runtime

import (
	"internal/abi"
	"internal/runtime/maps"
	"unsafe"
)

// maps_rand gives a new or emptied map the seed 0. It draws its own once it is large enough for the seed to decide its
// order (internal/runtime/maps/sim_order.go).
//
//go:linkname maps_rand internal/runtime/maps.rand
func maps_rand() uint64 { return 0 }

func mapIterStart(t *abi.MapType, m *maps.Map, it *maps.Iter) {
	it.InitForRange(t, m)
	it.Next()
}

// machineTrieSeed returns the seed of a sync.Map. Global ones draw none, since those of the standard library begin to
// exist whenever a line first uses reflection.
//
//go:linkname machineTrieSeed internal/sync.machineTrieSeed
func machineTrieSeed(trie unsafe.Pointer) uintptr {
	if spanOf(uintptr(trie)) == nil {
		return 0
	}
	return uintptr(machineDraw(subjectTrie))
}
