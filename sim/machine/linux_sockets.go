package machine

import (
	"fmt"
	"net/netip"

	"muster/sim/network"
)

// The types of sockets.
const (
	typeStream   = 1
	typeDatagram = 2
	typeRaw      = 3
	typePackets  = 5 // SOCK_SEQPACKET
)

// The protocols, which are also levels of options.
const (
	protocolIP   = 0
	protocolICMP = 1
	protocolTCP  = 6
	protocolUDP  = 17
	protocolIPv6 = 41
)

// longestBacklog is net.core.somaxconn.
const longestBacklog = 4096

func defineSocketCalls(t linuxTable) {
	t["socket"] = linuxSocket
	t["socketpair"] = linuxSocketPair
	t["bind"] = withSocket(linuxBind)
	t["listen"] = withSocket(func(p *Process, r *request, d *descriptor) (int64, errno) {
		backlog := int(min(uint32(r.int(1)), longestBacklog))
		switch d.kind {
		case stream:
			return 0, errno(p.kernel.Network.Listen(d.socket, backlog))
		case unixSocket:
			return 0, p.endpoint(d).listen(backlog)
		}
		return 0, enotsup
	})
	t["connect"] = withSocket(linuxConnect)
	t["accept"] = withSocket(func(p *Process, r *request, d *descriptor) (int64, errno) { return p.accept(r, d, 0) })
	t["accept4"] = withSocket(func(p *Process, r *request, d *descriptor) (int64, errno) {
		return p.accept(r, d, r.int(3))
	})
	t["getsockname"] = withSocket(func(p *Process, r *request, d *descriptor) (int64, errno) {
		if !d.kind.networked() {
			return 0, p.putAddress(r.at(1), r.at(2), p.endpoint(d).address)
		}
		return 0, p.putAddress(r.at(1), r.at(2), d.inetAddress(p.kernel.Network.LocalAddr(d.socket)))
	})
	t["getpeername"] = withSocket(func(p *Process, r *request, d *descriptor) (int64, errno) {
		if !p.connected(d) {
			return 0, enotconn
		}
		return 0, p.putAddress(r.at(1), r.at(2), p.peerAddress(d))
	})
	t["shutdown"] = withSocket(linuxShutdown)
	t["setsockopt"] = withSocket(linuxSetOption)
	t["getsockopt"] = withSocket(linuxGetOption)
	defineMessageCalls(t)
}

// withSocket is like withDescriptor for a call that takes only sockets.
func withSocket(call descriptorCall) linuxCall {
	return withDescriptor(func(p *Process, r *request, d *descriptor) (int64, errno) {
		if !d.kind.isSocket() {
			return 0, enotsock
		}
		return call(p, r, d)
	})
}

func (p *Process) socketType(d *descriptor) int32 {
	switch d.kind {
	case stream:
		return typeStream
	case datagram:
		return typeDatagram
	}
	return p.endpoint(d).socketType
}

func linuxSocket(p *Process, r *request) (int64, errno) {
	family, socketType, protocol := r.int(0), r.int(1)&^createFlags, r.int(2)
	inet := family == familyIPv4 || family == familyIPv6
	d := descriptor{ipv6: family == familyIPv6}
	switch {
	case socketType&^0xf != 0:
		return 0, einval
	case p.full():
		return 0, emfile
	case inet && socketType == typeStream && (protocol == 0 || protocol == protocolTCP):
		d.kind, d.socket = stream, p.kernel.Network.OpenTCP(p.kernel.Host)
		p.applyOptions(&d)
	case inet && socketType == typeDatagram && (protocol == 0 || protocol == protocolUDP):
		d.kind, d.socket = datagram, p.kernel.Network.OpenUDP(p.kernel.Host)
		p.applyOptions(&d)
	case inet && socketType == typeRaw, family == familyPacket:
		return 0, eperm // as for any user but root
	case inet && socketType == typeDatagram && protocol == protocolICMP:
		return 0, eacces // net.ipv4.ping_group_range is empty by default
	case inet:
		return 0, eprotonosupport // also Go's probe for Multipath TCP
	case family == familyUnix:
		if err := checkUnixType(socketType, protocol); err != ok {
			return 0, err
		}
		d = descriptor{kind: unixSocket, object: p.newUnixSocket(socketType).id}
	case family == familyNetlink && socketType != typeRaw && socketType != typeDatagram:
		return 0, esocktnosupport
	case family == familyNetlink && protocol == 0:
		d = descriptor{kind: netlinkSocket, object: p.newNetlinkSocket(socketType).id}
	case family == familyNetlink:
		return p.unimplemented(r, fmt.Sprint("netlink protocol ", protocol), eprotonosupport)
	default:
		return p.unimplemented(r, fmt.Sprint("socket family ", family), eafnosupport)
	}
	return int64(p.openObject(d, r.int(1))), ok
}

func linuxBind(p *Process, r *request, d *descriptor) (int64, errno) {
	a, err := p.socketAddress(r.at(1), r.int(2))
	switch {
	case err != ok:
		return 0, err
	case a.family != d.family() && d.kind.networked():
		return 0, eafnosupport
	case a.family != d.family():
		return 0, einval
	case d.kind == unixSocket:
		return 0, p.bindUnix(p.endpoint(d), a)
	case d.kind == netlinkSocket:
		return 0, ok // it has its address already, and no group has anything to report
	case d.ipv6 && !a.inet.Addr().Unmap().IsUnspecified():
		// Go takes this to mean that there is no IPv6, and listens on 0.0.0.0 unless it is told otherwise.
		return 0, eaddrnotavail
	case d.ipv6:
		a.inet = netip.AddrPortFrom(netip.IPv4Unspecified(), a.inet.Port())
	}
	return 0, errno(p.kernel.Network.Bind(d.socket, a.inet))
}

func linuxConnect(p *Process, r *request, d *descriptor) (int64, errno) {
	a, err := p.socketAddress(r.at(1), r.int(2))
	switch {
	case err != ok:
		return 0, err
	case a.family == familyNone:
		return p.unimplemented(r, "connect with AF_UNSPEC", eafnosupport)
	case d.kind == netlinkSocket:
		return 0, ok
	case d.kind == unixSocket:
		if err = p.connectUnix(p.endpoint(d), a); err == eagain {
			return p.block(r, d, 0, optionSendTimeout, 0)
		}
		return 0, err
	}
	to, err := d.destination(a)
	switch {
	case err != ok:
		return 0, err
	case d.kind == datagram && p.reportsGroup(r, a):
		return 0, ok
	case d.kind == datagram:
		return 0, errno(p.kernel.Network.ConnectUDP(p.kernel.Queue, d.socket, to))
	}
	unfinished := ealready
	if !d.connecting {
		if err := p.kernel.Network.Dial(p.kernel.Queue, d.socket, to); err != network.OK {
			return 0, errno(err)
		}
		d.connecting, unfinished = true, einprogress
	} else if r.state != 0 {
		unfinished = einprogress
	}
	if p.kernel.Network.Connecting(d.socket) {
		if _, err := p.block(r, d, 0, optionSendTimeout, 0); err != ok {
			return 0, unfinished
		}
		return 0, ok
	}
	d.connecting = false
	if err = errno(p.kernel.Network.TakeError(d.socket)); err == ok && !p.connected(d) {
		err = econnaborted // SO_ERROR has already reported why
	}
	return 0, err
}

// connected reports whether a socket has a peer.
func (p *Process) connected(d *descriptor) bool {
	switch d.kind {
	case stream:
		state := p.kernel.Network.Status(d.socket).State
		return state != network.Closed && state != network.SynSent && state != network.Listening
	case datagram:
		return p.kernel.Network.RemoteAddr(d.socket).IsValid()
	}
	return p.endpoint(d).peerAddress.family != familyNone
}

func (p *Process) peerAddress(d *descriptor) socketAddress {
	if d.kind.networked() {
		return d.inetAddress(p.kernel.Network.RemoteAddr(d.socket))
	}
	return p.endpoint(d).peerAddress
}

func (p *Process) accept(r *request, listener *descriptor, flags int32) (int64, errno) {
	d := descriptor{kind: listener.kind, ipv6: listener.ipv6}
	var err errno
	switch {
	case flags&^createFlags != 0:
		err = einval
	case p.full():
		err = emfile
	case d.kind == stream:
		s, failed := p.kernel.Network.Accept(p.kernel.Queue, listener.socket)
		d.socket, d.settings, err = s, listener.settings, errno(failed)
	case p.staysEmpty(listener) && p.endpoint(listener).listening && !listener.waits(0):
		err = eagain
	case d.kind == unixSocket:
		d.object, err = p.acceptUnix(p.endpoint(listener))
	default:
		err = enotsup
	}
	switch err {
	case ok:
		fd := p.openObject(d, flags)
		return int64(fd), p.putAddress(r.at(1), r.at(2), p.peerAddress(&d))
	case eagain:
		return p.block(r, listener, 0, optionReceiveTimeout, 0)
	}
	return 0, err
}

func linuxShutdown(p *Process, r *request, d *descriptor) (int64, errno) {
	const reading, writing, both = 0, 1, 2
	how := r.int(1)
	read, write := how != writing, how != reading
	switch {
	case how < reading || how > both:
		return 0, einval
	case d.kind == unixSocket:
		p.shutdownUnix(p.endpoint(d), read, write)
		return 0, ok
	case d.kind == netlinkSocket:
		return 0, enotsup
	case d.kind == datagram && p.connected(d):
		return p.unimplemented(r, "shutdown of a UDP socket", enotconn)
	case p.kernel.Network.Status(d.socket).State != network.Listening:
		if read {
			p.kernel.Network.ShutdownUnconnected(d.socket)
		}
		return 0, errno(p.kernel.Network.Shutdown(p.kernel.Queue, d.socket, read, write))
	case read:
		return 0, errno(p.kernel.Network.StopListening(p.kernel.Queue, d.socket))
	}
	return 0, ok
}
