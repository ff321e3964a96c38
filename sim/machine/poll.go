package machine

import (
	"time"

	"muster/sim/network"
)

// exportPollCalls exports what guest/_library/runtime imports.
func exportPollCalls(e exporter) {
	e.export("words", "i", "", func(p *Process, a arguments) uint64 {
		p.words = a[0]
		p.setWords()
		p.self.started = time.Duration(p.mono()) // the machine may have waited since Start, and drawn its uptime
		return 0
	})
	e.export("register", "i", "i", func(p *Process, a arguments) uint64 {
		return uint64(linuxErrnos[p.register(a.fd(0))])
	})
	e.export("arm", "ii", "", func(p *Process, a arguments) uint64 {
		p.arm(a.fd(0), direction(a[1]))
		return 0
	})
	e.export("poll", "ii", "i", func(p *Process, a arguments) uint64 {
		return uint64(p.poll(a[0], a[1]))
	})
}

// events is a set of the conditions that poll(2) and epoll report.
type events uint32

const (
	pollIn         events = 0x1 | 0x40  // POLLIN and POLLRDNORM
	pollOut        events = 0x4 | 0x100 // POLLOUT and POLLWRNORM
	pollError      events = 0x8
	pollHangup     events = 0x10
	pollInvalid    events = 0x20
	pollPeerClosed events = 0x2000 // POLLRDHUP

	anyEvent = ^events(0)
)

// when returns e if the condition holds.
func (e events) when(condition bool) events {
	if condition {
		return e
	}
	return 0
}

// events returns the conditions that hold for a descriptor.
func (p *Process) events(d *descriptor) events {
	switch d.kind {
	case stream, datagram:
		s := p.kernel.Network.Poll(d.socket)
		return pollIn.when(s.Readable) | pollOut.when(s.Writable) | pollError.when(s.Failed) |
			pollHangup.when(s.Closed) | pollPeerClosed.when(s.PeerClosed)
	case pipeEnd:
		return p.pipeEvents(d)
	case unixSocket, netlinkSocket:
		return p.unixEvents(p.endpoint(d))
	case eventCounter, eventTimer:
		return p.counterEvents(d)
	case eventPoller:
		return pollIn.when(p.hasEvents(d))
	case notifier:
		return pollIn.when(p.hasNotifications(d))
	}
	return pollIn | pollOut
}

// register adds a descriptor to the runtime's poller, with the errors of epoll_ctl.
func (p *Process) register(fd int32) errno {
	switch d := p.get(fd); {
	case d == nil || !d.kind.pollable():
		return eperm
	case p.table[fd].registered:
		return eexist
	}
	p.table[fd].registered = true
	return ok
}

// arm requests one notification when a descriptor becomes ready.
func (p *Process) arm(fd int32, wanted direction) {
	if p.get(fd) == nil {
		return
	}
	p.table[fd].armed |= wanted & (toRead | toWrite)
	p.checkReady(fd)
	p.putUint64(p.words+wordReady, uint64(len(p.ready)))
}

// checkReady queues a descriptor that is ready in an armed direction.
func (p *Process) checkReady(fd int32) {
	d := &p.table[fd]
	now := d.armed
	if now == 0 {
		return
	}
	var readable, writable bool
	if shared := p.get(fd); shared.kind.networked() {
		readable, writable = p.kernel.Network.Readable(shared.socket), p.kernel.Network.Writable(shared.socket)
	} else {
		e := p.events(shared)
		readable, writable = e&(pollIn|pollHangup|pollError) != 0, e&(pollOut|pollHangup|pollError) != 0
		readable = readable && !p.staysEmpty(shared) // or its reader would spin, where Linux reports only changes
	}
	if !readable {
		now &^= toRead
	}
	if !writable {
		now &^= toWrite
	}
	if now == 0 {
		return
	}
	if d.ready == 0 {
		p.ready = append(p.ready, fd)
	}
	d.ready |= now
	d.armed &^= now
}

// poll writes up to n ready descriptors to the program's memory and returns their number.
func (p *Process) poll(at, n uint64) int {
	count := min(int(n), len(p.ready))
	for i, fd := range p.ready[:count] {
		if fd == allCallers {
			p.putUint32(at+uint64(i)*4, ^uint32(0))
			continue
		}
		// A descriptor that was closed meanwhile is reported with no direction.
		p.putUint32(at+uint64(i)*4, uint32(fd)<<2|uint32(p.table[fd].ready))
		p.table[fd].ready = 0
	}
	p.ready = p.ready[:copy(p.ready, p.ready[count:])]
	p.putUint64(p.words+wordReady, uint64(len(p.ready)))
	return count
}

// SocketChanged rechecks a socket's readiness and reports whether the process should be woken.
func (p *Process) SocketChanged(s network.Socket) bool {
	fd, known := p.sockets[s]
	if !known {
		return false
	}
	queued := p.recheck(fd, anyEvent)
	return p.wakeCallers() || queued
}

// announce resumes whatever waits for an original descriptor, for which one of the events may have happened.
func (p *Process) announce(fd int32, happened events) {
	p.recheck(fd, happened)
	p.putUint64(p.words+wordReady, uint64(len(p.ready)))
	p.wakeCallers()
}

// recheck passes a change of an original descriptor on to the runtime's poller and to epoll instances. It reports
// whether the poller has something to take.
func (p *Process) recheck(fd int32, happened events) (queued bool) {
	d := &p.table[fd]
	p.checkReady(fd)
	queued = d.ready != 0
	for _, other := range d.duplicates {
		p.checkReady(other)
		queued = queued || p.table[other].ready != 0
	}
	for _, i := range d.pollers {
		queued = p.raise(i, happened) || queued
	}
	return queued
}
