package machine

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"time"

	"muster/sim/network"
)

// option names a socket option or a control message.
type option struct{ level, name int32 }

const (
	levelSocket  = 1
	levelNetlink = 270
)

// The options that have an effect, or that the kernel computes.
var (
	optionReuseAddress    = option{levelSocket, 2}
	optionType            = option{levelSocket, 3}
	optionError           = option{levelSocket, 4}
	optionSendBuffer      = option{levelSocket, 7}
	optionReceiveBuffer   = option{levelSocket, 8}
	optionKeepAlive       = option{levelSocket, 9}
	optionLinger          = option{levelSocket, 13} // in seconds; -1 is off
	optionReusePort       = option{levelSocket, 15}
	optionPassCredentials = option{levelSocket, 16}
	optionPeerCredentials = option{levelSocket, 17}
	optionReceiveTimeout  = option{levelSocket, 20} // in nanoseconds
	optionSendTimeout     = option{levelSocket, 21}
	optionListens         = option{levelSocket, 30}
	optionProtocol        = option{levelSocket, 38}
	optionFamily          = option{levelSocket, 39}

	optionTOS        = option{protocolIP, 1}
	optionTTL        = option{protocolIP, 2}
	optionPacketInfo = option{protocolIP, 8}
	optionReceiveTTL = option{protocolIP, 12}
	optionReceiveTOS = option{protocolIP, 13}
	optionMTU        = option{protocolIP, 14}

	optionSegmentSize  = option{protocolTCP, 2}
	optionKeepIdle     = option{protocolTCP, 4}
	optionKeepInterval = option{protocolTCP, 5}
	optionKeepCount    = option{protocolTCP, 6}
	optionDeferAccept  = option{protocolTCP, 9}
	optionInfo         = option{protocolTCP, 11}
	optionCongestion   = option{protocolTCP, 13}
	optionUserTimeout  = option{protocolTCP, 18}

	optionSegment = option{protocolUDP, 103}

	optionOnlyIPv6       = option{protocolIPv6, 26}
	optionIPv6PacketInfo = option{protocolIPv6, 49}
	optionTrafficClass   = option{protocolIPv6, 67}
)

const defaultTTL = 64

// optionRule describes an option that a program can set. One without a range is on or off.
type optionRule struct{ initial, lowest, highest int64 }

var (
	anyNumber = optionRule{0, math.MinInt32, math.MaxInt32}
	anyAmount = optionRule{0, 0, math.MaxInt32}
)

var optionRules = map[option]optionRule{
	optionReuseAddress: {}, optionReusePort: {}, optionKeepAlive: {}, optionPassCredentials: {},
	optionSendBuffer: anyNumber, optionReceiveBuffer: anyNumber,
	optionLinger: {initial: -1}, optionReceiveTimeout: {}, optionSendTimeout: {},

	optionTOS: anyNumber, optionTTL: {defaultTTL, -1, 255},
	optionPacketInfo: {}, optionReceiveTTL: {}, optionReceiveTOS: {},

	optionKeepIdle: {7200, 1, 32767}, optionKeepInterval: {75, 1, 32767}, optionKeepCount: {9, 1, 127},
	optionDeferAccept: anyNumber, optionUserTimeout: anyAmount,

	optionSegment:  {0, 0, math.MaxUint16},
	optionOnlyIPv6: {}, optionIPv6PacketInfo: {},

	// The rest can be set and read, and concern nothing that the network models.
	optionSegmentSize:  {0, 0, 32767},
	optionTrafficClass: {0, -1, 255},
	{levelSocket, 5}:   {},           // SO_DONTROUTE
	{levelSocket, 6}:   {},           // SO_BROADCAST
	{levelSocket, 10}:  {},           // SO_OOBINLINE
	{levelSocket, 12}:  {0, 0, 6},    // SO_PRIORITY
	{protocolIP, 10}:   {1, 0, 5},    // IP_MTU_DISCOVER
	{protocolIP, 24}:   {},           // IP_BIND_ADDRESS_NO_PORT
	{protocolIP, 33}:   {1, -1, 255}, // IP_MULTICAST_TTL
	{protocolIP, 34}:   {initial: 1}, // IP_MULTICAST_LOOP
	{protocolTCP, 1}:   {},           // TCP_NODELAY
	{protocolTCP, 3}:   {},           // TCP_CORK
	{protocolTCP, 12}:  {initial: 1}, // TCP_QUICKACK
	{protocolTCP, 23}:  anyAmount,    // TCP_FASTOPEN
	{protocolTCP, 25}:  anyNumber,    // TCP_NOTSENT_LOWAT
	{protocolTCP, 30}:  {},           // TCP_FASTOPEN_CONNECT
	{protocolUDP, 104}: {},           // UDP_GRO

	{protocolIPv6, 16}: {defaultTTL, -1, 255}, // IPV6_UNICAST_HOPS
	{protocolIPv6, 23}: {1, 0, 5},             // IPV6_MTU_DISCOVER
	{protocolIPv6, 51}: {},                    // IPV6_RECVHOPLIMIT
	{protocolIPv6, 62}: {},                    // IPV6_DONTFRAG
	{protocolIPv6, 66}: {},                    // IPV6_RECVTCLASS
	{levelNetlink, 11}: {},                    // NETLINK_EXT_ACK
	{levelNetlink, 12}: {},                    // NETLINK_GET_STRICT_CHK
}

// setting is the value that a program has given an option.
type setting struct {
	option option
	value  int64
}

// option returns the value of an option that can be set.
func (d *descriptor) option(o option) int64 {
	for _, s := range d.settings {
		if s.option == o {
			return s.value
		}
	}
	return optionRules[o].initial
}

func (d *descriptor) setOption(o option, value int64) {
	others := slices.DeleteFunc(append(make([]setting, 0, len(d.settings)+1), d.settings...),
		func(s setting) bool { return s.option == o })
	d.settings = append(others, setting{o, value})
}

// hasLevel reports whether a socket has options of a level.
func (d *descriptor) hasLevel(level int32) bool {
	switch level {
	case protocolIP:
		return d.kind.networked()
	case protocolIPv6:
		return d.ipv6
	case protocolTCP:
		return d.kind == stream
	case protocolUDP:
		return d.kind == datagram
	case levelNetlink:
		return d.kind == netlinkSocket
	}
	return level == levelSocket
}

// unknownOption fails a call with an option that is not implemented.
func (p *Process) unknownOption(r *request, o option) (int64, errno) {
	const addMembership, joinGroup = 35, 42
	if o.level == protocolIP && (o.name == addMembership || o.name == joinGroup) {
		return p.unimplemented(r, "multicast", enodev)
	}
	return p.unimplemented(r, fmt.Sprintf("socket option %d of level %d", o.name, o.level), enoprotoopt)
}

func linuxSetOption(p *Process, r *request, d *descriptor) (int64, errno) {
	const forceSendBuffer, forceReceiveBuffer = 32, 33
	o, size := option{r.int(1), r.int(2)}, r.int(4)
	rule, known := optionRules[o]
	switch {
	case size < 0:
		return 0, einval
	case d.kind == unixSocket && (o.level != levelSocket || o == optionReusePort):
		return 0, enotsup
	case !d.hasLevel(o.level):
		return 0, enoprotoopt
	case o.level == levelSocket && (o.name == forceSendBuffer || o.name == forceReceiveBuffer):
		return 0, eperm // as for any user but root
	case !known:
		return p.unknownOption(r, o)
	case o == optionOnlyIPv6 && p.kernel.Network.LocalAddr(d.socket).Port() != 0:
		return 0, einval
	}
	value, err := rule.parse(o, p.bytes(r.at(3), uint64(size)))
	if err != ok {
		return 0, err
	}
	switch {
	case o == optionTOS && d.kind == stream:
		value &^= 3 // TCP decides on the bits of ECN
	case o == optionSendBuffer || o == optionReceiveBuffer:
		value = p.setBuffer(d, o, value)
	case o == optionLinger && d.kind == stream:
		p.kernel.Network.SetLinger(d.socket, value != 0)
	}
	d.setOption(o, value)
	if d.kind.networked() {
		p.applyOptions(d)
	}
	return 0, ok
}

// parse returns the value that Linux stores for the argument of setsockopt.
func (rule optionRule) parse(o option, b []byte) (int64, errno) {
	var value int64
	switch {
	case o == optionReceiveTimeout || o == optionSendTimeout:
		return parseTimeout(b)
	case len(b) >= 4:
		value = int64(int32(binary.LittleEndian.Uint32(b)))
	case len(b) > 0 && o.level == protocolIP:
		value = int64(b[0])
	default:
		return 0, einval
	}
	switch {
	case o == optionLinger && len(b) < 8:
		return 0, einval
	case o == optionLinger && value == 0:
		return -1, ok
	case o == optionLinger:
		return int64(binary.LittleEndian.Uint32(b[4:])), ok
	case rule.highest == 0:
		return number(value != 0), ok
	case value < rule.lowest || value > rule.highest || o == optionTTL && value == 0:
		return 0, einval
	case value == -1 && rule.lowest == -1:
		return rule.initial, ok
	case o == optionTOS:
		return value & 0xff, ok
	case o == optionDeferAccept: // rounded up to the time of a repeated SYN-ACK
		var seconds int64
		for i := 0; seconds < value && i < 255; i++ {
			seconds += min(int64(1)<<min(i, 7), 120)
		}
		return seconds, ok
	}
	return value, ok
}

// parseTimeout converts a struct timeval to nanoseconds.
func parseTimeout(b []byte) (int64, errno) {
	if len(b) < 16 {
		return 0, einval
	}
	seconds, microseconds := int64(binary.LittleEndian.Uint64(b)), int64(binary.LittleEndian.Uint64(b[8:]))
	switch {
	case microseconds < 0 || microseconds >= 1e6:
		return 0, edom
	case seconds < 0:
		return 1, ok // at once
	}
	return min(seconds, math.MaxInt32)*1e9 + microseconds*1e3, ok
}

// defaultBuffer is net.core.rmem_default and wmem_default, and also the largest size that a program can ask for.
const defaultBuffer = 208 << 10

// setBuffer sets SO_SNDBUF or SO_RCVBUF, and returns what it reads as. Linux doubles it to allow for overhead.
func (p *Process) setBuffer(d *descriptor, o option, size int64) int64 {
	const smallest = 2304
	size = min(int64(uint32(size)), defaultBuffer)
	doubled := max(2*size, smallest)
	if o == optionSendBuffer {
		doubled = max(doubled, 2*smallest)
	}
	switch {
	case d.kind.networked() && o == optionSendBuffer:
		p.kernel.Network.SetSendBuffer(d.socket, int(size))
	case d.kind.networked():
		p.kernel.Network.SetReceiveBuffer(d.socket, int(size))
	case o == optionSendBuffer:
		p.endpoint(d).capacity = int(doubled)
		p.objectChanged(d.object, pollOut)
	}
	return doubled
}

// applyOptions passes a socket's options on to the network.
func (p *Process) applyOptions(d *descriptor) {
	o := network.Options{
		ReuseAddress: d.option(optionReuseAddress) != 0,
		ReusePort:    d.option(optionReusePort) != 0,
		UserTimeout:  time.Duration(d.option(optionUserTimeout)) * time.Millisecond,
		DeferAccept:  time.Duration(d.option(optionDeferAccept)) * time.Second,
	}
	switch {
	case d.option(optionOnlyIPv6) != 0:
		o.Family = network.IPv6
	case d.ipv6:
		o.Family = network.DualStack
	}
	if d.option(optionKeepAlive) != 0 {
		o.KeepAlive = network.KeepAlive{
			Idle:     time.Duration(d.option(optionKeepIdle)) * time.Second,
			Interval: time.Duration(d.option(optionKeepInterval)) * time.Second,
			Probes:   int(d.option(optionKeepCount)),
		}
	}
	p.kernel.Network.SetOptions(p.kernel.Queue, d.socket, o)
}

func linuxGetOption(p *Process, r *request, d *descriptor) (int64, errno) {
	o, room := option{r.int(1), r.int(2)}, int32(p.uint32(r.at(4)))
	switch {
	case room < 0:
		return 0, einval
	case !d.hasLevel(o.level):
		return 0, enotsup
	}
	b := p.space(0)
	switch value := d.option(o); o {
	case optionLinger:
		b = appendInts(b, number(value >= 0), max(value, 0))
	case optionReceiveTimeout, optionSendTimeout:
		b = binary.LittleEndian.AppendUint64(b, uint64(value/1e9))
		b = binary.LittleEndian.AppendUint64(b, uint64(value%1e9/1e3))
	case optionPeerCredentials:
		if d.kind == unixSocket && (p.connected(d) || p.endpoint(d).listening) {
			b = p.appendCredentials(b)
		} else {
			b = appendInts(b, 0, -1, -1)
		}
	case optionInfo:
		b = p.appendTCPInfo(b, d)
	case optionCongestion:
		b = append(append(b, "cubic"...), make([]byte, 11)...)
	default:
		value, err := p.numericOption(d, o)
		switch err {
		case ok:
			b = appendInts(b, value)
		case enosys:
			return p.unknownOption(r, o)
		default:
			return 0, err
		}
	}
	p.putUint32(r.at(4), uint32(copy(p.bytes(r.at(3), uint64(min(int(room), len(b)))), b)))
	return 0, ok
}

// numericOption returns an option that is one C int, or ENOSYS.
func (p *Process) numericOption(d *descriptor, o option) (int64, errno) {
	status := p.kernel.Network.Status(d.socket)
	switch o {
	case optionType:
		return int64(p.socketType(d)), ok
	case optionFamily:
		return int64(d.family()), ok
	case optionProtocol:
		return protocolTCP*number(d.kind == stream) + protocolUDP*number(d.kind == datagram), ok
	case optionError:
		if d.kind.networked() {
			return linuxErrnos[p.kernel.Network.TakeError(d.socket)], ok
		}
		return linuxErrnos[p.endpoint(d).takeError()], ok
	case optionListens:
		return number(status.State == network.Listening || d.kind == unixSocket && p.endpoint(d).listening), ok
	case optionSendBuffer:
		return cmp.Or(d.option(o), int64(status.SendBuffer), defaultBuffer), ok
	case optionReceiveBuffer:
		return cmp.Or(d.option(o), int64(status.ReceiveBuffer), defaultBuffer), ok
	case optionSegmentSize:
		return p.segmentSize(d), ok
	case optionMTU:
		if !p.connected(d) {
			return 0, enotconn
		}
		return p.pathMTU(d), ok
	}
	if _, known := optionRules[o]; !known {
		return 0, enosys
	}
	return d.option(o), ok
}

// appendInts appends values as C ints.
func appendInts(b []byte, values ...int64) []byte {
	for _, v := range values {
		b = binary.LittleEndian.AppendUint32(b, uint32(v))
	}
	return b
}

// appendCredentials appends the struct ucred of the process, which is the only one on its machine.
func (p *Process) appendCredentials(b []byte) []byte {
	return appendInts(b, int64(p.self.pid), userID, userID)
}

// pathMTU returns the size of the largest packet to a socket's peer.
func (p *Process) pathMTU(d *descriptor) int64 {
	return min(p.interfaces()[interfaceFor(p.kernel.Network.RemoteAddr(d.socket).Addr())-1].mtu, math.MaxUint16)
}

// segmentSize returns TCP's maximum segment size.
func (p *Process) segmentSize(d *descriptor) int64 {
	const beforeHandshake, headers = 536, 52
	if !p.connected(d) {
		return cmp.Or(d.option(optionSegmentSize), beforeHandshake)
	}
	return p.pathMTU(d) - headers
}

// appendTCPInfo appends a struct tcp_info up to tcpi_notsent_bytes. What the network does not model is 0, or has its
// initial value.
func (p *Process) appendTCPInfo(b []byte, d *descriptor) []byte {
	const initialWindow = 10 // segments
	s, segment := p.kernel.Network.Status(d.socket), p.segmentSize(d)
	unacknowledged, sacked := (int64(s.Unacknowledged-s.Unsent)+segment-1)/segment, int64(0)
	if s.State == network.Listening { // Linux reuses the fields
		unacknowledged, sacked = int64(s.Waiting), int64(s.Backlog)
	}
	rtt := s.RoundTrip.Microseconds()
	b = append(b, byte(s.State), 0, byte(s.Retries), byte(s.Probes), byte(s.Retries), 0, 0, 0)
	b = appendInts(b, s.Timeout.Microseconds(), 0, segment, segment, unacknowledged, sacked, 0, 0, 0, 0, 0, 0, 0,
		p.pathMTU(d), 0, rtt, rtt/2, math.MaxInt32, initialWindow, segment, 3, 0, int64(s.ReceiveBuffer), 0)
	// Linux counts the SYN among the acknowledged bytes of the side that connects; this does not.
	for _, v := range [...]uint64{math.MaxUint64, math.MaxUint64, s.Acknowledged, s.Received} {
		b = binary.LittleEndian.AppendUint64(b, v)
	}
	return appendInts(b, 0, 0, int64(s.Unsent))
}
