package machine

import (
	"bytes"
	"encoding/binary"
	"net/netip"
)

// netInterface is a network interface of a machine.
type netInterface struct {
	index    int64
	name     string
	hardware uint16 // ARPHRD_*
	flags    int64  // IFF_*
	mtu      int64
	mac      [6]byte
	address  netip.Prefix
}

const loopbackIndex, ethernetIndex = 1, 2

// interfaces returns the machine's interfaces, in the order of their indexes.
func (p *Process) interfaces() [2]netInterface {
	const up, broadcast, loopback = 0x1 | 0x40 | 0x10000, 0x2, 0x8 // up includes IFF_RUNNING and IFF_LOWER_UP
	a := p.kernel.Address.As4()
	return [...]netInterface{
		{loopbackIndex, "lo", 772, up | loopback, 65536, [6]byte{}, netip.PrefixFrom(loopbackAddress, 8)},
		{ethernetIndex, "eth0", 1, up | broadcast, 1500, [6]byte{2, 0, a[0], a[1], a[2], a[3]},
			netip.PrefixFrom(p.kernel.Address, 16)},
	}
}

// interfaceFor returns the index of the interface that packets to an address pass.
func interfaceFor(a netip.Addr) int {
	if a.IsLoopback() {
		return loopbackIndex
	}
	return ethernetIndex
}

func (p *Process) newNetlinkSocket(socketType int32) *endpoint {
	e := p.newEndpoint(socketType, defaultBuffer)
	e.address = socketAddress{family: familyNetlink, port: uint32(p.self.pid)}
	e.peerAddress = socketAddress{family: familyNetlink} // the kernel
	return e
}

// The types of routing messages. For each subject, Linux numbers them new, delete, get and set.
const (
	netlinkError   = 2
	netlinkDone    = 3
	netlinkLink    = 16
	netlinkAddress = 20
	netlinkRoute   = 24
	netlinkGet     = 2
)

const netlinkHeaderSize = 16

// askNetlink answers routing requests. A program can list links, addresses and routes, and change nothing.
func (p *Process) askNetlink(e *endpoint, content []byte) (int, errno) {
	for rest := content; len(rest) >= netlinkHeaderSize; {
		size := int(binary.LittleEndian.Uint32(rest))
		if size < netlinkHeaderSize || size > len(rest) {
			break
		}
		if e.roomFor(e) <= 0 {
			return 0, enobufs
		}
		p.answerNetlink(e, rest[:size])
		rest = rest[min((size+3)&^3, len(rest)):]
	}
	p.objectChanged(e.id, pollIn)
	return len(content), ok
}

func (p *Process) answerNetlink(e *endpoint, question []byte) {
	const multipart, acknowledge, dump = 0x2, 0x4, 0x300
	what, flags := binary.LittleEndian.Uint16(question[4:]), binary.LittleEndian.Uint16(question[6:])
	body := question[netlinkHeaderSize:]
	answer := func(what, flags uint16, body []byte) {
		b := appendInts(nil, int64(netlinkHeaderSize+len(body)), int64(what)|int64(flags)<<16)
		b = appendInts(append(b, question[8:12]...), int64(e.address.port))
		e.inbox.addMessage(append(b, body...), e.peerAddress)
	}
	subject, err := what&^3, ok
	switch {
	case what < netlinkLink:
	case what&3 != netlinkGet:
		err = eperm // as for any user but root
	case flags&dump != 0:
		if subject == netlinkLink || len(body) == 0 || body[0] != familyIPv6 {
			for _, b := range p.netlinkDump(subject) {
				answer(subject, multipart, b)
			}
		}
		answer(netlinkDone, multipart, appendInts(nil, 0))
		return
	case subject == netlinkLink && len(body) >= 16:
		const name = 3
		index, wanted := int64(binary.LittleEndian.Uint32(body[4:])), attribute(body[16:], name)
		err = enodev
		for _, i := range p.interfaces() {
			if i.index == index || index == 0 && i.name == string(bytes.TrimRight(wanted, "\x00")) {
				answer(subject, 0, i.linkMessage())
				err = ok
			}
		}
	case subject == netlinkRoute && len(body) >= 12:
		const destination = 1
		if to, _ := netip.AddrFromSlice(attribute(body[12:], destination)); to.Is4() {
			answer(subject, 0, p.interfaces()[interfaceFor(to)-1].routeMessage(netip.PrefixFrom(to, 32)))
		} else {
			err = enetunreach
		}
	default:
		err = enotsup
	}
	if err != ok || flags&acknowledge != 0 {
		answer(netlinkError, 0, append(appendInts(nil, -linuxErrnos[err]), question[:netlinkHeaderSize]...))
	}
}

// netlinkDump returns the bodies of all messages on a subject.
func (p *Process) netlinkDump(subject uint16) [][]byte {
	all := p.interfaces()
	loopback, ethernet := all[0], all[1]
	switch subject {
	case netlinkLink:
		return [][]byte{loopback.linkMessage(), ethernet.linkMessage()}
	case netlinkAddress:
		return [][]byte{loopback.addressMessage(), ethernet.addressMessage()}
	case netlinkRoute:
		return [][]byte{
			ethernet.routeMessage(netip.PrefixFrom(netip.IPv4Unspecified(), 0)),
			ethernet.routeMessage(ethernet.address.Masked()),
		}
	}
	return nil
}

// linkMessage returns a struct ifinfomsg and its attributes.
func (i netInterface) linkMessage() []byte {
	const address, name, mtu, state, stateUp = 1, 3, 4, 16, 6
	b := appendInts(nil, int64(i.hardware)<<16, i.index, i.flags, 0)
	b = appendAttribute(b, name, append([]byte(i.name), 0))
	b = appendAttribute(b, mtu, appendInts(nil, i.mtu))
	b = appendAttribute(b, state, []byte{stateUp})
	return appendAttribute(b, address, i.mac[:])
}

// The scopes of addresses and routes, apart from the global one, 0.
const scopeLink, scopeHost = 253, 254

// addressMessage returns a struct ifaddrmsg and its attributes.
func (i netInterface) addressMessage() []byte {
	const address, local, label, permanent = 1, 2, 3, 0x80
	scope := byte(scopeHost * number(i.index == loopbackIndex))
	b := appendInts([]byte{familyIPv4, byte(i.address.Bits()), permanent, scope}, i.index)
	b = appendAttribute(b, address, i.address.Addr().AsSlice())
	b = appendAttribute(b, local, i.address.Addr().AsSlice())
	return appendAttribute(b, label, append([]byte(i.name), 0))
}

// routeMessage returns a struct rtmsg and its attributes. The default route leads to the subnet's last address.
func (i netInterface) routeMessage(to netip.Prefix) []byte {
	const destination, device, gateway, source = 1, 4, 5, 7
	const mainTable, byKernel, unicast = 254, 2, 1
	scope := byte(scopeLink * number(to.Bits() > 0))
	b := appendInts([]byte{familyIPv4, byte(to.Bits()), 0, 0, mainTable, byKernel, scope, unicast}, 0)
	own := i.address.Addr().As4()
	if to.Bits() == 0 {
		b = appendAttribute(b, gateway, []byte{own[0], own[1], 255, 254})
	} else {
		b = appendAttribute(appendAttribute(b, destination, to.Addr().AsSlice()), source, own[:])
	}
	return appendAttribute(b, device, appendInts(nil, i.index))
}

func appendAttribute(b []byte, name int64, value []byte) []byte {
	b = append(appendInts(b, int64(4+len(value))|name<<16), value...)
	return append(b, make([]byte, -len(value)&3)...)
}

// attribute returns the value of an attribute in a list, or nil.
func attribute(list []byte, name uint16) []byte {
	for len(list) >= 4 {
		size := int(binary.LittleEndian.Uint16(list))
		if size < 4 || size > len(list) {
			break
		}
		if binary.LittleEndian.Uint16(list[2:]) == name {
			return list[4:size]
		}
		list = list[min((size+3)&^3, len(list)):]
	}
	return nil
}
