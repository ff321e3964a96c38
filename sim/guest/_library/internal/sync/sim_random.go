//go:build wasip1

package sync

import "unsafe"

// machineTrieSeed is implemented in package runtime.
//
//go:linkname machineTrieSeed
func machineTrieSeed(trie unsafe.Pointer) uintptr

// initSlow replaces the seed, which the original takes from the runtime's shared stream.
//
//graft:keep initOriginal
//go:noinline
func (ht *HashTrieMap[K, V]) initSlow() {
	if ht.inited.Load() == 0 {
		ht.initOriginal()
		ht.seed = machineTrieSeed(unsafe.Pointer(ht))
	}
}
