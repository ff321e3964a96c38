package machine

import (
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/plain"
)

// descriptorLab makes the system calls of descriptors in a process without a program.
type descriptorLab struct {
	*Process
	t     *testing.T
	calls linuxTable
}

// The lab's memory is divided into slots for arguments. The machine's words lie above them.
const labSlot, labSlots = 128, 32

// labDescriptors is so low that a random descriptor is usually open.
const labDescriptors = 14

func newDescriptorLab(t *testing.T) descriptorLab {
	l := descriptorLab{bareProcess(t), t, linuxTable{}}
	l.words, l.self = pageSize/2, newSelf(0)
	l.self.limits[resourceFiles].soft = labDescriptors
	defineDescriptorCalls(l.calls)
	return l
}

// call makes a call that must succeed without waiting.
func (l descriptorLab) call(name string, values ...uint64) uint64 {
	l.request = request{}
	copy(l.request.arguments[:], values)
	result, err := l.calls[name](l.Process, &l.request)
	if err != ok || l.request.next != 0 {
		l.t.Fatalf("%s: error %d, next %d", name, err, l.request.next)
	}
	return uint64(result)
}

// pair makes a call that stores two descriptors at address 0.
func (l descriptorLab) pair(name string, values ...uint64) (a, b uint64) {
	l.call(name, values...)
	return uint64(l.uint32(0)), uint64(l.uint32(4))
}

// listenAndDial returns a listener at an address, after it has begun a connection to target.
func (l descriptorLab) listenAndDial(address, target []byte) (listener uint64) {
	listener = l.call("socket", uint64(address[0]), typeStream, 0)
	l.call("bind", listener, 0, uint64(copy(l.bytes(0, sizeAny), address)))
	l.call("listen", listener, 1)
	l.request = request{arguments: [6]uint64{
		l.call("socket", uint64(target[0]), typeStream, 0), 0, uint64(copy(l.bytes(0, sizeAny), target)),
	}}
	_, err := l.calls["connect"](l.Process, &l.request)
	require.Equal(l.t, ok, err)
	return listener
}

// port80 returns an IPv4 or IPv6 address of a size, whose IP address starts with the given bytes.
func port80(family byte, size int, ip ...byte) []byte {
	return append(append([]byte{family, 0, 0, 80}, ip...), make([]byte, size-4-len(ip))...)
}

// fillSlots writes plausible structures, which random calls would hardly make up.
func (l descriptorLab) fillSlots(choices *rand.Rand) {
	slot := func() int64 { return labSlot * choices.Int64N(labSlots) }
	words := func(values ...int64) (b []byte) {
		for _, v := range values {
			b = binary.LittleEndian.AppendUint64(b, uint64(v))
		}
		return b
	}
	for i := range labSlots {
		content := [...][]byte{
			{familyIPv4, 0, 0, 80, 127, 0, 0, 1},
			{familyIPv4, 0, 0, 80},
			{familyIPv6, 0, 0, 80},
			{familyUnix, 0, 0, 'a'},
			{familyUnix, 0, '/', 'a'},
			words(slot(), 16, slot(), 100), // pieces
			words(slot()*choices.Int64N(2), 16, 5*labSlot, 2, 7*labSlot, 24*choices.Int64N(2)), // a message
			appendInts(words(20), protocolIP, choices.Int64N(9), 1),                            // a control message
			// A netlink request, and events or a size.
			appendInts(nil, 16+16*choices.Int64N(2), 16+choices.Int64N(12)|0x301&choices.Int64()<<16),
			appendInts(nil, choices.Int64N(8)|choices.Int64N(4)<<30, choices.Int64N(8)),
			words(0, choices.Int64N(3), 0, choices.Int64N(3)), // times
		}[i%11]
		room := l.bytes(uint64(i)*labSlot, labSlot)
		clear(room)
		copy(room, content)
	}
}

// descriptorCalls has the kinds of each call's arguments. Flags are mostly 0, so they also stand for optional pointers.
var descriptorCalls = map[string]string{
	"close":           "fd",
	"dup":             "fd",
	"dup3":            "fd fd flags",
	"fcntl":           "fd command small",
	"ioctl":           "fd command address",
	"pipe2":           "address flags",
	"read":            "fd address size",
	"write":           "fd address size",
	"readv":           "fd address small",
	"writev":          "fd address small",
	"sendfile":        "fd fd flags size",
	"splice":          "fd flags fd flags size flags",
	"socket":          "family type flags",
	"socketpair":      "family type flags address",
	"bind":            "fd address size",
	"listen":          "fd small",
	"connect":         "fd address size",
	"accept":          "fd flags address",
	"accept4":         "fd flags address flags",
	"getsockname":     "fd address address",
	"getpeername":     "fd address address",
	"shutdown":        "fd small",
	"setsockopt":      "fd level option address size",
	"getsockopt":      "fd level option address address",
	"sendto":          "fd address size flags flags size",
	"recvfrom":        "fd address size flags address address",
	"sendmsg":         "fd address flags",
	"recvmsg":         "fd address flags",
	"sendmmsg":        "fd address small flags",
	"recvmmsg":        "fd address small flags flags",
	"eventfd2":        "small flags",
	"timerfd_create":  "small flags",
	"timerfd_settime": "fd flags address flags",
	"timerfd_gettime": "fd address",
	"ppoll":           "address small address",
	"pselect6":        "small address address address address",
	"epoll_create1":   "flags",
	"epoll_ctl":       "fd small fd address",
	"epoll_pwait":     "fd address small small",
	"epoll_pwait2":    "fd address small address",
}

// TestDescriptorCallsSurviveRandomArguments checks that no sequence of calls breaks the simulator, that a fork's tables
// stay as they were, and that closing all descriptors leaves nothing behind.
func TestDescriptorCallsSurviveRandomArguments(t *testing.T) {
	slow.Test(t, "it tries many generated cases")
	names := slices.Sorted(maps.Keys(newDescriptorLab(t).calls))
	require.Equal(t, names, slices.Sorted(maps.Keys(descriptorCalls)))
	succeeded := map[string]bool{}
	for seed := range uint64(300) {
		choices, l := rand.New(rand.NewPCG(seed, 0)), newDescriptorLab(t)
		pick := func(values ...uint64) uint64 { return values[choices.IntN(len(values))] }
		for _, address := range [][]byte{port80(familyIPv4, sizeIPv4), {familyUnix, 0, 0, 'a'}} {
			l.listenAndDial(address, address)
		}
		var fork tables
		var before []byte
		for step := range 1500 {
			name := names[choices.IntN(len(names))]
			r := request{state: int64(pick(0, 0, 0, 0, 0, 0, 1, choices.Uint64()))}
			for i, kind := range strings.Fields(descriptorCalls[name]) {
				switch kind {
				case "fd":
					r.arguments[i] = choices.Uint64N(labDescriptors)
				case "address":
					r.arguments[i] = labSlot * choices.Uint64N(labSlots)
				case "size":
					r.arguments[i] = pick(0, 8, 16, 16, 28, 32, 30_000)
				case "flags":
					r.arguments[i] = pick(0, 0, 0, 0, 0, openNonblock, messagePeek, messageWaitAll, 3*labSlot)
				case "small":
					r.arguments[i] = choices.Uint64N(4)
				case "family":
					r.arguments[i] = pick(familyUnix, familyIPv4, familyIPv6, familyNetlink)
				case "type":
					r.arguments[i] = pick(typeStream, typeStream, typeDatagram, typePackets)
				case "level":
					r.arguments[i] = pick(levelSocket, protocolIP, protocolTCP, protocolIPv6)
				case "option":
					r.arguments[i] = choices.Uint64N(40)
				case "command":
					r.arguments[i] = pick(0, 1, 2, 3, 4, 1031, 0x5411, 0x541b, 0x5421)
				default:
					t.Fatalf("%s has an argument of the unknown kind %s", name, kind)
				}
				if choices.IntN(50) == 0 {
					r.arguments[i] = pick(choices.Uint64(), 1<<64-1, pageSize-1)
				}
			}
			if step%10 == 0 {
				l.fillSlots(choices)
			}
			l.arm(choices.Int32N(labDescriptors), direction(choices.IntN(4)))
			if try(l.Process, function{name: name, do: func(p *Process, _ arguments) uint64 {
				if _, err := l.calls[name](p, &r); err == ok && r.next == 0 {
					succeeded[name] = true
				}
				return 0
			}}, nil) != nil {
				continue
			}
			for e, more := l.kernel.Queue.Pop(); more; e, more = l.kernel.Queue.Pop() {
				if l.kernel.Network.Handle(l.kernel.Queue, e); choices.IntN(4) == 0 {
					break
				}
			}
			for _, s := range l.kernel.Network.TakeReady() {
				l.SocketChanged(s)
			}
			l.poll(l.words+1024, 8)
			if step == 700 {
				fork = l.tables.clone()
				before = encodeTables(t, &fork)
			}
		}
		require.True(t, before == nil || slices.Equal(before, encodeTables(t, &fork)), "seed %d changed a fork", seed)
		for fd := range l.table {
			l.close(int32(fd))
		}
		for _, left := range []any{
			l.sockets, l.objects.holders, l.objects.endpoints, l.objects.names, l.objects.pollers, l.objects.timers,
		} {
			require.Empty(t, left, "seed %d", seed)
		}
	}
	succeeded["sendfile"] = true // it needs a file
	for _, name := range names {
		require.True(t, succeeded[name], "%s never succeeded", name)
	}
}

func encodeTables(t *testing.T, all *tables) []byte {
	b, err := new(plain.Codec).Append(nil, all)
	require.NoError(t, err)
	return b
}

func TestIPv6ListenerTakesIPv4Connections(t *testing.T) {
	l := newDescriptorLab(t)
	listener := l.listenAndDial(port80(familyIPv6, sizeIPv6), port80(familyIPv4, sizeIPv4, 10, 0, 0, 1))
	for e, more := l.kernel.Queue.Pop(); more; e, more = l.kernel.Queue.Pop() {
		l.kernel.Network.Handle(l.kernel.Queue, e)
	}
	l.putUint32(500, sizeAny)
	l.call("accept", listener, 200, 500)
	peer, _ := l.socketAddress(200, int32(l.uint32(500)))
	require.Equal(t, "[::ffff:10.0.0.1]:32768", peer.inet.String())
}

func TestNetlinkListsDefaultRoute(t *testing.T) {
	const getRoute, dumpRequest, device, gateway = 26, 0x301, 4, 5
	l := newDescriptorLab(t)
	s := l.call("socket", familyNetlink, typeRaw, 0)
	question := appendInts(nil, 20, getRoute|dumpRequest<<16, 1, 0, familyIPv4)
	l.call("write", s, 0, uint64(copy(l.bytes(0, 100), question)))
	route := l.bytes(0, l.call("read", s, 0, 1000))[netlinkHeaderSize:]
	require.Equal(t, []byte{familyIPv4, 0}, route[:2], "family and prefix length")
	require.Equal(t, []byte{10, 0, 255, 254}, attribute(route[12:], gateway))
	require.Equal(t, []byte{ethernetIndex, 0, 0, 0}, attribute(route[12:], device))
}

func TestMulticastIsReported(t *testing.T) {
	l := newDescriptorLab(t)
	s := l.call("socket", familyIPv4, typeDatagram, 0)
	copy(l.bytes(labSlot, sizeIPv4), port80(familyIPv4, sizeIPv4, 224, 0, 0, 251))
	r := request{arguments: [6]uint64{s, 0, 10, 0, labSlot, sizeIPv4}}
	l.calls["sendto"](l.Process, &r)
	require.EqualValues(t, nextStack, r.next, "the report needs the caller")
}

func TestTransfersDoNotAllocate(t *testing.T) {
	l := newDescriptorLab(t)
	r, w := l.pair("pipe2", 0, 0)
	near, far := l.pair("socketpair", familyUnix, typeStream, 0, 0)
	copy(l.bytes(0, 32), appendInts(nil, 100, 0, 10, 0, 200, 0, 10, 0))
	require.Zero(t, testing.AllocsPerRun(100, func() {
		l.call("write", w, 100, 20)
		l.call("readv", r, 0, 2)
		l.call("writev", near, 0, 2)
		l.call("read", far, 100, 20)
	}))
}
