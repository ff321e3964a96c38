//go:build wasip1

package bytealg

import "unsafe"

// The addresses of some mappings have more than 32 bits (sim/machine/window.go). All other code ignores the upper bits,
// but the assembly versions of these functions subtract them from their result.

func IndexByte(b []byte, c byte) int { return IndexByteString(*(*string)(unsafe.Pointer(&b)), c) }

//go:nosplit
func IndexByteString(s string, c byte) int {
	const ones = 0x0101010101010101
	at, pattern, i := unsafe.Pointer(unsafe.StringData(s)), uint64(c)*ones, 0
	for ; i+8 <= len(s); i += 8 {
		if word := *(*uint64)(unsafe.Add(at, i)) ^ pattern; (word-ones)&^word&(ones<<7) != 0 {
			break // one of its bytes is zero
		}
	}
	for ; i < len(s); i++ {
		if *(*byte)(unsafe.Add(at, i)) == c {
			return i
		}
	}
	return -1
}
