package machine

import (
	"fmt"
	"slices"
	"strings"

	"muster/sim/disk"
)

// unixName is what a Unix socket is bound to: a file, or an abstract name, of which each type has its own set.
type unixName struct {
	file       disk.Inode
	abstract   string
	socketType int32
}

// messageCharge is what a message takes of a socket's buffer beyond its bytes.
const messageCharge = 768

// messageReserve is how much smaller than the buffer the largest message is.
const messageReserve = 32

func checkUnixType(socketType, protocol int32) errno {
	switch {
	case protocol != 0 && protocol != familyUnix:
		return eprotonosupport
	case socketType != typeStream && socketType != typeDatagram && socketType != typePackets:
		return esocktnosupport
	}
	return ok
}

func (p *Process) newUnixSocket(socketType int32) *endpoint {
	e := p.newEndpoint(socketType, defaultBuffer)
	e.address.family = familyUnix
	return e
}

// join connects two Unix sockets with each other.
func (e *endpoint) join(other *endpoint) {
	e.peer, e.peerAddress = other.id, other.address
	other.peer, other.peerAddress = e.id, e.address
}

func linuxSocketPair(p *Process, r *request) (int64, errno) {
	socketType := r.int(1) &^ createFlags
	if r.int(0) != familyUnix {
		return 0, enotsup
	}
	if err := checkUnixType(socketType, r.int(2)); err != ok {
		return 0, err
	}
	return p.openPair(r.at(3), r.int(1), func() (descriptor, descriptor) {
		a, b := p.newUnixSocket(socketType), p.newUnixSocket(socketType)
		a.join(b)
		return descriptor{kind: unixSocket, object: a.id}, descriptor{kind: unixSocket, object: b.id}
	})
}

func (p *Process) bindUnix(e *endpoint, a socketAddress) (err errno) {
	if e.address.path != "" {
		return p.rebindError(a)
	}
	if a.path == "" {
		a.path = fmt.Sprintf("\x00%05x", e.id&0xfffff)
	}
	name := unixName{abstract: a.path, socketType: e.socketType}
	if a.path[0] != 0 {
		name = unixName{}
		if name.file, err = p.createSocketFile(a.path); err != ok {
			return err
		}
	} else if p.objects.names[name] != 0 {
		return eaddrinuse
	}
	e.address, e.name, p.objects.names[name] = a, name, e.id
	return ok
}

// rebindError returns the result of binding a socket that has an address. Linux tries to create the file first.
func (p *Process) rebindError(a socketAddress) errno {
	switch {
	case strings.HasPrefix(a.path, "\x00"):
		return einval
	case a.path == "":
		return ok
	}
	switch f, err := p.resolve(atWorkingDirectory, a.path, followNever); {
	case err != ok:
		return err
	case f.exists():
		return eaddrinuse
	}
	return einval
}

// findUnix returns the socket at an address that e connects or sends to.
func (p *Process) findUnix(e *endpoint, a socketAddress) (_ *endpoint, err errno) {
	if a.family != familyUnix || a.path == "" {
		return nil, einval
	}
	name := unixName{abstract: a.path, socketType: e.socketType}
	if a.path[0] != 0 {
		name = unixName{}
		if name.file, err = p.findSocketFile(a.path); err != ok {
			return nil, err
		}
	}
	found := p.objects.endpoints[p.objects.names[name]]
	switch {
	case found == nil:
		return nil, econnrefused
	case found.socketType != e.socketType:
		return nil, eprototype
	}
	return found, ok
}

func (e *endpoint) listen(backlog int) errno {
	switch {
	case e.socketType == typeDatagram:
		return enotsup
	case e.address.path == "" || e.peer != 0:
		return einval
	}
	e.listening, e.backlog = true, backlog
	return ok
}

// connectUnix returns EAGAIN if the listener's backlog is full.
func (p *Process) connectUnix(e *endpoint, a socketAddress) errno {
	other, err := p.findUnix(e, a)
	switch {
	case err != ok:
		return err
	case e.socketType == typeDatagram && other.peer != 0 && other.peer != e.id:
		return eperm
	case e.socketType == typeDatagram:
		if e.peer != other.id {
			p.leavePeer(e)
		}
		e.peer, e.peerAddress = other.id, other.address
		return ok
	case !other.listening || other.readClosed:
		return econnrefused
	case len(other.waiting) > other.backlog:
		return eagain
	case e.peer != 0:
		return eisconn
	case e.listening:
		return einval
	}
	child := p.newUnixSocket(e.socketType)
	child.address = other.address
	child.join(e)
	other.waiting = append(other.waiting, child.id)
	p.objectChanged(other.id, pollIn)
	p.objectChanged(e.id, pollOut)
	return ok
}

// leavePeer disconnects a datagram socket. It drops what it has not read, and a peer that is connected to it is told.
func (p *Process) leavePeer(e *endpoint) {
	if peer := p.peerOf(e); e.peer != 0 && len(e.inbox.messages) > 0 {
		e.inbox = inbox{}
		p.wakeSenders(e)
		if peer != nil && peer != e && peer.peer == e.id {
			peer.err = econnreset
			p.objectChanged(peer.id, pollError)
		}
	}
	e.peer, e.peerAddress = 0, socketAddress{}
}

func (p *Process) acceptUnix(e *endpoint) (objectID, errno) {
	switch {
	case e.socketType == typeDatagram:
		return 0, enotsup
	case !e.listening || len(e.waiting) == 0 && e.readClosed:
		return 0, einval
	case len(e.waiting) == 0:
		return 0, eagain
	}
	child := e.waiting[0]
	e.waiting = e.waiting[1:]
	p.wakeCallers() // one may wait for room in the backlog
	return child, ok
}

func (p *Process) shutdownUnix(e *endpoint, read, write bool) {
	e.readClosed, e.writeClosed = e.readClosed || read, e.writeClosed || write
	p.objectChanged(e.id, anyEvent)
	if peer := p.peerOf(e); peer != nil && e.socketType != typeDatagram {
		peer.readClosed, peer.writeClosed = peer.readClosed || write, peer.writeClosed || read
		p.objectChanged(peer.id, anyEvent)
	}
}

func (e *endpoint) takeError() errno {
	err := e.err
	e.err = ok
	return err
}

// roomFor returns how many more bytes a sender can put into the inbox of e.
func (e *endpoint) roomFor(sender *endpoint) int {
	return sender.capacity - e.inbox.size() - messageCharge*len(e.inbox.messages)
}

// sendError returns the error of a send that Linux finds before it looks for the receiver.
func (e *endpoint) sendError(size int, to socketAddress) errno {
	switch {
	case e.socketType == typeStream && e.peer == 0 && to.family != familyNone:
		return enotsup
	case e.socketType == typeStream:
		return ok
	case e.socketType == typeDatagram && size > e.capacity-messageReserve:
		return emsgsize
	case e.err != ok:
		return e.takeError()
	case e.socketType == typeDatagram && e.writeClosed:
		return epipe
	}
	return ok
}

// sendUnix sends to the peer, unless to is an address.
func (p *Process) sendUnix(e *endpoint, content []byte, to socketAddress) (int, errno) {
	if err := e.sendError(len(content), to); err != ok {
		return 0, err
	}
	receiver, err := p.peerOf(e), ok
	switch {
	case to.family != familyNone && e.socketType == typeDatagram:
		receiver, err = p.findUnix(e, to)
	case to.family != familyNone && e.socketType == typeStream && e.peer != 0:
		err = eisconn
	case e.peer == 0:
		err = enotconn
	case receiver == nil && e.socketType == typeDatagram:
		p.leavePeer(e)
		err = econnrefused
	}
	switch {
	case err != ok:
		return 0, err
	case e.writeClosed || receiver == nil:
		return 0, epipe
	case receiver.peer != 0 && receiver.peer != e.id:
		return 0, eperm
	case receiver.readClosed:
		return 0, epipe
	case e.socketType == typeStream && len(content) == 0:
		return 0, ok
	case e.socketType != typeStream && len(content) > e.capacity-messageReserve:
		return 0, emsgsize
	case receiver.roomFor(e) <= 0:
		receiver.await(e.id)
		return 0, eagain
	case e.socketType == typeStream:
		content = content[:min(len(content), receiver.roomFor(e))]
		receiver.inbox.add(content)
	default:
		receiver.inbox.addMessage(content, e.address)
	}
	if receiver.roomFor(e) <= 0 {
		receiver.await(e.id)
	}
	p.objectChanged(receiver.id, pollIn)
	return len(content), ok
}

// await notes that a sender waits for room in the inbox.
func (e *endpoint) await(sender objectID) {
	if !slices.Contains(e.senders, sender) {
		e.senders = append(slices.Clip(e.senders), sender)
	}
}

// wakeSenders resumes the senders that wait for room in the inbox of e.
func (p *Process) wakeSenders(e *endpoint) {
	senders := e.senders
	e.senders = nil
	for _, id := range senders {
		p.objectChanged(id, pollOut)
	}
}

// staysEmpty reports whether d is a Unix socket for datagrams or connections that was shut down for reading and has
// nothing left. Only a blocking call takes that for the end; any other gets EAGAIN.
func (p *Process) staysEmpty(d *descriptor) bool {
	if d.kind != unixSocket {
		return false
	}
	e := p.endpoint(d)
	return (e.socketType == typeDatagram || e.listening) && e.readClosed && e.err == ok &&
		len(e.inbox.messages)+len(e.waiting) == 0
}

// receiveUnix reads from a Unix or netlink socket.
func (p *Process) receiveUnix(e *endpoint, into []byte, with *envelope) (int, errno) {
	size, peek := min(len(into), e.inbox.size()), with.flags&messagePeek != 0
	from := e.peerAddress
	switch {
	case e.socketType == typeStream && e.peer == 0:
		return 0, einval
	case e.socketType == typePackets && e.peer == 0:
		return 0, enotconn
	case e.socketType != typeStream && e.err != ok:
		return 0, e.takeError()
	case len(e.inbox.messages) > 0:
		size, from = e.inbox.messages[0].size, e.inbox.messages[0].from
		with.original = size
		if !peek {
			e.inbox.messages = e.inbox.messages[1:]
		}
	case e.inbox.size() > 0:
	case e.err != ok:
		return 0, e.takeError()
	case e.readClosed:
		return 0, ok
	default:
		return 0, eagain
	}
	if from.path != "" || from.family != familyUnix { // a sender without a name is reported as no address at all
		with.peer = from
	}
	n := e.inbox.take(into, size, peek)
	if !peek {
		p.wakeSenders(e)
	}
	return n, ok
}

func (p *Process) unixEvents(e *endpoint) events {
	if e.listening {
		shut := pollPeerClosed.when(e.readClosed) | pollHangup.when(e.readClosed && e.writeClosed)
		return pollIn.when(len(e.waiting) > 0 || e.readClosed) | shut
	}
	writable := true
	if peer := p.peerOf(e); peer != nil && peer.roomFor(e) <= 0 {
		writable = e.writeClosed
		peer.await(e.id)
	}
	unconnected := e.peer == 0 && (e.socketType == typeStream || e.socketType == typePackets)
	return pollIn.when(e.inbox.size() > 0 || len(e.inbox.messages) > 0 || e.readClosed) | pollOut.when(writable) |
		pollError.when(e.err != ok) | pollPeerClosed.when(e.readClosed) |
		pollHangup.when(unconnected || e.readClosed && e.writeClosed)
}

// unread returns the result of FIONREAD.
func (e *endpoint) unread() (int64, errno) {
	switch {
	case e.listening:
		return 0, einval
	case e.socketType == typeDatagram && len(e.inbox.messages) > 0:
		return int64(e.inbox.messages[0].size), ok
	}
	return int64(e.inbox.size()), ok
}
