//go:build wasip1

package maps

import (
	"internal/abi"
	"unsafe"
)

// The order of a large map follows the hashes of its keys, and the hash of a pointer depends on every earlier
// allocation. So a map with pointers in its keys is listed: it remembers in which order they were assigned, and a walk
// shuffles that order.

// maxListed is the size up to which a map is listed. A walk copies the entries, even if the loop ends at the first.
const maxListed = 1024

// assignments is part of each table. That of a listed map's first table is in use.
//
//graft:embed table
type assignments struct {
	// hashes has that of each assigned key, oldest first. It may have repetitions, and keys that were deleted.
	hashes []uint32
}

//go:linkname machineOwns
func machineOwns(object unsafe.Pointer)

//graft:begin inheritList(m,nt) Map.replaceTable

func inheritList(m *Map, replacement *table) { replacement.hashes = m.directoryAt(0).hashes }

// Clone makes the copy allocate its own list at its first assignment.
//
//graft:keep cloneOriginal
func (m *Map) Clone(typ *abi.MapType) *Map {
	clone := m.cloneOriginal(typ)
	if clone.listed {
		first := clone.directoryAt(0)
		first.hashes = first.hashes[:len(first.hashes):len(first.hashes)]
	}
	return clone
}

// beginList starts the list. small has the keys with which the map has just outgrown its one group, if it has.
func (m *Map) beginList(typ *abi.MapType, small groupReference) {
	hashes := newList(m.used)
	for i := range uintptr(m.used) {
		key := small.key(typ, i)
		if typ.IndirectKey() {
			key = *(*unsafe.Pointer)(key)
		}
		hashes = append(hashes, uint32(typ.Hasher(key, m.seed)))
	}
	m.directoryAt(0).hashes = hashes
}

func newList(keys uint64) []uint32 {
	hashes := make([]uint32, 0, 2*keys+2*abi.MapGroupSlots)
	machineOwns(unsafe.Pointer(unsafe.SliceData(hashes)))
	return hashes
}

// list adds a key that is about to be assigned.
func (m *Map) list(typ *abi.MapType, key unsafe.Pointer) {
	first := m.directoryAt(0)
	if m.used >= maxListed {
		m.listed, first.hashes = false, nil
		return
	}
	if len(first.hashes) == cap(first.hashes) {
		hashes := newList(m.used)
		for _, e := range m.entries(typ) {
			hashes = append(hashes, e.hash)
		}
		first.hashes = hashes
	}
	first.hashes = append(first.hashes, uint32(typ.Hasher(key, m.seed)))
}

// entry has the addresses of a key and its element. Its map keeps them alive.
type entry struct {
	hash      uint32
	key, elem uintptr
}

// The scratch space of entries. index is a hash table of positions in unordered, counted from 1.
var (
	unordered, ordered [maxListed]entry
	index              [2 * maxListed]uint16
)

// entries returns those of a listed map in the order of their last assignments, until its next call.
func (m *Map) entries(typ *abi.MapType) []entry {
	size, _ := alignUpPow2(2*m.used + 1)
	size = min(size, uint64(len(index)))
	mask, count := uint32(size-1), 0
	clear(index[:size])
	var walk Iter
	walk.initOriginal(typ, m)
	for walk.Next(); walk.key != nil; walk.Next() {
		e := entry{uint32(typ.Hasher(walk.key, m.seed)), uintptr(walk.key), uintptr(walk.elem)}
		at := e.hash & mask
		for index[at] != 0 {
			at = (at + 1) & mask
		}
		unordered[count], index[at] = e, uint16(count+1)
		count++
	}
	left := count
	take := func(e *entry) {
		if e.key != 0 {
			left--
			ordered[left], e.key = *e, 0
		}
	}
	hashes := m.directoryAt(0).hashes
	for i := len(hashes) - 1; i >= 0; i-- {
		for at := hashes[i] & mask; index[at] != 0; at = (at + 1) & mask {
			if e := &unordered[index[at]-1]; e.hash == hashes[i] {
				take(e)
			}
		}
	}
	for i := range count { // a key with a NaN has another hash each time
		take(&unordered[i])
	}
	return ordered[:count]
}

// walkList makes the iterator walk a table that has the map's entries in a random order. The table is marked as
// replaced, so Next looks each key up in the map, and skips the ones that were deleted meanwhile.
func (it *Iter) walkList(random uint64) {
	typ := it.typ
	capacity, _ := alignUpPow2(max(it.m.used, abi.MapGroupSlots))
	copied := &table{capacity: uint16(capacity), index: -1, groups: newGroups(typ, capacity/abi.MapGroupSlots)}
	machineOwns(unsafe.Pointer(copied))
	machineOwns(copied.groups.data)

	entries := it.m.entries(typ)
	for i := range capacity {
		group, slot := copied.groups.group(typ, i/abi.MapGroupSlots), uintptr(i%abi.MapGroupSlots)
		if len(entries) == 0 {
			group.ctrls().set(slot, ctrlEmpty)
			continue
		}
		next := &entries[machineMix(random, i)%uint64(len(entries))]
		store(typ.Key, group.key(typ, slot), next.key, typ.IndirectKey())
		store(typ.Elem, group.elem(typ, slot), next.elem, typ.IndirectElem()) // Next needs it for a key with a NaN
		*next, entries = entries[0], entries[1:]
	}
	it.tab = copied
}

// store fills a slot with a key or an element, or with its address if it is too large.
func store(t *abi.Type, slot unsafe.Pointer, from uintptr, indirect bool) {
	if indirect {
		*(*unsafe.Pointer)(slot) = unsafe.Pointer(from)
	} else {
		typedmemmove(t, slot, unsafe.Pointer(from))
	}
}
