//go:build wasip1

package crc32

// hostUpdate is Update with the table of a polynomial (sim/machine/intrinsics.go).
//
//go:wasmimport intrinsic crc32
//go:noescape
func hostUpdate(p *byte, size int64, crc, polynomial uint32) uint64

// slicingUpdate leaves an input to the host if it is long enough to pay for the call.
//
//graft:keep updateShort
func slicingUpdate(crc uint32, table *slicing8Table, p []byte) uint32 {
	if len(p) < 256 {
		return updateShort(crc, table, p)
	}
	polynomial := table[0][0x80]
	return uint32(hostUpdate(&p[0], int64(len(p)), crc, polynomial))
}
