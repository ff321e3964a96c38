//go:build wasip1

package syscall

import "unsafe"

// Constants that Linux programs use and Go omits for wasip1, with Linux's values.
const (
	EWOULDBLOCK = EAGAIN

	LOCK_SH = 1
	LOCK_EX = 2
	LOCK_NB = 4
	LOCK_UN = 8

	PROT_NONE  = 0
	PROT_READ  = 1
	PROT_WRITE = 2

	MAP_SHARED  = 0x1
	MAP_PRIVATE = 0x2
	MAP_ANON    = 0x20

	MADV_NORMAL     = 0
	MADV_RANDOM     = 1
	MADV_SEQUENTIAL = 2
	MADV_WILLNEED   = 3
	MADV_DONTNEED   = 4
)

// machineSleep is implemented in package runtime.
func machineSleep(ns int64)

//go:wasmimport sim file_lock
func file_lock(fd, how int32) Errno

// lockRetry is the interval at which a blocked Flock retries, in nanoseconds.
const lockRetry = 1e6

// Flock locks the file that is open as fd. The lock conflicts with locks on other opens of the same file.
func Flock(fd int, how int) error {
	for {
		errno := file_lock(int32(fd), int32(how))
		if errno == 0 {
			return nil
		}
		if errno != EWOULDBLOCK || how&LOCK_NB != 0 {
			return errno
		}
		machineSleep(lockRetry)
	}
}

//go:wasmimport sim file_map
//go:noescape
func file_map(fd int32, offset int64, at *byte, size uint32, follow int32) Errno

//go:wasmimport sim file_unmap
//go:noescape
func file_unmap(at *byte) Errno

// mapped holds the slices that Mmap returned, so that their memory is not reused before Munmap.
var mapped = map[*byte][]byte{}

// Mmap maps a file for reading. The simulator copies the file into the program's memory, and for a shared mapping also
// later writes to the file. A writable shared mapping of a file fails with ENOTSUP.
func Mmap(fd int, offset int64, length int, prot int, flags int) (data []byte, err error) {
	page := Getpagesize()
	if length <= 0 || int64(length) > 1<<32-1 || offset < 0 || offset%int64(page) != 0 {
		return nil, EINVAL
	}
	anonymous, shared := flags&MAP_ANON != 0, flags&MAP_SHARED != 0
	if !anonymous && shared && prot&PROT_WRITE != 0 {
		return nil, ENOTSUP
	}
	room := make([]byte, length+page-1)
	skipped := -int(uintptr(unsafe.Pointer(&room[0]))) & (page - 1)
	data = room[skipped : skipped+length : skipped+length]
	if !anonymous {
		follow := int32(0)
		if shared {
			follow = 1
		}
		if errno := file_map(int32(fd), offset, &data[0], uint32(length), follow); errno != 0 {
			return nil, errno
		}
	}
	mapped[&data[0]] = data
	return data, nil
}

// Munmap removes a mapping that Mmap created.
func Munmap(b []byte) error {
	if len(b) == 0 || mapped[&b[0]] == nil {
		return EINVAL
	}
	file_unmap(&b[0])
	delete(mapped, &b[0])
	return nil
}

// UnixRights returns a placeholder for a control message that passes descriptors to another process. A machine has only
// one process, so the message is never received.
func UnixRights(fds ...int) []byte { return make([]byte, 16+4*len(fds)) }
