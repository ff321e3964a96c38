package machine

import "math/bits"

const (
	pipePage     = 4096 // a write of up to this size is never split (PIPE_BUF)
	pipeCapacity = 16 * pipePage
	largestPipe  = 1 << 20 // fs.pipe-max-size
)

func linuxPipe(p *Process, r *request) (int64, errno) {
	const packets = 0x4000
	switch flags := r.int(1) &^ createFlags; {
	case flags == packets:
		return p.unimplemented(r, "pipe2 with O_DIRECT", einval)
	case flags != 0:
		return 0, einval
	}
	return p.openPair(r.at(0), r.int(1), func() (descriptor, descriptor) {
		reader, writer := p.newEndpoint(typeStream, pipeCapacity), p.newEndpoint(typeStream, 0)
		reader.peer, writer.peer = writer.id, reader.id
		return descriptor{kind: pipeEnd, object: reader.id, readable: true},
			descriptor{kind: pipeEnd, object: writer.id, writable: true}
	})
}

// pipeReader returns the reading end of a pipe, which holds its bytes, or nil if it is closed.
func (p *Process) pipeReader(d *descriptor) *endpoint {
	if d.readable {
		return p.endpoint(d)
	}
	return p.peerOf(p.endpoint(d))
}

// pipeRoom returns how many bytes fit into a pipe. As in Linux, a page is free only when all of it has been read.
func (e *endpoint) pipeRoom() int { return e.capacity - e.inbox.size() - e.inbox.read%pipePage }

func (p *Process) pipeEvents(d *descriptor) events {
	e := p.pipeReader(d)
	switch {
	case d.readable:
		return pollIn.when(e.inbox.size() > 0) | pollHangup.when(e.readClosed)
	case e == nil:
		return pollOut | pollError
	}
	return pollOut.when(e.pipeRoom() >= pipePage)
}

func (p *Process) readPipe(d *descriptor, into []byte, peek bool) (int, errno) {
	e := p.endpoint(d)
	switch {
	case !d.readable:
		return 0, ebadf
	case e.inbox.size() == 0 && !e.readClosed && len(into) > 0:
		return 0, eagain
	}
	full := e.pipeRoom() < pipePage
	n := e.inbox.take(into, min(len(into), e.inbox.size()), peek)
	if full && !peek {
		p.objectChanged(e.peer, pollOut)
	}
	return n, ok
}

func (p *Process) writePipe(d *descriptor, content []byte) (int, errno) {
	e := p.pipeReader(d)
	switch {
	case !d.writable:
		return 0, ebadf
	case len(content) == 0:
		return 0, ok
	case e == nil:
		return 0, epipe
	case e.pipeRoom() < min(len(content), pipePage):
		return 0, eagain
	}
	n := min(len(content), e.pipeRoom())
	e.inbox.add(content[:n])
	p.objectChanged(e.id, pollIn)
	return n, ok
}

// closePipe closes one end. The writing end takes over the unread bytes, which FIONREAD still counts.
func (p *Process) closePipe(d *descriptor) {
	e := p.endpoint(d)
	if writer := p.peerOf(e); d.readable && writer != nil {
		writer.inbox = e.inbox
	}
	p.closeEndpoint(e)
}

// resizePipe implements F_GETPIPE_SZ and, with change, F_SETPIPE_SZ.
func (p *Process) resizePipe(d *descriptor, change bool, size int32) (int64, errno) {
	e := p.pipeReader(d)
	if e == nil {
		e = &endpoint{capacity: pipeCapacity}
	}
	if change {
		capacity := 1 << bits.Len32(uint32(max(size, pipePage)-1))
		switch {
		case size < 0:
			return 0, einval
		case capacity > largestPipe:
			return 0, eperm
		case capacity < e.capacity-e.pipeRoom():
			return 0, ebusy
		}
		e.capacity = capacity
		p.objectChanged(e.peer, pollOut)
	}
	return int64(e.capacity), ok
}
