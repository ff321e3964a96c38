package live

import (
	"container/heap"
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"muster/scenarios"
)

// relay passes on what is sent on bad ways, later, twice or not at all. It needs nothing of the kernel that not every
// one has.
type relay struct {
	socket *os.File
	done   sync.WaitGroup

	mutex sync.Mutex
	// places are where machines are, and ways the bad ones, by the addresses of both ends.
	places map[address]net.HardwareAddr
	ways   map[[2]address]*badWay
	counts traffic
	held   frames
	// timer goes off when the first of the held frames is due.
	timer *time.Timer
}

// address is one of IPv4.
type address [4]byte

// What stands in a frame as the socket has it: what the kernel left to the network card to do, the receiver's hardware
// address, the sender's, the kind, and the packet.
const (
	offloadLength = 10
	hardwareFrom  = offloadLength + 6
	packetFrom    = offloadLength + 14
	sourceAt      = packetFrom + 12
	destinationAt = sourceAt + 4
	packetMinimum = 20
	// frameMaximum is what a card may be left to cut into packets.
	frameMaximum = packetFrom + 1<<16
	// heldMaximum is how many frames are held back at most; what comes then is lost.
	heldMaximum = 10_000
)

// newRelay listens on the sink's second interface.
func (n *namespaces) newRelay() (*relay, error) {
	r := &relay{places: map[address]net.HardwareAddr{}, ways: map[[2]address]*badWay{}}
	for i, machine := range n.machines {
		place, err := net.ParseMAC(hardwareAddress(i))
		if err != nil {
			return nil, err
		}
		r.places[n.addressOf(machine)] = place
	}
	if err := n.within(sinkName, func() (err error) { r.socket, err = listenTo(relayInterface); return err }); err != nil {
		return nil, fmt.Errorf("%w: a socket for whole frames: %w", scenarios.ErrUnsupported, err)
	}
	r.timer = time.AfterFunc(time.Hour, r.release)
	r.done.Go(r.listen)
	return r, nil
}

func (n *namespaces) addressOf(machine string) address {
	return address(net.ParseIP(n.ip(machine)).To4())
}

// listenTo opens a socket for all frames of IPv4 that come to an interface, and for any to leave by it.
func listenTo(name string) (*os.File, error) {
	found, err := net.InterfaceByName(name)
	if err != nil {
		return nil, err
	}
	kind := binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_IP))
	socket, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	file := os.NewFile(uintptr(socket), "relay")
	if err = unix.SetsockoptInt(socket, unix.SOL_PACKET, unix.PACKET_VNET_HDR, 1); err == nil {
		err = unix.Bind(socket, &unix.SockaddrLinklayer{Protocol: kind, Ifindex: found.Index})
	}
	if err != nil {
		file.Close()
		return nil, err
	}
	return file, nil
}

// worsen has the relay treat ways as told from now on, and all others as good ones.
func (r *relay) worsen(n *namespaces, ways map[scenarios.Way]shape) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	clear(r.ways)
	for way, bad := range ways {
		r.ways[[2]address{n.addressOf(way.From), n.addressOf(way.To)}] = &badWay{shape: bad}
	}
}

// listen takes frames until the socket is closed.
func (r *relay) listen() {
	buffer := make([]byte, frameMaximum)
	for {
		length, err := r.socket.Read(buffer)
		if err != nil {
			return
		}
		if length >= packetFrom+packetMinimum {
			r.take(append([]byte(nil), buffer[:length]...), time.Now())
		}
	}
}

// take decides when a frame goes on.
func (r *relay) take(frame []byte, now time.Time) {
	from, to := address(frame[sourceAt:]), address(frame[destinationAt:])
	r.mutex.Lock()
	defer r.mutex.Unlock()
	place, known := r.places[to]
	if !known {
		return
	}
	copy(frame[offloadLength:], place)
	copy(frame[hardwareFrom:], relayHardware)
	due := []time.Time{now} // the way may have become good again meanwhile
	if way := r.ways[[2]address{from, to}]; way != nil {
		due = way.pass(now, len(frame)-packetFrom, &r.counts)
	}
	for _, at := range due {
		if len(r.held) == heldMaximum {
			r.counts.lost++
			continue
		}
		r.counts.sent++
		heap.Push(&r.held, held{at, r.counts.sent, frame})
	}
	if len(r.held) > 0 {
		r.timer.Reset(time.Until(r.held[0].due))
	}
}

// release sends what is due.
func (r *relay) release() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for len(r.held) > 0 {
		if wait := time.Until(r.held[0].due); wait > 0 {
			r.timer.Reset(wait)
			return
		}
		_, _ = r.socket.Write(heap.Pop(&r.held).(held).frame) // what a full queue does not take is lost, as elsewhere
	}
}

func (r *relay) traffic() traffic {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.counts
}

func (r *relay) close() error {
	r.timer.Stop()
	err := r.socket.Close()
	r.done.Wait()
	return err
}

// held is a frame that is on its way.
type held struct {
	due time.Time
	// number keeps those in order that are due at once.
	number uint64
	frame  []byte
}

// frames are held, as a heap: the one that is due next comes first.
type frames []held

func (f frames) Len() int { return len(f) }
func (f frames) Less(i, j int) bool {
	return f[i].due.Before(f[j].due) || f[i].due.Equal(f[j].due) && f[i].number < f[j].number
}
func (f frames) Swap(i, j int) { f[i], f[j] = f[j], f[i] }
func (f *frames) Push(one any) { *f = append(*f, one.(held)) }
func (f *frames) Pop() any {
	last := (*f)[len(*f)-1]
	*f = (*f)[:len(*f)-1]
	return last
}
