package machine

import (
	"slices"
	"time"

	"muster/sim/network"
)

func defineTransferCalls(t linuxTable) {
	t["read"] = withDescriptor(func(p *Process, r *request, d *descriptor) (int64, errno) {
		return p.readPieces(r, d, p.onePiece(r.at(1), r.at(2)))
	})
	t["write"] = withDescriptor(func(p *Process, r *request, d *descriptor) (int64, errno) {
		return p.writePieces(r, d, p.onePiece(r.at(1), r.at(2)))
	})
	t["readv"] = withDescriptor(func(p *Process, r *request, d *descriptor) (int64, errno) {
		pieces, err := p.pieces(r.at(1), r.at(2))
		if err != ok {
			return 0, err
		}
		return p.readPieces(r, d, pieces)
	})
	t["writev"] = withDescriptor(func(p *Process, r *request, d *descriptor) (int64, errno) {
		pieces, err := p.pieces(r.at(1), r.at(2))
		if err != ok {
			return 0, err
		}
		return p.writePieces(r, d, pieces)
	})
	t["sendfile"] = func(p *Process, r *request) (int64, errno) {
		return p.relay(r, relayEnd{r.int(1), r.at(2)}, relayEnd{r.int(0), 0}, r.at(3), file, false)
	}
	t["splice"] = func(p *Process, r *request) (int64, errno) {
		const nonblocking = 2
		return p.relay(r, relayEnd{r.int(0), r.at(1)}, relayEnd{r.int(2), r.at(3)}, r.at(4), pipeEnd,
			r.int(5)&nonblocking != 0)
	}
}

// scratch is memory that system calls reuse. It holds nothing between them.
type scratch struct {
	pieces [][]byte
	bytes  []byte
}

const (
	maxPieces       = 1024       // IOV_MAX
	largestTransfer = 0x7ffff000 // bytes in one call
	largestCopy     = 1 << 20    // bytes that are gathered or scattered at a time; no message is larger
)

// space returns size bytes of scratch memory.
func (p *Process) space(size int) []byte {
	p.scratch.bytes = slices.Grow(p.scratch.bytes[:0], size)
	return p.scratch.bytes[:size]
}

// onePiece returns a buffer of the program as a list, which is valid until the next call of it or of pieces.
func (p *Process) onePiece(at, size uint64) [][]byte {
	p.scratch.pieces = append(p.scratch.pieces[:0], p.bytes(at, min(size, largestTransfer)))
	return p.scratch.pieces
}

// pieces returns the buffers of an array of struct iovec.
func (p *Process) pieces(at, count uint64) ([][]byte, errno) {
	if count > maxPieces {
		return nil, einval
	}
	p.scratch.pieces = p.scratch.pieces[:0]
	left := int64(largestTransfer)
	for i := range count {
		size := min(p.int64(at+16*i+8), left)
		if size < 0 {
			return nil, einval
		}
		left -= size
		if size > 0 {
			p.scratch.pieces = append(p.scratch.pieces, p.bytes(uint64(p.int64(at+16*i)), uint64(size)))
		}
	}
	return p.scratch.pieces, ok
}

func totalSize(pieces [][]byte) (size int) {
	for _, piece := range pieces {
		size += len(piece)
	}
	return size
}

// skip removes the first n bytes from pieces.
func skip(pieces [][]byte, n int) [][]byte {
	for len(pieces) > 0 && n >= len(pieces[0]) {
		n, pieces = n-len(pieces[0]), pieces[1:]
	}
	if len(pieces) > 0 {
		pieces[0] = pieces[0][n:]
	}
	return pieces
}

// gather returns the beginning of pieces as one buffer.
func (p *Process) gather(pieces [][]byte) []byte {
	if len(pieces) == 1 {
		return pieces[0]
	}
	whole := p.space(min(totalSize(pieces), largestCopy))
	rest := whole
	for _, piece := range pieces {
		rest = rest[copy(rest, piece):]
	}
	return whole
}

// envelope is what accompanies the bytes of one transfer.
type envelope struct {
	flags int32 // MSG_*

	peer     socketAddress  // the destination or the source
	header   network.Header // of a UDP datagram
	segment  int            // if not 0, the size of the datagrams to cut it into
	original int            // the size of a received message, which may exceed the buffer's
}

// The flags of send(2) and recv(2).
const (
	messagePeek             = 0x2
	messageControlTruncated = 0x8
	messageTruncated        = 0x20
	messageDontWait         = 0x40
	messageWaitAll          = 0x100
	messageNoSignal         = 0x4000
)

func (k kind) isEntry() bool { return k == file || k == directory || k == virtual || k == notifier }

func (p *Process) readPieces(r *request, d *descriptor, pieces [][]byte) (int64, errno) {
	if !d.kind.isEntry() {
		if d.kind.isSocket() && totalSize(pieces) == 0 {
			return 0, ok
		}
		return p.receiveAll(r, d, pieces, &envelope{})
	}
	if d.refusesEmptyRead(pieces) {
		return 0, ebadf
	}
	var total int64
	for _, piece := range pieces {
		n, err := p.readEntryAt(d, piece, &d.offset)
		switch {
		case err != ok && total > 0:
			return total, ok
		case err == eagain:
			return p.block(r, d, 0, optionReceiveTimeout, 0)
		case err != ok:
			return 0, err
		}
		total += n
		if n < int64(len(piece)) {
			break
		}
	}
	return total, ok
}

func (p *Process) writePieces(r *request, d *descriptor, pieces [][]byte) (int64, errno) {
	if d.kind.isEntry() {
		return p.writeEntryAt(r, r.int(0), &d.offset, pieces...)
	}
	e := d.envelope(0)
	return p.sendAll(r, d, pieces, &e)
}

// receiveAll reads from anything but an entry, and waits if the descriptor is blocking.
func (p *Process) receiveAll(r *request, d *descriptor, pieces [][]byte, e *envelope) (int64, errno) {
	done := r.done()
	for pieces = skip(pieces, done); ; {
		var into []byte
		if len(pieces) == 1 {
			into = pieces[0]
		} else {
			into = p.space(min(totalSize(pieces), largestCopy))
		}
		if done > 0 && d.kind == stream && p.onlyErrorLeft(d) {
			return int64(done), ok // the next call reports it
		}
		n, err := p.receiveOnce(d, into, e)
		switch {
		case err == eagain:
			return p.block(r, d, e.flags, optionReceiveTimeout, done)
		case err != ok && done == 0:
			return 0, err
		}
		if len(pieces) > 1 {
			rest := into[:n]
			for _, piece := range pieces {
				rest = rest[copy(piece, rest):]
			}
		}
		done, pieces = done+n, skip(pieces, n)
		if e.flags&(messageWaitAll|messagePeek) != messageWaitAll || n == 0 || len(pieces) == 0 || p.keepsBounds(d) {
			return int64(done), ok
		}
	}
}

// onlyErrorLeft reports whether a TCP socket has failed, and all its bytes have been read.
func (p *Process) onlyErrorLeft(d *descriptor) bool {
	return p.kernel.Network.Status(d.socket).Unread == 0 && p.kernel.Network.Poll(d.socket).Failed
}

// keepsBounds reports whether a descriptor is a socket that carries messages instead of a stream.
func (p *Process) keepsBounds(d *descriptor) bool {
	return d.kind.isSocket() && p.socketType(d) != typeStream
}

// receiveOnce reads what is there, and never waits.
func (p *Process) receiveOnce(d *descriptor, into []byte, e *envelope) (int, errno) {
	peek := e.flags&messagePeek != 0
	switch d.kind {
	case stream:
		if len(into) == 0 && !p.kernel.Network.Readable(d.socket) && p.connected(d) {
			return 0, eagain
		}
		receive := p.kernel.Network.Receive
		if peek {
			receive = p.kernel.Network.Peek
		}
		n, err := receive(p.kernel.Queue, d.socket, into)
		return n, errno(err)
	case datagram:
		size, header, err := p.kernel.Network.ReceiveDatagram(d.socket, into, peek)
		e.original, e.header, e.peer = size, header, d.inetAddress(header.From)
		return min(size, len(into)), errno(err)
	case pipeEnd:
		return p.readPipe(d, into, peek)
	case unixSocket, netlinkSocket:
		if p.staysEmpty(d) && p.socketType(d) == typeDatagram && !d.waits(e.flags) {
			return 0, eagain
		}
		return p.receiveUnix(p.endpoint(d), into, e)
	case eventCounter, eventTimer:
		return p.readCounter(d, into)
	case console:
		return 0, ok // standard input is empty
	}
	return 0, einval
}

// sendAll writes to anything but an entry. If the descriptor is blocking, it waits until all is written.
func (p *Process) sendAll(r *request, d *descriptor, pieces [][]byte, e *envelope) (int64, errno) {
	if d.kind == datagram && p.reportsGroup(r, e.peer) {
		return 0, ok
	}
	done := r.done()
	for pieces = skip(pieces, done); ; {
		content := p.gather(pieces)
		n, err := p.sendOnce(r.int(0), d, content, e)
		if done == 0 || d.kind == pipeEnd {
			p.signalBrokenPipe(d, e.flags, err)
		}
		switch {
		case err != ok && err != eagain && done == 0:
			return 0, err
		case err != ok && err != eagain:
			return int64(done), ok
		}
		done, pieces = done+n, skip(pieces, n)
		switch {
		case err == ok && len(pieces) == 0:
			return int64(done), ok
		case err == eagain || n < len(content):
			return p.block(r, d, e.flags, optionSendTimeout, done)
		}
	}
}

// sendOnce writes what fits, and never waits.
func (p *Process) sendOnce(fd int32, d *descriptor, content []byte, e *envelope) (int, errno) {
	switch d.kind {
	case stream:
		n, err := p.send(fd, d, content, network.Header{})
		if err == enotconn { // it listens
			err = epipe
		}
		return n, err
	case datagram:
		return p.sendDatagrams(fd, d, content, e)
	case pipeEnd:
		return p.writePipe(d, content)
	case unixSocket:
		return p.sendUnix(p.endpoint(d), content, e.peer)
	case netlinkSocket:
		return p.askNetlink(p.endpoint(d), content)
	case eventCounter:
		return p.writeCounter(d, content)
	case console:
		switch {
		case d.asserts:
			p.print(AssertionsStream, content)
		case d.output == stdin:
			return 0, ebadf
		default:
			p.print(d.output, content)
		}
		return len(content), ok
	}
	return 0, einval
}

// The state of a blocked transfer holds how much it has done, above that its deadline in wrapping milliseconds of the
// monotonic clock, and in the highest bit that it has blocked.
const (
	doneBits   = 31
	doneMask   = 1<<doneBits - 1
	hasBlocked = -1 << 63
)

// done returns how much a call had transferred when it blocked.
func (r *request) done() int { return int(r.state & doneMask) }

// waits reports whether a transfer with the given flags may block.
func (d *descriptor) waits(flags int32) bool {
	return d.flags&flagNonblock == 0 && flags&messageDontWait == 0
}

// block ends a call that cannot go on now, after it has transferred done bytes or messages. It waits, unless the
// descriptor or the flags say not to, or the time in the option has passed.
func (p *Process) block(r *request, d *descriptor, flags int32, limit option, done int) (int64, errno) {
	if d.waits(flags) {
		timeout := time.Duration(d.option(limit))
		if timeout == 0 {
			return p.wait(r, 0, hasBlocked|int64(done))
		}
		now := time.Duration(p.mono())
		deadline := uint32(r.state >> doneBits)
		if r.state == 0 {
			deadline = uint32((now + min(timeout, 20*24*time.Hour) + time.Millisecond - 1).Milliseconds())
		}
		if left := time.Duration(int32(deadline-uint32(now.Milliseconds()))) * time.Millisecond; left > 0 {
			return p.wait(r, left-now%time.Millisecond, hasBlocked|int64(deadline)<<doneBits|int64(done))
		}
		p.pass(int64(now.Truncate(time.Millisecond)))
	}
	if done > 0 {
		return int64(done), ok
	}
	return 0, eagain
}
