package machine

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"net/netip"
)

// The field offsets of struct msghdr, and of struct mmsghdr, which extends it.
const (
	headerName        = 0
	headerNameSize    = 8
	headerPieces      = 16
	headerPieceCount  = 24
	headerControl     = 32
	headerControlSize = 40
	headerFlags       = 48
	headerTransferred = 56
	headerSize        = 64
)

// More flags of send(2) and recv(2).
const (
	messageUrgent      = 0x1
	messageErrorQueue  = 0x2000
	messageWaitForOne  = 0x10000
	messageFastOpen    = 0x20000000
	messageCloseOnExec = 0x40000000
)

func defineMessageCalls(t linuxTable) {
	t["sendto"] = withFlags(3, func(p *Process, r *request, d *descriptor) (int64, errno) {
		e := d.envelope(r.int(3))
		if err := p.addressTo(&e, r.at(4), r.int(5)); err != ok {
			return 0, err
		}
		return p.sendAll(r, d, p.onePiece(r.at(1), r.at(2)), &e)
	})
	t["recvfrom"] = withFlags(3, func(p *Process, r *request, d *descriptor) (int64, errno) {
		e := envelope{flags: r.int(3)}
		n, err := p.receiveAll(r, d, p.onePiece(r.at(1), r.at(2)), &e)
		if err != ok || r.next != 0 {
			return 0, err
		}
		return e.result(n), p.putAddress(r.at(4), r.at(5), e.peer)
	})
	t["sendmsg"] = withFlags(2, func(p *Process, r *request, d *descriptor) (int64, errno) {
		return p.sendMessage(r, d, r.at(1), r.int(2))
	})
	t["recvmsg"] = withFlags(2, func(p *Process, r *request, d *descriptor) (int64, errno) {
		return p.receiveMessage(r, d, r.at(1), r.int(2))
	})
	t["sendmmsg"] = withFlags(3, func(p *Process, r *request, d *descriptor) (int64, errno) {
		return p.batch(r, d, (*Process).sendMessage, optionSendTimeout)
	})
	t["recvmmsg"] = withFlags(3, func(p *Process, r *request, d *descriptor) (int64, errno) {
		if r.at(4) != 0 {
			return p.unimplemented(r, "recvmmsg with a timeout", einval)
		}
		return p.batch(r, d, (*Process).receiveMessage, optionReceiveTimeout)
	})
}

// withFlags is like withSocket, and rejects the unsupported flags in the argument i.
func withFlags(i int, call descriptorCall) linuxCall {
	return withSocket(func(p *Process, r *request, d *descriptor) (int64, errno) {
		switch flags := r.int(i); {
		case flags&messageUrgent != 0:
			return p.unimplemented(r, "MSG_OOB", enotsup)
		case flags&messageFastOpen != 0:
			return p.unimplemented(r, "MSG_FASTOPEN", enotsup)
		case flags&messageErrorQueue != 0:
			return 0, eagain // it is always empty
		}
		return call(p, r, d)
	})
}

// messageTransfer sends or receives the struct msghdr at an address.
type messageTransfer func(p *Process, r *request, d *descriptor, at uint64, flags int32) (int64, errno)

// batch transfers the array of messages of sendmmsg or recvmmsg, and returns how many it has done. No single transfer
// blocks. Instead the whole call does, and resumes at the same message.
func (p *Process) batch(r *request, d *descriptor, transfer messageTransfer, timeout option) (int64, errno) {
	messages, count, flags := r.at(1), int(min(uint32(r.int(2)), maxPieces)), r.int(3)
	state, done := r.state, r.done()
	for ; done < count; done++ {
		at := messages + uint64(done)*headerSize
		r.state = 0 // for transfer, each message is a new call
		n, err := transfer(p, r, d, at, flags|messageDontWait)
		switch {
		case r.next != 0: // the program must do something first, and then resumes with the deadline that it had
			r.state = state&^doneMask | int64(done)
			return 0, ok
		case err == eagain && (done == 0 || flags&messageWaitForOne == 0):
			r.state = state
			return p.block(r, d, flags, timeout, done)
		case err != ok && done == 0:
			return 0, err
		case err != ok: // a partial success hides the error
			return int64(done), ok
		}
		p.putUint32(at+headerTransferred, uint32(n))
	}
	return int64(done), ok
}

// envelope returns what a socket's options say of the next send.
func (d *descriptor) envelope(flags int32) envelope {
	e := envelope{flags: flags}
	if d.kind == datagram {
		e.header.TOS, e.header.TTL = uint8(d.option(optionTOS)), uint8(d.option(optionTTL))
		e.segment = int(d.option(optionSegment))
	}
	return e
}

// addressTo reads the destination of a send, if it has one.
func (p *Process) addressTo(e *envelope, at uint64, size int32) (err errno) {
	if at != 0 && size != 0 {
		e.peer, err = p.socketAddress(at, size)
	}
	return err
}

// result returns the result of a call that has received n bytes.
func (e *envelope) result(n int64) int64 {
	if e.flags&messageTruncated != 0 {
		return max(n, int64(e.original))
	}
	return n
}

// sendDatagrams sends content as one UDP datagram, or as several with UDP_SEGMENT.
func (p *Process) sendDatagrams(fd int32, d *descriptor, content []byte, e *envelope) (int, errno) {
	const largest, maxSegments = 65507, 128
	header := e.header
	if e.peer.family != familyNone {
		var err errno
		if header.To, err = d.destination(e.peer); err != ok {
			return 0, err
		}
	}
	// Linux's order of errors: a size that the UDP header cannot hold, no destination, a size that IPv4 cannot carry,
	// a pending error.
	addressed := e.peer.family != familyNone || p.connected(d)
	exceedsIPv4 := addressed && len(content) > largest
	if len(content) > math.MaxUint16 || exceedsIPv4 {
		return 0, emsgsize
	}
	if e.segment == 0 || len(content) <= e.segment || len(content) > largest {
		return p.send(fd, d, content, header)
	}
	if len(content) > e.segment*maxSegments {
		return 0, einval
	}
	for rest := content; len(rest) > 0; {
		n, err := p.send(fd, d, rest[:min(e.segment, len(rest))], header)
		if err != ok {
			return 0, err
		}
		rest = rest[n:]
	}
	return len(content), ok
}

// controlHeaderSize is the size of struct cmsghdr: a length of 8 bytes, a level and a type.
const controlHeaderSize = 16

// controlAligned rounds the size of a control message up to where the next one begins, as CMSG_ALIGN does.
func controlAligned(size int) int { return (size + 7) &^ 7 }

// The types of control messages that differ from the option that asks for them.
var (
	controlCredentials = option{levelSocket, 2}
	controlIPv6Info    = option{protocolIPv6, 50}
)

func (p *Process) sendMessage(r *request, d *descriptor, at uint64, flags int32) (int64, errno) {
	e := d.envelope(flags)
	if err := p.addressTo(&e, uint64(p.int64(at+headerName)), int32(p.uint32(at+headerNameSize))); err != ok {
		return 0, err
	}
	var control []byte
	if size := uint64(p.int64(at + headerControlSize)); size > 0 {
		control = p.bytes(uint64(p.int64(at+headerControl)), size)
	}
	for len(control) >= controlHeaderSize {
		size := binary.LittleEndian.Uint64(control)
		if size < controlHeaderSize || size > uint64(len(control)) {
			return 0, einval
		}
		what := option{int32(binary.LittleEndian.Uint32(control[8:])), int32(binary.LittleEndian.Uint32(control[12:]))}
		if what == controlCredentials && !d.kind.networked() {
			if err := p.checkCredentials(control[controlHeaderSize:size]); err != ok {
				return 0, err
			}
		}
		switch err := e.apply(what, control[controlHeaderSize:size]); err {
		case ok:
		case enosys:
			return p.unimplemented(r, fmt.Sprintf("control message %d of level %d", what.name, what.level), einval)
		default:
			return 0, err
		}
		control = control[min(controlAligned(int(size)), len(control)):]
	}
	pieces, err := p.pieces(uint64(p.int64(at+headerPieces)), uint64(p.int64(at+headerPieceCount)))
	if err != ok {
		return 0, err
	}
	return p.sendAll(r, d, pieces, &e)
}

// checkCredentials checks the struct ucred of SCM_CREDENTIALS. Only root may claim other IDs than its own.
func (p *Process) checkCredentials(claimed []byte) errno {
	const invalidID = "\xff\xff\xff\xff"
	switch own := p.appendCredentials(nil); {
	case len(claimed) != len(own), string(claimed[4:8]) == invalidID, string(claimed[8:]) == invalidID:
		return einval
	case string(claimed) != string(own):
		return eperm
	}
	return ok
}

// apply carries out a control message of a send. It returns ENOSYS for an unknown one.
func (e *envelope) apply(what option, data []byte) errno {
	switch what {
	case optionPacketInfo:
		if len(data) != 12 {
			return einval
		}
		e.header.From = netip.AddrPortFrom(netip.AddrFrom4([4]byte(data[4:])), 0)
	case controlIPv6Info:
		if len(data) < 20 {
			return einval
		}
		e.header.From = netip.AddrPortFrom(netip.AddrFrom16([16]byte(data)).Unmap(), 0)
	case optionTOS:
		if len(data) != 1 && len(data) != 4 {
			return einval
		}
		e.header.TOS = data[0]
	case optionTTL:
		if len(data) != 4 || data[0] == 0 {
			return einval
		}
		e.header.TTL = data[0]
	case optionSegment:
		if len(data) != 2 {
			return einval
		}
		e.segment = int(binary.LittleEndian.Uint16(data))
	case optionTrafficClass, controlCredentials: // IPv4 has no traffic class, and sendMessage has checked credentials
	default:
		return enosys
	}
	return ok
}

func (p *Process) receiveMessage(r *request, d *descriptor, at uint64, flags int32) (int64, errno) {
	pieces, err := p.pieces(uint64(p.int64(at+headerPieces)), uint64(p.int64(at+headerPieceCount)))
	if err != ok {
		return 0, err
	}
	e := envelope{flags: flags}
	n, err := p.receiveAll(r, d, pieces, &e)
	if err != ok || r.next != 0 {
		return 0, err
	}
	var w controlWriter
	if size := uint64(p.int64(at + headerControlSize)); size > 0 {
		w.room = p.bytes(uint64(p.int64(at+headerControl)), size)
	}
	p.describeReceived(&w, d, &e)
	if int64(e.original) > n {
		w.flags |= messageTruncated
	}
	w.flags |= uint32(flags & messageCloseOnExec)
	p.putUint64(at+headerControlSize, uint64(w.used))
	p.putUint32(at+headerFlags, w.flags)
	return e.result(n), p.putAddress(uint64(p.int64(at+headerName)), at+headerNameSize, e.peer)
}

// describeReceived writes the control messages that a socket's options ask for, in Linux's order.
func (p *Process) describeReceived(w *controlWriter, d *descriptor, e *envelope) {
	var b [20]byte
	if d.kind == unixSocket && d.option(optionPassCredentials) != 0 {
		w.add(controlCredentials, p.appendCredentials(b[:0]))
	}
	if d.kind != datagram {
		return
	}
	to := e.header.To.Addr()
	index := uint32(interfaceFor(to))
	if d.option(optionIPv6PacketInfo) != 0 {
		address := to.As16()
		w.add(controlIPv6Info, binary.LittleEndian.AppendUint32(append(b[:0], address[:]...), index))
	}
	if d.option(optionPacketInfo) != 0 {
		address := to.As4()
		w.add(optionPacketInfo,
			append(append(binary.LittleEndian.AppendUint32(b[:0], index), address[:]...), address[:]...))
	}
	if d.option(optionReceiveTTL) != 0 {
		w.add(optionTTL, binary.LittleEndian.AppendUint32(b[:0], uint32(cmp.Or(e.header.TTL, defaultTTL))))
	}
	if d.option(optionReceiveTOS) != 0 {
		w.add(optionTOS, append(b[:0], e.header.TOS))
	}
}

// controlWriter fills a program's buffer with control messages.
type controlWriter struct {
	room  []byte
	used  int
	flags uint32
}

func (w *controlWriter) add(what option, data []byte) {
	rest := w.room[w.used:]
	if len(rest) < controlHeaderSize+len(data) {
		w.flags |= messageControlTruncated
	}
	if len(rest) < controlHeaderSize {
		return
	}
	size := controlHeaderSize + copy(rest[controlHeaderSize:], data)
	binary.LittleEndian.PutUint64(rest, uint64(size))
	binary.LittleEndian.PutUint32(rest[8:], uint32(what.level))
	binary.LittleEndian.PutUint32(rest[12:], uint32(what.name))
	w.used += min(controlAligned(size), len(rest))
}
