package machine

import (
	"bytes"
	"encoding/binary"
	"net/netip"
)

// The address families.
const (
	familyNone    = 0
	familyUnix    = 1
	familyIPv4    = 2
	familyIPv6    = 10
	familyNetlink = 16
	familyPacket  = 17
)

// socketAddress is a struct sockaddr. The zero value is no address.
type socketAddress struct {
	family uint16
	inet   netip.AddrPort
	path   string // of a Unix socket; an abstract name starts with a zero byte
	port   uint32 // of a netlink socket
}

// The sizes of addresses in bytes.
const (
	sizeIPv4    = 16
	sizeIPv6    = 28
	sizeNetlink = 12
	sizeUnix    = 110
	sizeAny     = 128
)

// socketAddress reads an address of a size in bytes.
func (p *Process) socketAddress(at uint64, size int32) (socketAddress, errno) {
	if size < 2 || size > sizeAny {
		return socketAddress{}, einval
	}
	b := p.bytes(at, uint64(size))
	a := socketAddress{family: binary.LittleEndian.Uint16(b)}
	switch {
	case a.family == familyIPv4 && size >= sizeIPv4:
		a.inet = netip.AddrPortFrom(netip.AddrFrom4([4]byte(b[4:])), binary.BigEndian.Uint16(b[2:]))
	case a.family == familyIPv6 && size >= sizeIPv6-4: // the zone may be left out
		a.inet = netip.AddrPortFrom(netip.AddrFrom16([16]byte(b[8:])), binary.BigEndian.Uint16(b[2:]))
	case a.family == familyUnix && size <= sizeUnix:
		if b = b[2:]; len(b) > 0 && b[0] != 0 {
			b, _, _ = bytes.Cut(b, []byte{0})
		}
		a.path = string(b)
	case a.family == familyIPv4 || a.family == familyIPv6 || a.family == familyUnix:
		return a, einval
	}
	return a, ok
}

// putAddress writes an address into a buffer whose size is stored at sizeAt, unless at is 0.
func (p *Process) putAddress(at, sizeAt uint64, a socketAddress) errno {
	if at == 0 {
		return ok
	}
	var b [sizeAny]byte
	size := 0
	binary.LittleEndian.PutUint16(b[:], a.family)
	binary.BigEndian.PutUint16(b[2:], a.inet.Port())
	switch a.family {
	case familyIPv4:
		size, *(*[4]byte)(b[4:]) = sizeIPv4, a.inet.Addr().As4()
	case familyIPv6:
		size, *(*[16]byte)(b[8:]) = sizeIPv6, a.inet.Addr().As16()
	case familyUnix:
		size = 2 + copy(b[2:], a.path)
		if b[2] != 0 {
			size++ // the zero that ends a path
		}
	case familyNetlink:
		size = sizeNetlink
		binary.LittleEndian.PutUint32(b[4:], a.port)
	}
	room := int32(p.uint32(sizeAt))
	if room < 0 {
		return einval
	}
	copy(p.bytes(at, uint64(min(int(room), size))), b[:])
	p.putUint32(sizeAt, uint32(size))
	return ok
}

// family returns the address family of a socket.
func (d *descriptor) family() uint16 {
	switch {
	case d.kind == unixSocket:
		return familyUnix
	case d.kind == netlinkSocket:
		return familyNetlink
	case d.ipv6:
		return familyIPv6
	}
	return familyIPv4
}

// inetAddress converts an address of the network to the socket's family.
func (d *descriptor) inetAddress(a netip.AddrPort) socketAddress {
	ip := a.Addr()
	switch {
	case ip.IsValid() && !ip.IsUnspecified():
	case d.ipv6:
		ip = netip.IPv6Unspecified()
	default:
		ip = netip.IPv4Unspecified()
	}
	return socketAddress{family: d.family(), inet: netip.AddrPortFrom(ip, a.Port())}
}

// destination converts an address to connect or send to. There is no route for IPv6, and the wildcard stands for this
// machine.
func (d *descriptor) destination(a socketAddress) (netip.AddrPort, errno) {
	ip := a.inet.Addr().Unmap()
	switch {
	case a.family != d.family() && (a.family != familyIPv4 || d.kind != datagram):
		return a.inet, eafnosupport
	case !ip.Is4() || d.option(optionOnlyIPv6) != 0:
		return a.inet, enetunreach
	case ip.IsUnspecified():
		ip = loopbackAddress
	}
	return netip.AddrPortFrom(ip, a.inet.Port()), ok
}

// reportsGroup prints that datagrams to a multicast or broadcast address get lost, if a is one. It returns true if the
// call must return first, and will be made again.
func (p *Process) reportsGroup(r *request, a socketAddress) bool {
	ip := a.inet.Addr().Unmap()
	if !ip.Is4() {
		return false
	}
	if b := ip.As4(); ip.IsMulticast() || b[2] == 255 && b[3] == 255 && !ip.IsLoopback() {
		p.unimplemented(r, "sending to a multicast or broadcast address", ok)
	}
	return r.next != 0
}

var loopbackAddress = netip.AddrFrom4([4]byte{127, 0, 0, 1})
