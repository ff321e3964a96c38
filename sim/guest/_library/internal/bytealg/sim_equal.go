//go:build wasip1

package bytealg

import "unsafe"

// Go's assembly for WebAssembly compares one byte at a time.
//
//graft:drop memequal abigen_runtime_memequal cmpstring abigen_runtime_cmpstring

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

func Compare(a, b []byte) int { return CompareString(asString(a), asString(b)) }

//go:linkname CompareString runtime.cmpstring
//go:nosplit
func CompareString(a, b string) int {
	p, q := unsafe.Pointer(unsafe.StringData(a)), unsafe.Pointer(unsafe.StringData(b))
	common, i := min(len(a), len(b)), 0
	for i+8 <= common && *(*uint64)(unsafe.Add(p, i)) == *(*uint64)(unsafe.Add(q, i)) {
		i += 8
	}
	for ; i < common; i++ {
		if x, y := *(*byte)(unsafe.Add(p, i)), *(*byte)(unsafe.Add(q, i)); x != y {
			return (int(x)-int(y))>>63 | 1
		}
	}
	return max(-1, min(len(a)-len(b), 1))
}
