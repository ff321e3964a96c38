package machine

import (
	"muster/sim/disk"
	"muster/sim/network"
)

// kind is a descriptor's WASI file type.
type kind uint8

const (
	unused    kind = 0
	console   kind = 2 // a character device
	directory kind = 3
	file      kind = 4
	datagram  kind = 5
	stream    kind = 6

	symbolicLink kind = 7 // never a descriptor's kind

	virtual  kind = 8 // a device, or a file or directory that is not on the disk
	notifier kind = 9 // an inotify instance
)

// direction is a set of directions in which a descriptor can be ready.
type direction uint8

const (
	toRead  direction = 1
	toWrite direction = 2
)

// descriptor is an entry of a process's table. It is plain data.
type descriptor struct {
	kind  kind
	flags uint16 // WASI fdflags

	// Of a console.
	asserts bool // it is the device at AssertionsPath

	// Of a file or directory.
	inode    disk.Inode
	offset   int64
	failures uint64 // sync failures already reported
	readable bool
	writable bool
	locked   lock
	entry    entry

	// Of a socket.
	socket network.Socket
	keep   network.KeepAlive // the keep-alive settings
	silent bool              // keep-alive is off
	armed  direction         // directions that the program is waiting for
	ready  direction         // directions to report at the next poll
}

const (
	stdin, stdout, stderr = 0, 1, 2
	rootDirectory         = 3 // preopened, as "/"
)

// flagNonblock is the flag of a descriptor whose calls fail with EAGAIN instead of waiting.
const flagNonblock = 1 << 2

// standardTable returns the descriptor table of a process that starts.
func standardTable() []descriptor {
	return []descriptor{
		stdin:         {kind: console},
		stdout:        {kind: console},
		stderr:        {kind: console},
		rootDirectory: {kind: directory, inode: disk.Root},
	}
}

// maxDescriptors is the process's RLIMIT_NOFILE. More fail with EMFILE.
const maxDescriptors = 1 << 16

// full reports whether the descriptor table is full.
func (p *Process) full() bool {
	for p.firstFree < len(p.table) && p.table[p.firstFree].kind != unused {
		p.firstFree++
	}
	return p.firstFree >= maxDescriptors
}

// open stores d under the lowest free descriptor.
func (p *Process) open(d descriptor) int32 {
	for fd := p.firstFree; ; fd++ {
		if fd == len(p.table) {
			p.table = append(p.table, d)
		} else if p.table[fd].kind == unused {
			p.table[fd] = d
		} else {
			continue
		}
		p.firstFree = fd + 1
		return int32(fd)
	}
}

// get returns an open descriptor, or nil. The pointer is valid until the next open.
func (p *Process) get(fd int32) *descriptor {
	if fd < 0 || int(fd) >= len(p.table) || p.table[fd].kind == unused {
		return nil
	}
	return &p.table[fd]
}

// close takes a descriptor out of the table.
func (p *Process) close(fd int32) errno {
	d := p.get(fd)
	if d == nil {
		return ebadf
	}
	closed := *d
	*d = descriptor{}
	p.firstFree = min(p.firstFree, int(fd))
	switch closed.kind {
	case file, directory:
		p.kernel.Disk.Close(closed.inode)
	case stream, datagram:
		delete(p.sockets, closed.socket)
		return errno(p.kernel.Network.Close(p.kernel.Queue, closed.socket))
	}
	return ok
}
