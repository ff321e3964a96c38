//go:build wasip1

package atomic

import (
	"internal/runtime/sys"
	"unsafe"
)

// Each operation is a preemption point. After the point it is plain Go, so that it is inlined. That is safe because
// there is one thread, and goroutines switch only in calls.

func LoadInt32(addr *int32) (val int32) {
	sys.Point()
	return *addr
}

func StoreInt32(addr *int32, val int32) {
	sys.Point()
	*addr = val
}

func SwapInt32(addr *int32, new int32) (old int32) {
	sys.Point()
	old, *addr = *addr, new
	return
}

func CompareAndSwapInt32(addr *int32, old, new int32) (swapped bool) {
	sys.Point()
	if swapped = *addr == old; swapped {
		*addr = new
	}
	return
}

func AddInt32(addr *int32, delta int32) (new int32) {
	sys.Point()
	*addr += delta
	return *addr
}

func AndInt32(addr *int32, mask int32) (old int32) {
	sys.Point()
	old = *addr
	*addr = old & mask
	return
}

func OrInt32(addr *int32, mask int32) (old int32) {
	sys.Point()
	old = *addr
	*addr = old | mask
	return
}

func LoadUint32(addr *uint32) (val uint32) {
	sys.Point()
	return *addr
}

func StoreUint32(addr *uint32, val uint32) {
	sys.Point()
	*addr = val
}

func SwapUint32(addr *uint32, new uint32) (old uint32) {
	sys.Point()
	old, *addr = *addr, new
	return
}

func CompareAndSwapUint32(addr *uint32, old, new uint32) (swapped bool) {
	sys.Point()
	if swapped = *addr == old; swapped {
		*addr = new
	}
	return
}

func AddUint32(addr *uint32, delta uint32) (new uint32) {
	sys.Point()
	*addr += delta
	return *addr
}

func AndUint32(addr *uint32, mask uint32) (old uint32) {
	sys.Point()
	old = *addr
	*addr = old & mask
	return
}

func OrUint32(addr *uint32, mask uint32) (old uint32) {
	sys.Point()
	old = *addr
	*addr = old | mask
	return
}

func LoadInt64(addr *int64) (val int64) {
	sys.Point()
	return *addr
}

func StoreInt64(addr *int64, val int64) {
	sys.Point()
	*addr = val
}

func SwapInt64(addr *int64, new int64) (old int64) {
	sys.Point()
	old, *addr = *addr, new
	return
}

func CompareAndSwapInt64(addr *int64, old, new int64) (swapped bool) {
	sys.Point()
	if swapped = *addr == old; swapped {
		*addr = new
	}
	return
}

func AddInt64(addr *int64, delta int64) (new int64) {
	sys.Point()
	*addr += delta
	return *addr
}

func AndInt64(addr *int64, mask int64) (old int64) {
	sys.Point()
	old = *addr
	*addr = old & mask
	return
}

func OrInt64(addr *int64, mask int64) (old int64) {
	sys.Point()
	old = *addr
	*addr = old | mask
	return
}

func LoadUint64(addr *uint64) (val uint64) {
	sys.Point()
	return *addr
}

func StoreUint64(addr *uint64, val uint64) {
	sys.Point()
	*addr = val
}

func SwapUint64(addr *uint64, new uint64) (old uint64) {
	sys.Point()
	old, *addr = *addr, new
	return
}

func CompareAndSwapUint64(addr *uint64, old, new uint64) (swapped bool) {
	sys.Point()
	if swapped = *addr == old; swapped {
		*addr = new
	}
	return
}

func AddUint64(addr *uint64, delta uint64) (new uint64) {
	sys.Point()
	*addr += delta
	return *addr
}

func AndUint64(addr *uint64, mask uint64) (old uint64) {
	sys.Point()
	old = *addr
	*addr = old & mask
	return
}

func OrUint64(addr *uint64, mask uint64) (old uint64) {
	sys.Point()
	old = *addr
	*addr = old | mask
	return
}

func LoadUintptr(addr *uintptr) (val uintptr) {
	sys.Point()
	return *addr
}

func StoreUintptr(addr *uintptr, val uintptr) {
	sys.Point()
	*addr = val
}

func SwapUintptr(addr *uintptr, new uintptr) (old uintptr) {
	sys.Point()
	old, *addr = *addr, new
	return
}

func CompareAndSwapUintptr(addr *uintptr, old, new uintptr) (swapped bool) {
	sys.Point()
	if swapped = *addr == old; swapped {
		*addr = new
	}
	return
}

func AddUintptr(addr *uintptr, delta uintptr) (new uintptr) {
	sys.Point()
	*addr += delta
	return *addr
}

func AndUintptr(addr *uintptr, mask uintptr) (old uintptr) {
	sys.Point()
	old = *addr
	*addr = old & mask
	return
}

func OrUintptr(addr *uintptr, mask uintptr) (old uintptr) {
	sys.Point()
	old = *addr
	*addr = old | mask
	return
}

func LoadPointer(addr *unsafe.Pointer) (val unsafe.Pointer) {
	sys.Point()
	return *addr
}

func StorePointer(addr *unsafe.Pointer, val unsafe.Pointer) {
	sys.Point()
	*addr = val
}

func SwapPointer(addr *unsafe.Pointer, new unsafe.Pointer) (old unsafe.Pointer) {
	sys.Point()
	old, *addr = *addr, new
	return
}

func CompareAndSwapPointer(addr *unsafe.Pointer, old, new unsafe.Pointer) (swapped bool) {
	sys.Point()
	if swapped = *addr == old; swapped {
		*addr = new
	}
	return
}
