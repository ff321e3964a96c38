package machine

import (
	"bytes"
	"hash/crc32"
)

// intrinsicModule holds functions of the standard library that the host computes with instructions that WebAssembly
// lacks. They are not system calls. Their results and their work are the same on every engine and processor.
const intrinsicModule = "intrinsic"

// bytesPerWork is how many bytes an intrinsic reads for a unit of work.
const bytesPerWork = 16

// exportIntrinsics exports the functions that guest/_library imports in internal/bytealg and hash/crc32. The first two
// arguments of each are the address and the length of its input.
func exportIntrinsics(e exporter) {
	add := func(name, parameters string, f func(p *Process, input []byte, a arguments) (result, read int)) {
		e.export(name, "iI"+parameters, "I", func(p *Process, a arguments) uint64 {
			// A search may be given all of a mapping of which the memory holds only a window.
			input := p.bytes(a[0], min(a[1], uint64(len(p.memory.data))-a[0]))
			result, read := f(p, input, a[2:])
			p.spendWork(int64(read / bytesPerWork))
			return uint64(result)
		})
	}
	add("index", "ii", func(p *Process, input []byte, a arguments) (int, int) {
		if at := bytes.Index(input, p.bytes(a[0], a[1])); at >= 0 {
			return at, at
		}
		return -1, len(input)
	})
	add("count", "i", func(_ *Process, input []byte, a arguments) (int, int) {
		return bytes.Count(input, []byte{byte(a[0])}), len(input)
	})
	add("crc32", "ii", func(_ *Process, input []byte, a arguments) (int, int) {
		return int(crc32.Update(uint32(a[0]), crc32.MakeTable(uint32(a[1])), input)), len(input)
	})
}
