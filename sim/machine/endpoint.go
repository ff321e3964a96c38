package machine

import "slices"

// endpoint is one end of a pipe, or a Unix or netlink socket. A machine runs one program, so bytes only move within
// the process, and take no time.
type endpoint struct {
	id    objectID
	peer  objectID // it stays set when the peer is closed
	inbox inbox

	capacity int // in bytes: of a pipe at its reading end, or of what a socket has sent and its peer has not read

	// Of a socket.
	socketType              int32
	address, peerAddress    socketAddress
	name                    unixName
	err                     errno // what SO_ERROR holds
	readClosed, writeClosed bool
	listening               bool
	backlog                 int
	waiting                 []objectID // connections to accept
	senders                 []objectID // the senders that wait for room in the inbox; replaced instead of changed
}

func (e endpoint) clone() *endpoint {
	e.inbox.bytes, e.inbox.messages = slices.Clone(e.inbox.bytes), slices.Clone(e.inbox.messages)
	e.waiting = slices.Clone(e.waiting)
	return &e
}

// inbox holds the bytes that wait to be read.
type inbox struct {
	bytes    []byte
	read     int       // how many of them have been read
	messages []message // their bounds, unless they are a stream
}

type message struct {
	size int
	from socketAddress
}

func (b *inbox) size() int { return len(b.bytes) - b.read }

func (b *inbox) add(content []byte) {
	if b.read > b.size() {
		// Whole pages only, so that read still tells how much of a pipe's first page is used up.
		dropped := b.read &^ (pipePage - 1)
		b.bytes, b.read = b.bytes[:copy(b.bytes, b.bytes[dropped:])], b.read-dropped
	}
	b.bytes = append(b.bytes, content...)
}

func (b *inbox) addMessage(content []byte, from socketAddress) {
	b.add(content)
	b.messages = append(b.messages, message{len(content), from})
}

// take copies the next size bytes, or as many as fit, and removes them all unless peek is true.
func (b *inbox) take(into []byte, size int, peek bool) int {
	n := copy(into, b.bytes[b.read:][:size])
	if !peek {
		b.read += size
		if b.size() == 0 {
			b.bytes, b.read = b.bytes[:0], 0
		}
	}
	return n
}

func (p *Process) newEndpoint(socketType int32, capacity int) *endpoint {
	e := &endpoint{id: p.objects.newID(), socketType: socketType, capacity: capacity}
	p.objects.endpoints[e.id] = e
	return e
}

func (p *Process) endpoint(d *descriptor) *endpoint { return p.objects.endpoints[d.object] }

// peerOf returns the other end, or nil if there is none or it is closed.
func (p *Process) peerOf(e *endpoint) *endpoint { return p.objects.endpoints[e.peer] }

func (p *Process) closeEndpoint(e *endpoint) {
	delete(p.objects.endpoints, e.id)
	delete(p.objects.names, e.name)
	for _, id := range e.waiting {
		child := p.objects.endpoints[id]
		if client := p.peerOf(child); client != nil {
			client.err = econnreset
		}
		p.closeEndpoint(child)
	}
	if peer := p.peerOf(e); peer != nil && e.socketType != typeDatagram {
		peer.readClosed, peer.writeClosed = true, true
		// Linux overlooks one empty message.
		if e.inbox.size() > 0 || len(e.inbox.messages) > 1 {
			peer.err = econnreset
		}
		p.objectChanged(peer.id, anyEvent)
	}
	p.wakeSenders(e)
}
