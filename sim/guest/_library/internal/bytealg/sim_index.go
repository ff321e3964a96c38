//go:build wasip1

package bytealg

import (
	"internal/runtime/sys"
	"unsafe"
)

// Go's versions for WebAssembly read one byte at a time. Here the host searches long strings
// (sim/machine/intrinsics.go).

// shortString is the number of bytes that the program searches in the time of a call of the host.
const shortString = 256

//go:wasmimport intrinsic index
//go:noescape
func hostIndex(s *byte, size int64, pattern string) int64

//go:wasmimport intrinsic count
//go:noescape
func hostCount(s *byte, size int64, c uint32) int64

func init() { MaxLen = 1 << 30 }

// Cutover returns the number of false starts after which a search is left to the host.
func Cutover(searched int) int { return max(0, shortString-searched) }

func asString(b []byte) string { return *(*string)(unsafe.Pointer(&b)) }

func Index(a, b []byte) int { return IndexString(asString(a), asString(b)) }

func IndexString(a, b string) int { return int(hostIndex(unsafe.StringData(a), int64(len(a)), b)) }

func IndexByte(b []byte, c byte) int { return IndexByteString(asString(b), c) }

//go:nosplit
func IndexByteString(s string, c byte) int {
	const ones = 0x0101010101010101
	at, pattern, i := unsafe.Pointer(unsafe.StringData(s)), uint64(c)*ones, 0
	for ; i+8 <= len(s); i += 8 {
		word := *(*uint64)(unsafe.Add(at, i)) ^ pattern
		if zeros := (word - ones) &^ word & (ones << 7); zeros != 0 {
			return i + sys.TrailingZeros64(zeros)>>3
		}
		if i == shortString {
			only := c
			return IndexString(s, unsafe.String(&only, 1))
		}
	}
	for ; i < len(s); i++ {
		if *(*byte)(unsafe.Add(at, i)) == c {
			return i
		}
	}
	return -1
}

func Count(b []byte, c byte) int { return CountString(asString(b), c) }

//graft:keep countShort
func CountString(s string, c byte) int {
	if len(s) < shortString/4 { // it reads bytes, not words
		return countShort(s, c)
	}
	return int(hostCount(unsafe.StringData(s), int64(len(s)), uint32(c)))
}
