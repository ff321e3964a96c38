//go:build wasip1

package bytealg

import "unsafe"

// Go's assembly for WebAssembly compares one byte at a time.
//
//graft:drop memequal abigen_runtime_memequal

//go:linkname equal runtime.memequal
//go:nosplit
func equal(a, b unsafe.Pointer, size uintptr) bool {
	switch {
	case a == b:
		return true
	case size >= 8:
		for i := uintptr(0); i < size-8; i += 8 {
			if *(*uint64)(unsafe.Add(a, i)) != *(*uint64)(unsafe.Add(b, i)) {
				return false
			}
		}
		return *(*uint64)(unsafe.Add(a, size-8)) == *(*uint64)(unsafe.Add(b, size-8))
	case size >= 4:
		return *(*uint32)(a) == *(*uint32)(b) && *(*uint32)(unsafe.Add(a, size-4)) == *(*uint32)(unsafe.Add(b, size-4))
	case size >= 2:
		return *(*uint16)(a) == *(*uint16)(b) && *(*byte)(unsafe.Add(a, size-1)) == *(*byte)(unsafe.Add(b, size-1))
	}
	return size == 0 || *(*byte)(a) == *(*byte)(b)
}
