//go:build wasip1

package runtime

import (
	"internal/abi"
	"internal/runtime/maps"
	"unsafe"
)

// The order of a large map follows the hashes of its keys, and the hash of a pointer depends on every earlier
// allocation. So each pointer gets a random name when it becomes a key, and such a map is ordered by those names
// (internal/runtime/maps/sim_order.go).

// maps_rand gives each map the same seed. Its order still varies, because each process has its own hash keys.
//
//go:linkname maps_rand internal/runtime/maps.rand
func maps_rand() uint64 { return 0 }

func mapIterStart(t *abi.MapType, m *maps.Map, it *maps.Iter) {
	it.InitForRange(t, m)
	it.Next()
}

// machineNames holds the names of pointers. A key has the kind of map in its upper half, and the address in its lower.
var machineNames struct {
	machineTable[uint32]
	survivors uint64 // of the last call of machineForgetNames
}

// machineRank returns a hash of the key at p that does not depend on addresses. kind identifies the type of the map. If
// rename is set, the key's pointers get new names first.
//
//go:linkname machineRank internal/runtime/maps.machineRank
func machineRank(t *_type, p unsafe.Pointer, kind uint32, rename bool) (rank uint64) {
	switch t.Kind() {
	case abi.Pointer, abi.UnsafePointer, abi.Chan:
		name := machineNames.at(uint64(kind)<<32 | uint64(*(*uint32)(p)))
		if rename {
			*name = uint32(machineDraw(subjectPointer | uint64(kind)))
		}
		return uint64(*name)
	case abi.Interface:
		dynamic, data := (*eface)(p)._type, &(*eface)(p).data
		if dynamic != nil && len(t.InterfaceType().Methods) > 0 {
			dynamic = (*iface)(p).tab.Type
		}
		if dynamic == nil || dynamic.Equal == nil { // the map itself rejects the latter
			return 0
		}
		if p = *data; dynamic.IsDirectIface() {
			p = unsafe.Pointer(data)
		}
		return machineMix(machineRank(dynamic, p, kind, rename), uint64(dynamic.Hash))
	case abi.Struct:
		for _, field := range t.StructType().Fields {
			if !field.Name.IsBlank() {
				rank = machineMix(rank, machineRank(field.Typ, add(p, field.Offset), kind, rename))
			}
		}
		return rank
	case abi.Array:
		array := t.ArrayType()
		for i := range array.Len {
			rank = machineMix(rank, machineRank(array.Elem, add(p, i*array.Elem.Size_), kind, rename))
		}
		return rank
	}
	return uint64(typehash(t, p, 0))
}

//graft:begin machineForgetNames gcSweep

// machineForgetNames drops the names of the objects that are about to be freed, if the table has grown enough. It only
// saves memory: an object at the same address is renamed before its name is used.
func machineForgetNames() {
	names := &machineNames
	if names.used < 2*names.survivors+1024 {
		return
	}
	names.rebuild(names.capacity, func(key uint64) bool {
		address := uintptr(uint32(key))
		if span := spanOfHeap(address); span != nil {
			return span.markBitsForIndex(span.objIndex(address)).isMarked()
		}
		return spanOf(address) == nil // a global variable
	})
	names.survivors = names.used
}
