//go:build wasip1

package runtime

import "unsafe"

// machineTable is a hash table outside the heap, so that it does not count as the program's allocations and can be used
// by the scheduler. It never evicts an entry: what one key finds does not depend on the other keys. V must not contain
// pointers. The zero value is empty.
type machineTable[V any] struct {
	slots    uintptr // the address of capacity machineSlots
	capacity uint64  // a power of two
	used     uint64
	cleared  uint32 // counts the calls of clear
}

type machineSlot[V any] struct {
	key   uint64
	mark  uint32 // cleared+1 while the slot is in use
	value V
}

// spread is 2⁶⁴ divided by the golden ratio. The upper bits of a product with it depend on all bits of the other
// factor.
const spread = 0x9e3779b97f4a7c15

// at returns the value of a key, which is zero if the key is new. The pointer is valid until the next call.
func (t *machineTable[V]) at(key uint64) *V {
	if 2*t.used >= t.capacity {
		t.rebuild(max(2*t.capacity, 1024), nil)
	}
	for i := key * spread >> 32; ; i++ {
		slot := t.slot(i)
		if slot.mark != t.cleared+1 {
			*slot = machineSlot[V]{key: key, mark: t.cleared + 1}
			t.used++
			return &slot.value
		}
		if slot.key == key {
			return &slot.value
		}
	}
}

func (t *machineTable[V]) slot(i uint64) *machineSlot[V] {
	return (*machineSlot[V])(unsafe.Pointer(t.slots + uintptr(i&(t.capacity-1))*unsafe.Sizeof(machineSlot[V]{})))
}

// clear removes all keys, in constant time.
func (t *machineTable[V]) clear() {
	if t.used != 0 {
		t.cleared, t.used = t.cleared+1, 0
	}
}

// rebuild moves the table to new memory. If keep is not nil, it selects the keys that stay.
func (t *machineTable[V]) rebuild(capacity uint64, keep func(key uint64) bool) {
	old := *t
	t.capacity, t.used = capacity, 0
	if t.slots = uintptr(sysAlloc(t.size(), &memstats.other_sys, "simulator")); t.slots == 0 {
		throw("out of memory")
	}
	for i := range old.capacity {
		if slot := old.slot(i); slot.mark == old.cleared+1 && (keep == nil || keep(slot.key)) {
			*t.at(slot.key) = slot.value
		}
	}
	if old.slots != 0 {
		sysFree(unsafe.Pointer(old.slots), old.size(), &memstats.other_sys)
	}
}

func (t *machineTable[V]) size() uintptr {
	return alignUp(uintptr(t.capacity)*unsafe.Sizeof(machineSlot[V]{}), physPageSize)
}
