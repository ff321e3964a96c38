package machine

import (
	"bytes"
	"encoding/binary"
	"errors"
	"os"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// hostPage is the granularity at which changes are tracked.
const hostPage = 4 << 10

var emptyPage [hostPage]byte

// memoryFile returns a memfd with the given spans of content, and holes elsewhere.
func memoryFile(content []byte, pieces []span) (*os.File, error) {
	descriptor, err := unix.MemfdCreate("machine", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	file := os.NewFile(uintptr(descriptor), "machine")
	err = file.Truncate(int64(len(content)))
	for _, piece := range pieces {
		err = errors.Join(err, writeUsed(file, content, piece))
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// writeUsed writes a span's non-zero pages to a sparse file.
func writeUsed(file *os.File, content []byte, piece span) error {
	used := func(at uint64) bool { return !bytes.Equal(content[at:at+hostPage], emptyPage[:]) }
	for begin := piece.begin; begin < piece.end; begin += hostPage {
		end := begin
		for end < piece.end && used(end) {
			end += hostPage
		}
		if end == begin {
			continue
		}
		if _, err := file.WriteAt(content[begin:end], int64(begin)); err != nil {
			return err
		}
		begin = end // the page there is empty
	}
	return nil
}

// mapFile privately maps a span of a file over the same span of memory, which must not be on the Go heap.
func mapFile(memory []byte, file *os.File, piece span) error {
	at := memory[piece.begin:piece.end]
	if len(at) == 0 {
		return nil
	}
	_, err := unix.MmapPtr(int(file.Fd()), int64(piece.begin), unsafe.Pointer(unsafe.SliceData(at)), uintptr(len(at)),
		unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_FIXED|unix.MAP_NORESERVE)
	return os.NewSyscallError("mmap", err)
}

// openPageMap opens this process's page map (Linux: Documentation/admin-guide/mm/pagemap.rst).
var openPageMap = sync.OnceValues(func() (*os.File, error) {
	if os.Getpagesize() != hostPage {
		return nil, errors.ErrUnsupported
	}
	return os.Open("/proc/self/pagemap")
})

// The size and flags of a page map entry.
const (
	pageEntry   = 8       // bytes
	pagePresent = 1 << 63 // it is in memory
	pageSwapped = 1 << 62 // it is in the swap space
	pageOfFile  = 1 << 61 // it belongs to a file
)

// writtenPages returns the pages written since they were mapped: they exist and are no longer file-backed.
func writtenPages(memory []byte) ([]span, error) {
	pageMap, err := openPageMap()
	if err != nil {
		return nil, err
	}
	pages := make([]byte, len(memory)/hostPage*pageEntry)
	first := uintptr(unsafe.Pointer(unsafe.SliceData(memory))) / hostPage
	if _, err := pageMap.ReadAt(pages, int64(first)*pageEntry); err != nil {
		return nil, err
	}
	var written []span
	for at := uint64(0); at < uint64(len(memory)); at += hostPage {
		entry := binary.NativeEndian.Uint64(pages[at/hostPage*pageEntry:])
		if entry&(pagePresent|pageSwapped) == 0 || entry&pageOfFile != 0 {
			continue
		}
		if last := len(written) - 1; last >= 0 && written[last].end == at {
			written[last].end += hostPage
		} else {
			written = append(written, span{at, at + hostPage})
		}
	}
	return written, nil
}

// filledPages returns the parts of a sparse file within s that are not holes.
func filledPages(file *os.File, s span) (filled []span, _ error) {
	for at := s.begin; at < s.end; {
		begin, err := file.Seek(int64(at), unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) || err == nil && uint64(begin) >= s.end {
			break
		}
		if err != nil {
			return nil, err
		}
		end, err := file.Seek(begin, unix.SEEK_HOLE)
		if err != nil {
			return nil, err
		}
		at = min(uint64(end), s.end)
		filled = append(filled, span{uint64(begin), at})
	}
	return filled, nil
}

// populate allocates pages at once, which costs less than a fault for each. Old kernels refuse, and then take the
// faults.
func populate(memory []byte) { _ = unix.Madvise(memory, unix.MADV_POPULATE_WRITE) }

// forbid makes pages inaccessible without freeing them.
func forbid(memory []byte) error {
	if len(memory) == 0 {
		return nil
	}
	return unix.Mprotect(memory, unix.PROT_NONE)
}

// discard frees anonymous pages, which then read as zeros.
func discard(memory []byte) error { return unix.Madvise(memory, unix.MADV_DONTNEED) }
