//go:build wasip1

package maps

import (
	"internal/abi"
	"unsafe"
)

// The order in which a map is walked depends on the run's seed and the map's content, but not on addresses. Each choice
// is a draw (runtime/sim_random.go) whose subject is the map's type and some of its keys, so other maps do not disturb
// it.

//go:linkname machineMix
func machineMix(a, b uint64) uint64

//go:linkname machineDraw
func machineDraw(subject uint64) uint64

// Map has the fields of the original, with seed and clearSeq swapped. For a map on the stack, compiled code stores a
// number from the runtime's shared stream in the second word. As a counter's first value, that has no effect.
type Map struct {
	used, clearSeq                    uint64
	dirPtr                            unsafe.Pointer
	dirLen                            int
	globalDepth, globalShift, writing uint8
	tombstonePossible                 bool
	listed                            bool // see sim_list.go; it takes the place of padding
	seed                              uintptr
}

// kindOf identifies the type of a map. A conversion to another named type does not change it.
func kindOf(typ *abi.MapType) uint64 { return uint64(typ.Key.Hash*31+typ.Elem.Hash) << 32 }

//graft:begin beforeAssign(typ,m,key) runtime_mapassign
//graft:begin beforeAssign(typ,m,unsafe.Pointer(&key)) runtime_mapassign_fast32 runtime_mapassign_fast64
//graft:begin beforeAssign(typ,m,unsafe.Pointer(&key)) runtime_mapassign_fast64ptr runtime_mapassign_faststr

func beforeAssign(typ *abi.MapType, m *Map, key unsafe.Pointer) {
	if m != nil && (m.listed || m.seed == 0 && (m.dirLen > 0 || m.used == abi.MapGroupSlots)) {
		m.prepare(typ, key)
	}
}

// prepare is called before a key is assigned to a large map that has no seed or is listed, or to a full small one. A
// small map needs no seed, because it is in order of insertion.
//
//go:noinline
func (m *Map) prepare(typ *abi.MapType, key unsafe.Pointer) {
	// Only an empty map can take another seed, or one whose keys are about to be hashed again.
	if m.seed == 0 && (m.used == 0 || m.dirLen == 0) {
		m.seed, m.listed = 1, holdsAddresses(typ.Key)
		if !m.listed {
			m.seed |= uintptr(machineDraw(kindOf(typ) | uint64(uint32(typ.Hasher(abi.NoEscape(key), 0)))))
		}
		small := groupReference{data: m.dirPtr}
		if m.dirLen == 0 {
			m.growToTable(typ)
		}
		if m.listed {
			m.beginList(typ, small)
		}
	}
	if m.listed {
		m.list(typ, abi.NoEscape(key))
	}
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

func (it *Iter) start(typ *abi.MapType, m *Map, by uint64) {
	if it.initOriginal(typ, m); it.m == nil || m.used == 1 {
		return
	}
	content := uint64(m.seed)
	if m.dirLen == 0 && !holdsAddresses(typ.Key) {
		content = *(*uint64)(m.dirPtr) // the control bytes, which are hashes of the keys
	}
	random := machineDraw(machineMix(kindOf(typ)|m.used<<1|by, content))
	if m.listed {
		it.walkList(random)
	} else {
		it.entryOffset, it.dirOffset = random>>32, uint64(uint32(random))
	}
}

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
