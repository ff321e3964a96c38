package network

// Linux's bounds on socket buffers, in payload bytes (net.core.rmem_max and wmem_max).
const (
	smallestBuffer = 2304
	largestBuffer  = 208 << 10
)

// SetLinger with false sets SO_LINGER to 0: Close then discards unsent data and sends a RST. Close never blocks, unlike
// on Linux with a positive linger time. Errors: EBADF, and EINVAL for a UDP socket.
func (n *Network) SetLinger(id Socket, linger bool) Errno {
	s := n.get(id)
	switch {
	case s == nil:
		return EBADF
	case s.state == udp:
		return EINVAL
	}
	s.abrupt = !linger
	return OK
}

// SetReceiveBuffer sets SO_RCVBUF in bytes, within Linux's bounds. Error: EBADF.
func (n *Network) SetReceiveBuffer(id Socket, size int) Errno {
	s := n.get(id)
	if s == nil {
		return EBADF
	}
	size = min(max(size, smallestBuffer), largestBuffer)
	if s.state == udp {
		size *= 2 // Linux doubles it to allow for overhead
	}
	s.receiveLimit = size
	return OK
}

// SetSendBuffer sets SO_SNDBUF in bytes, within Linux's bounds. Error: EBADF.
func (n *Network) SetSendBuffer(id Socket, size int) Errno {
	s := n.get(id)
	if s == nil {
		return EBADF
	}
	s.sendLimit = min(max(size, smallestBuffer), largestBuffer)
	return OK
}
