//go:build wasip1

package maps

import (
	"internal/abi"
	"unsafe"
)

// The order in which a map is walked depends on the seed and the map's content, but not on addresses, nor on other
// maps. See sim_random.go and sim_keys.go in package runtime, which implements these functions.

//go:linkname machineMix
func machineMix(a, b uint64) uint64

//go:linkname machineDraw
func machineDraw(subject uint64) uint64

//go:linkname machineRank
//go:noescape
func machineRank(t *abi.Type, key unsafe.Pointer, kind uint32, rename bool) uint64

//go:linkname machineOwns
func machineOwns(object unsafe.Pointer)

// Map has the fields of the original, with seed and clearSeq swapped. For a map on the stack, compiled code stores a
// number from the runtime's shared stream in the second word. As a counter's first value, that has no effect.
type Map struct {
	used, clearSeq                    uint64
	dirPtr                            unsafe.Pointer
	dirLen                            int
	globalDepth, globalShift, writing uint8
	tombstonePossible                 bool
	seed                              uintptr
}

// Walks by reflection have their own draws, so that printing a map does not change the next range over it.
const (
	byRange = iota
	byReflection
)

//graft:keep initOriginal
func (it *Iter) Init(typ *abi.MapType, m *Map) { it.start(typ, m, byReflection) }

// InitForRange is Init for a range statement.
func (it *Iter) InitForRange(typ *abi.MapType, m *Map) { it.start(typ, m, byRange) }

// maxRanked is the size up to which a map with pointers in its keys is ordered by their names. That takes a copy of the
// keys, even if the loop ends at the first.
const maxRanked = 1024

func (it *Iter) start(typ *abi.MapType, m *Map, by uint64) {
	if it.initOriginal(typ, m); it.m == nil || m.used == 1 && m.dirLen == 0 {
		return
	}
	subject, addresses := uint64(kindOf(typ))<<32|m.used<<1|by, holdsAddresses(typ.Key)
	if !addresses {
		first := groupReference{data: m.dirPtr}
		if m.dirLen > 0 {
			first = m.directoryAt(0).groups.group(typ, 0)
		}
		subject = machineMix(subject, uint64(*first.ctrls())) // these bytes are hashes of keys
	}
	random := machineDraw(subject)
	if addresses && m.dirLen > 0 && m.used <= maxRanked {
		it.walkByRank(random)
	} else { // a small map is in order of insertion
		it.entryOffset, it.dirOffset = random>>32, uint64(uint32(random))
	}
}

// kindOf identifies the type of a map. A conversion to another named type does not change it.
func kindOf(typ *abi.MapType) uint32 { return typ.Key.Hash*31 + typ.Elem.Hash }

// holdsAddresses reports whether the hash of a key can depend on an address.
func holdsAddresses(t *abi.Type) bool {
	if !t.Pointers() {
		return false
	}
	switch t.Kind() {
	case abi.String:
		return false
	case abi.Array:
		return holdsAddresses(t.ArrayType().Elem)
	case abi.Struct:
		for _, field := range t.StructType().Fields {
			if holdsAddresses(field.Typ) {
				return true
			}
		}
		return false
	}
	return true
}

//graft:begin nameKey(typ,m,key) runtime_mapassign
//graft:begin nameKey(typ,m,unsafe.Pointer(&key)) runtime_mapassign_fast64ptr

// nameKey names the pointers in a key that is about to be assigned, if the map is large or may become so now.
func nameKey(typ *abi.MapType, m *Map, key unsafe.Pointer) {
	if m == nil || m.dirLen == 0 && m.used < abi.MapGroupSlots || !holdsAddresses(typ.Key) {
		return
	}
	if m.dirLen == 0 {
		full := groupReference{data: m.dirPtr}
		for i := range uintptr(abi.MapGroupSlots) {
			machineRank(typ.Key, direct(full.key(typ, i), typ.IndirectKey()), kindOf(typ), true)
		}
	}
	machineRank(typ.Key, key, kindOf(typ), true)
}

// direct returns the address of a key or element, which is stored outside its slot if it is large.
func direct(slot unsafe.Pointer, indirect bool) unsafe.Pointer {
	if indirect {
		return *(*unsafe.Pointer)(slot)
	}
	return slot
}

// ranked is the scratch space of walkByRank. The map keeps the entries alive.
var ranked [maxRanked]struct {
	rank      uint64
	key, elem uintptr
}

// walkByRank makes the iterator walk a table that has the map's entries in a random order of their names. The table is
// marked as replaced, so Next looks each key up in the map, and skips the ones that were deleted meanwhile.
func (it *Iter) walkByRank(random uint64) {
	typ, entries := it.typ, ranked[:0]
	capacity, _ := alignUpPow2(max(it.m.used, abi.MapGroupSlots))
	copied := &table{capacity: uint16(capacity), index: -1, groups: newGroups(typ, capacity/abi.MapGroupSlots)}
	machineOwns(unsafe.Pointer(copied))
	machineOwns(copied.groups.data)

	walk := *it
	for walk.Next(); walk.key != nil; walk.Next() {
		entries = entries[:len(entries)+1]
		e := &entries[len(entries)-1]
		e.rank = machineMix(random, machineRank(typ.Key, walk.key, kindOf(typ), false))
		e.key, e.elem = uintptr(walk.key), uintptr(walk.elem)
	}
	for _, gap := range [...]int{301, 132, 57, 23, 10, 4, 1} { // Shellsort, since this package cannot import slices
		for i := gap; i < len(entries); i++ {
			for j := i; j >= gap && entries[j].rank < entries[j-gap].rank; j -= gap {
				entries[j], entries[j-gap] = entries[j-gap], entries[j]
			}
		}
	}
	for i := range uintptr(capacity) {
		group, slot := copied.groups.group(typ, uint64(i/abi.MapGroupSlots)), i%abi.MapGroupSlots
		if i >= uintptr(len(entries)) {
			group.ctrls().set(slot, ctrlEmpty)
			continue
		}
		store(typ.Key, group.key(typ, slot), entries[i].key, typ.IndirectKey())
		store(typ.Elem, group.elem(typ, slot), entries[i].elem, typ.IndirectElem()) // Next needs it for a NaN key
	}
	it.tab, it.entryOffset = copied, 0
}

// store is the inverse of direct.
func store(t *abi.Type, slot unsafe.Pointer, from uintptr, indirect bool) {
	if indirect {
		*(*unsafe.Pointer)(slot) = unsafe.Pointer(from)
	} else {
		typedmemmove(t, slot, unsafe.Pointer(from))
	}
}
