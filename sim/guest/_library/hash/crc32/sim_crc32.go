//go:build wasip1

package crc32

import "unsafe"

// hostUpdate is Update with the table of a polynomial (sim/machine/intrinsics.go).
//
//go:wasmimport intrinsic crc32
//go:noescape
func hostUpdate(p *byte, size int64, crc, polynomial uint32) uint64

func archAvailableIEEE() bool { return true }

func archInitIEEE() {}

func archUpdateIEEE(crc uint32, p []byte) uint32 {
	return uint32(hostUpdate(unsafe.SliceData(p), int64(len(p)), crc, IEEE))
}

func archAvailableCastagnoli() bool { return true }

func archInitCastagnoli() {}

func archUpdateCastagnoli(crc uint32, p []byte) uint32 {
	return uint32(hostUpdate(unsafe.SliceData(p), int64(len(p)), crc, Castagnoli))
}
