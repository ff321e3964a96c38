package machine

import (
	"slices"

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

	virtual  kind = 8 // a device, or a file or directory that is not on the disk
	notifier kind = 9 // an inotify instance

	pipeEnd       kind = 16
	unixSocket    kind = 17
	netlinkSocket kind = 18
	eventCounter  kind = 19 // an eventfd
	eventTimer    kind = 20 // a timerfd
	eventPoller   kind = 21 // an epoll instance
	duplicate     kind = 22 // stands for descriptor.original; Process.get never returns one
)

// networked reports whether k is a socket of package network.
func (k kind) networked() bool { return k == stream || k == datagram }

// isSocket reports whether k is a socket of any family.
func (k kind) isSocket() bool { return k.networked() || k == unixSocket || k == netlinkSocket }

// pollable reports whether reading or writing may have to wait. Files and consoles are always ready.
func (k kind) pollable() bool { return k.networked() || k == notifier || k >= pipeEnd }

// direction is a set of directions in which a descriptor can be ready.
type direction uint8

const (
	toRead  direction = 1
	toWrite direction = 2
)

// descriptor is an entry of a process's table. It is plain data, whose slices are replaced instead of changed.
//
// What duplicates share is stored once, in their original. If that is closed first, one of them takes its place.
type descriptor struct {
	kind  kind
	flags uint16 // WASI fdflags

	// Of this entry alone, and not of its duplicates.
	closeOnExec bool
	registered  bool      // with the runtime's poller
	armed       direction // directions that the program is waiting for
	ready       direction // directions to report at the next poll
	original    int32     // of a duplicate

	duplicates []int32
	object     objectID   // 0 until it needs one
	pollers    []interest // the epoll instances that watch it

	// Of an eventfd or a timerfd.
	counter counter

	// Of a console.
	output  int32 // stdout or stderr; stdin cannot be written
	asserts bool  // it is the device at AssertionsPath

	// Of a file or directory.
	inode    disk.Inode
	offset   int64
	failures uint64 // sync failures already reported
	readable bool
	writable bool
	locked   lock
	entry    entry

	// Of a socket.
	socket     network.Socket
	ipv6       bool      // its addresses have the form of IPv6
	connecting bool      // connect has not reported the outcome yet
	settings   []setting // the options that the program has set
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
		stdout:        {kind: console, output: stdout},
		stderr:        {kind: console, output: stderr},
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
	return uint64(p.firstFree) >= p.self.limits[resourceFiles].soft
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

// get returns an open descriptor, or its original if it is a duplicate, or nil. The pointer is valid until the next
// open.
func (p *Process) get(fd int32) *descriptor {
	if fd < 0 || int(fd) >= len(p.table) || p.table[fd].kind == unused {
		return nil
	}
	return &p.table[p.originalOf(fd)]
}

// originalOf returns the entry that holds the state of an open descriptor.
func (p *Process) originalOf(fd int32) int32 {
	if p.table[fd].kind == duplicate {
		return p.table[fd].original
	}
	return fd
}

// duplicateAs makes the free descriptor to a duplicate of fd.
func (p *Process) duplicateAs(fd, to int32, closeOnExec bool) {
	if missing := int(to) + 1 - len(p.table); missing > 0 {
		p.table = append(p.table, make([]descriptor, missing)...)
	}
	fd = p.originalOf(fd)
	p.table[to] = descriptor{kind: duplicate, original: fd, closeOnExec: closeOnExec}
	p.table[fd].duplicates = append(slices.Clip(p.table[fd].duplicates), to)
}

// close takes a descriptor out of the table.
func (p *Process) close(fd int32) errno {
	if p.get(fd) == nil {
		return ebadf
	}
	p.dropLocks(p.get(fd), 0)
	closed := p.table[fd]
	p.table[fd] = descriptor{}
	p.firstFree = min(p.firstFree, int(fd))
	switch {
	case closed.kind == duplicate:
		d := &p.table[closed.original]
		d.duplicates = without(d.duplicates, fd)
	case len(closed.duplicates) > 0:
		p.bequeath(closed)
	default:
		return p.release(&closed)
	}
	return ok
}

// without returns a copy of list that lacks x.
func without[T comparable](list []T, x T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(y T) bool { return y == x })
}

// bequeath makes the first duplicate of a closed descriptor the original.
func (p *Process) bequeath(d descriptor) {
	fd := d.duplicates[0]
	heir := &p.table[fd]
	d.closeOnExec, d.armed, d.ready, d.duplicates = heir.closeOnExec, heir.armed, heir.ready, d.duplicates[1:]
	d.registered = heir.registered
	*heir = d
	for _, other := range d.duplicates {
		p.table[other].original = fd
	}
	if d.kind.networked() {
		p.sockets[d.socket] = fd
	}
	if d.object != 0 {
		p.objects.holders[d.object] = fd
	}
}

// release frees what a descriptor held, once its last duplicate is closed.
func (p *Process) release(d *descriptor) errno {
	delete(p.objects.holders, d.object)
	p.unwatch(d)
	switch d.kind {
	case file, directory, virtual, notifier:
		p.closeEntry(d)
	case stream, datagram:
		delete(p.sockets, d.socket)
		return errno(p.kernel.Network.Close(p.kernel.Queue, d.socket))
	case pipeEnd:
		p.closePipe(d)
	case unixSocket, netlinkSocket:
		p.closeEndpoint(p.endpoint(d))
	case eventTimer:
		p.objects.timers = without(p.objects.timers, d.object)
	case eventPoller:
		p.closePoller(d)
	}
	return ok
}
