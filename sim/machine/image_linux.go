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

// memoryFile returns a memfd with the content. Its empty pages are holes.
func memoryFile(content []byte) (*os.File, error) {
	descriptor, err := unix.MemfdCreate("machine", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	file := os.NewFile(uintptr(descriptor), "machine")
	err = file.Truncate(int64(len(content)))
	for begin, end := 0, 0; begin < len(content) && err == nil; begin = end + imagePage {
		for end = begin; end < len(content) && !bytes.Equal(content[end:][:imagePage], emptyPage[:]); {
			end += imagePage
		}
		_, err = file.WriteAt(content[begin:end], int64(begin))
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// mapFile privately maps a file over memory, which must not be on the Go heap.
func mapFile(memory []byte, file *os.File) error {
	_, err := unix.MmapPtr(int(file.Fd()), 0, unsafe.Pointer(unsafe.SliceData(memory)), uintptr(len(memory)),
		unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_FIXED|unix.MAP_NORESERVE)
	return os.NewSyscallError("mmap", err)
}

// openPageMap opens this process's page map (Linux: Documentation/admin-guide/mm/pagemap.rst).
var openPageMap = sync.OnceValues(func() (*os.File, error) {
	if os.Getpagesize() != imagePage {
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
	pages := make([]byte, len(memory)/imagePage*pageEntry)
	first := uintptr(unsafe.Pointer(unsafe.SliceData(memory))) / imagePage
	if _, err := pageMap.ReadAt(pages, int64(first)*pageEntry); err != nil {
		return nil, err
	}
	var written []span
	for at := uint64(0); at < uint64(len(memory)); at += imagePage {
		entry := binary.NativeEndian.Uint64(pages[at/imagePage*pageEntry:])
		if entry&(pagePresent|pageSwapped) == 0 || entry&pageOfFile != 0 {
			continue
		}
		if last := len(written) - 1; last >= 0 && written[last].end == at {
			written[last].end += imagePage
		} else {
			written = append(written, span{at, at + imagePage})
		}
	}
	return written, nil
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
