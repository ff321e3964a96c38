package machine

import (
	"fmt"
	"math"
	"time"

	"muster/sim/network"
)

func defineDescriptorCalls(t linuxTable) {
	t["close"] = linuxClose
	t["dup"] = func(p *Process, r *request) (int64, errno) { return p.duplicateFrom(r.int(0), 0, false) }
	t["dup3"] = linuxDup3
	t["fcntl"] = withAnyDescriptor(linuxFcntl)
	t["ioctl"] = withDescriptor(linuxIoctl)
	t["pipe2"] = linuxPipe
	defineTransferCalls(t)
	defineSocketCalls(t)
	defineCounterCalls(t)
	definePollCalls(t)
	defineEpollCalls(t)
}

// descriptorCall implements a system call whose first argument is the open descriptor d.
type descriptorCall func(p *Process, r *request, d *descriptor) (int64, errno)

// withAnyDescriptor is like withDescriptor, and also accepts one that was opened with O_PATH.
func withAnyDescriptor(call descriptorCall) linuxCall {
	return func(p *Process, r *request) (int64, errno) {
		d := p.get(r.int(0))
		if d == nil {
			return 0, ebadf
		}
		return call(p, r, d)
	}
}

func withDescriptor(call descriptorCall) linuxCall {
	return func(p *Process, r *request) (int64, errno) {
		d := p.get(r.int(0))
		if d == nil || d.onlyPath() {
			return 0, ebadf
		}
		return call(p, r, d)
	}
}

// onlyPath reports whether most calls refuse a descriptor, because it was opened with O_PATH.
func (d *descriptor) onlyPath() bool { return d.entry.opened&openPath != 0 }

// lingerStep is how often a close that waits because of SO_LINGER looks at its connection.
const lingerStep = 5 * time.Millisecond

// linuxClose frees the descriptor at once. While it lingers, its state is the socket, and below that the steps left.
func linuxClose(p *Process, r *request) (int64, errno) {
	socket, steps := network.Socket(r.state>>32), int64(uint32(r.state))
	if r.state == 0 {
		if d := p.get(r.int(0)); d != nil && d.kind == stream && len(d.duplicates) == 0 {
			socket, steps = d.socket, min(d.option(optionLinger)*int64(time.Second/lingerStep), math.MaxInt32)
		}
		p.wakeCallers() // one may be blocked on it
		if err := p.close(r.int(0)); err != ok {
			return 0, err
		}
	}
	if steps > 0 && p.kernel.Network.Lingers(socket) {
		return r.sleep(lingerStep, int64(socket)<<32|(steps-1))
	}
	return 0, ok
}

// allows reports whether a descriptor is within the process's limit.
func (p *Process) allows(fd int32) bool {
	return fd >= 0 && uint64(fd) < p.self.limits[resourceFiles].soft
}

// freeFrom returns the first free descriptor that is not below lowest, or -1.
func (p *Process) freeFrom(lowest int) int32 {
	for fd := max(lowest, p.firstFree); p.allows(int32(fd)); fd++ {
		if fd >= len(p.table) || p.table[fd].kind == unused {
			return int32(fd)
		}
	}
	return -1
}

// duplicateFrom duplicates fd as the first free descriptor that is not below lowest.
func (p *Process) duplicateFrom(fd, lowest int32, closeOnExec bool) (int64, errno) {
	switch {
	case p.get(fd) == nil:
		return 0, ebadf
	case !p.allows(lowest):
		return 0, einval
	}
	to := p.freeFrom(int(lowest))
	if to < 0 {
		return 0, emfile
	}
	p.duplicateAs(fd, to, closeOnExec)
	return int64(to), ok
}

func linuxDup3(p *Process, r *request) (int64, errno) {
	fd, to, flags := r.int(0), r.int(1), r.int(2)
	switch {
	case fd == to || flags&^openCloseExec != 0:
		return 0, einval
	case p.get(fd) == nil || !p.allows(to):
		return 0, ebadf
	}
	p.close(to) // it need not be open
	p.duplicateAs(fd, to, flags != 0)
	p.wakeCallers()
	return int64(to), ok
}

// statusFlags pairs the flags of F_GETFL with a descriptor's flags. F_SETFL changes only the first two.
var statusFlags = [...]struct {
	linux int32
	own   uint16
}{{openAppend, flagAppend}, {openNonblock, flagNonblock}, {openDataSync, flagDsync}, {openSync, flagSync}}

func linuxFcntl(p *Process, r *request, d *descriptor) (int64, errno) {
	const (
		dupFD, getFD, setFD, getFlags, setFlags = 0, 1, 2, 3, 4
		dupCloseOnExec, setPipeSize, pipeSize   = 1030, 1031, 1032
		asynchronous                            = 0x2000
		openChangeable                          = openDirect | openNoAtime
	)
	fd, command, value := r.int(0), r.int(1), r.int(2)
	if d.onlyPath() && command > getFlags && command != dupCloseOnExec {
		return 0, ebadf
	}
	switch command {
	case dupFD, dupCloseOnExec:
		return p.duplicateFrom(fd, value, command == dupCloseOnExec)
	case getFD:
		return number(p.table[fd].closeOnExec), ok
	case setFD:
		p.table[fd].closeOnExec = value&1 != 0
		return 0, ok
	case getFlags:
		return int64(d.status()), ok
	case setFlags:
		if value&asynchronous != 0 {
			return p.unimplemented(r, "O_ASYNC", einval)
		}
		for _, f := range statusFlags[:2] {
			d.setFlag(f.own, value&f.linux != 0)
		}
		d.entry.opened = d.entry.opened&^openChangeable | value&openChangeable
		return 0, ok
	case getLock, setLock, awaitLock, getOpenLock, setOpenLock, awaitOpenLock:
		return p.lockEntry(r, d)
	case setPipeSize, pipeSize:
		if d.kind != pipeEnd {
			return 0, ebadf
		}
		return p.resizePipe(d, command == setPipeSize, value)
	}
	return p.unimplemented(r, fmt.Sprint("fcntl ", command), einval)
}

// number converts a bool as C does.
func number(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

func (d *descriptor) setFlag(flag uint16, on bool) {
	d.flags &^= flag
	if on {
		d.flags |= flag
	}
}

// status returns the result of F_GETFL.
func (d *descriptor) status() (flags int32) {
	const largeFile = 0x8000
	switch {
	case d.kind == console:
		if d.asserts || d.output != stdin {
			flags = openWriteOnly
		}
	case d.kind.isSocket() || d.kind > pipeEnd, d.readable && d.writable:
		flags = openReadWrite
	case d.writable:
		flags = openWriteOnly
	}
	if d.kind == file || d.kind == directory || d.kind == virtual {
		flags |= largeFile | d.entry.opened&(openDirect|openDirectory|openNoFollow|openNoAtime|openPath)
	}
	for _, f := range statusFlags {
		if d.flags&f.own != 0 {
			flags |= f.linux
		}
	}
	return flags
}

func linuxIoctl(p *Process, r *request, d *descriptor) (int64, errno) {
	const (
		unacknowledged, unread, unsent = 0x5411, 0x541b, 0x894b // SIOCOUTQ, FIONREAD, SIOCOUTQNSD
		nonblocking                    = 0x5421                 // FIONBIO
		keepOnExec, closeOnExec        = 0x5450, 0x5451         // FIONCLEX, FIOCLEX
		terminalType                   = 'T'
		cloneFile, cloneRange          = 0x40049409, 0x4020940d // FICLONE, FICLONERANGE
	)
	switch command := uint32(r.at(1)); {
	case command == nonblocking:
		d.setFlag(flagNonblock, p.uint32(r.at(2)) != 0)
	case command == keepOnExec || command == closeOnExec:
		p.table[r.int(0)].closeOnExec = command == closeOnExec
	case command == unread:
		size, err := p.unread(d)
		if err != ok {
			return 0, err
		}
		p.putUint32(r.at(2), uint32(size))
	case command == unacknowledged && d.kind.networked():
		p.putUint32(r.at(2), uint32(p.kernel.Network.Status(d.socket).Unacknowledged))
	case command == unsent && d.kind == stream:
		p.putUint32(r.at(2), uint32(p.kernel.Network.Status(d.socket).Unsent))
	case command>>8&0xff == terminalType:
		return 0, enotty // nothing is a terminal
	case command == cloneFile || command == cloneRange:
		return 0, enotsup // as on ext4; callers copy instead
	default:
		return p.unimplemented(r, fmt.Sprintf("ioctl %#x", command), enotty)
	}
	return 0, ok
}

// unread returns how many bytes the next read can return.
func (p *Process) unread(d *descriptor) (int64, errno) {
	switch d.kind {
	case stream, datagram:
		status := p.kernel.Network.Status(d.socket)
		if status.State == network.Listening {
			return 0, einval
		}
		return int64(status.Unread), ok
	case pipeEnd:
		if e := p.pipeReader(d); e != nil {
			return int64(e.inbox.size()), ok
		}
		return int64(p.endpoint(d).inbox.size()), ok // see closePipe
	case unixSocket:
		return p.endpoint(d).unread()
	case notifier:
		return int64(p.notifications(d)), ok
	case file:
		stat, err := p.kernel.Disk.Stat(d.inode)
		return stat.Size - d.offset, errno(err)
	}
	return 0, enotty
}
