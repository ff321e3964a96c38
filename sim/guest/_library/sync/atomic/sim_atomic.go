//go:build wasip1

package atomic

import "unsafe"

// The integer functions are written in Go so that they are inlined; the originals jump to internal/runtime/atomic. That
// is safe with one thread and no preemption. Pointer writes stay in the runtime, because they need write barriers.

// SwapInt32 stores new and returns the previous value.
func SwapInt32(addr *int32, new int32) (old int32) {
	old = *addr
	*addr = new
	return old
}

// CompareAndSwapInt32 stores new if the current value is old.
func CompareAndSwapInt32(addr *int32, old, new int32) (swapped bool) {
	if *addr != old {
		return false
	}
	*addr = new
	return true
}

// AddInt32 adds delta and returns the sum.
func AddInt32(addr *int32, delta int32) (new int32) {
	*addr += delta
	return *addr
}

// AndInt32 clears the bits outside mask and returns the previous value.
func AndInt32(addr *int32, mask int32) (old int32) {
	old = *addr
	*addr = old & mask
	return old
}

// OrInt32 sets the bits of mask and returns the previous value.
func OrInt32(addr *int32, mask int32) (old int32) {
	old = *addr
	*addr = old | mask
	return old
}

// LoadInt32 returns the current value.
func LoadInt32(addr *int32) (val int32) { return *addr }

// StoreInt32 stores val.
func StoreInt32(addr *int32, val int32) { *addr = val }

// SwapUint32 stores new and returns the previous value.
func SwapUint32(addr *uint32, new uint32) (old uint32) {
	old = *addr
	*addr = new
	return old
}

// CompareAndSwapUint32 stores new if the current value is old.
func CompareAndSwapUint32(addr *uint32, old, new uint32) (swapped bool) {
	if *addr != old {
		return false
	}
	*addr = new
	return true
}

// AddUint32 adds delta and returns the sum.
func AddUint32(addr *uint32, delta uint32) (new uint32) {
	*addr += delta
	return *addr
}

// AndUint32 clears the bits outside mask and returns the previous value.
func AndUint32(addr *uint32, mask uint32) (old uint32) {
	old = *addr
	*addr = old & mask
	return old
}

// OrUint32 sets the bits of mask and returns the previous value.
func OrUint32(addr *uint32, mask uint32) (old uint32) {
	old = *addr
	*addr = old | mask
	return old
}

// LoadUint32 returns the current value.
func LoadUint32(addr *uint32) (val uint32) { return *addr }

// StoreUint32 stores val.
func StoreUint32(addr *uint32, val uint32) { *addr = val }

// SwapInt64 stores new and returns the previous value.
func SwapInt64(addr *int64, new int64) (old int64) {
	old = *addr
	*addr = new
	return old
}

// CompareAndSwapInt64 stores new if the current value is old.
func CompareAndSwapInt64(addr *int64, old, new int64) (swapped bool) {
	if *addr != old {
		return false
	}
	*addr = new
	return true
}

// AddInt64 adds delta and returns the sum.
func AddInt64(addr *int64, delta int64) (new int64) {
	*addr += delta
	return *addr
}

// AndInt64 clears the bits outside mask and returns the previous value.
func AndInt64(addr *int64, mask int64) (old int64) {
	old = *addr
	*addr = old & mask
	return old
}

// OrInt64 sets the bits of mask and returns the previous value.
func OrInt64(addr *int64, mask int64) (old int64) {
	old = *addr
	*addr = old | mask
	return old
}

// LoadInt64 returns the current value.
func LoadInt64(addr *int64) (val int64) { return *addr }

// StoreInt64 stores val.
func StoreInt64(addr *int64, val int64) { *addr = val }

// SwapUint64 stores new and returns the previous value.
func SwapUint64(addr *uint64, new uint64) (old uint64) {
	old = *addr
	*addr = new
	return old
}

// CompareAndSwapUint64 stores new if the current value is old.
func CompareAndSwapUint64(addr *uint64, old, new uint64) (swapped bool) {
	if *addr != old {
		return false
	}
	*addr = new
	return true
}

// AddUint64 adds delta and returns the sum.
func AddUint64(addr *uint64, delta uint64) (new uint64) {
	*addr += delta
	return *addr
}

// AndUint64 clears the bits outside mask and returns the previous value.
func AndUint64(addr *uint64, mask uint64) (old uint64) {
	old = *addr
	*addr = old & mask
	return old
}

// OrUint64 sets the bits of mask and returns the previous value.
func OrUint64(addr *uint64, mask uint64) (old uint64) {
	old = *addr
	*addr = old | mask
	return old
}

// LoadUint64 returns the current value.
func LoadUint64(addr *uint64) (val uint64) { return *addr }

// StoreUint64 stores val.
func StoreUint64(addr *uint64, val uint64) { *addr = val }

// SwapUintptr stores new and returns the previous value.
//
//go:linkname SwapUintptr
//go:nosplit
func SwapUintptr(addr *uintptr, new uintptr) (old uintptr) {
	old = *addr
	*addr = new
	return old
}

// CompareAndSwapUintptr stores new if the current value is old.
//
//go:linkname CompareAndSwapUintptr
//go:nosplit
func CompareAndSwapUintptr(addr *uintptr, old, new uintptr) (swapped bool) {
	if *addr != old {
		return false
	}
	*addr = new
	return true
}

// AddUintptr adds delta and returns the sum.
func AddUintptr(addr *uintptr, delta uintptr) (new uintptr) {
	*addr += delta
	return *addr
}

// AndUintptr clears the bits outside mask and returns the previous value.
func AndUintptr(addr *uintptr, mask uintptr) (old uintptr) {
	old = *addr
	*addr = old & mask
	return old
}

// OrUintptr sets the bits of mask and returns the previous value.
func OrUintptr(addr *uintptr, mask uintptr) (old uintptr) {
	old = *addr
	*addr = old | mask
	return old
}

// LoadUintptr returns the current value.
func LoadUintptr(addr *uintptr) (val uintptr) { return *addr }

// StoreUintptr stores val.
//
//go:linkname StoreUintptr
//go:nosplit
func StoreUintptr(addr *uintptr, val uintptr) { *addr = val }

// LoadPointer returns the current value.
func LoadPointer(addr *unsafe.Pointer) (val unsafe.Pointer) { return *addr }
