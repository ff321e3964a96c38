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

	"muster/internal/runner/execution"
)

// relay forwards the frames of shaped links, and delays, duplicates or drops them. It needs no optional kernel feature.
type relay struct {
	socket *os.File
	done   sync.WaitGroup

	mutex sync.Mutex
	// places maps IP addresses to MAC addresses. links holds the shaped links by source and destination.
	places map[address]net.HardwareAddr
	links  map[[2]address]*shapedLink
	counts traffic
	held   frames
	// timer fires when the first held frame is due.
	timer *time.Timer
}

// address is an IPv4 address.
type address [4]byte

// The layout of a frame on the socket: the offload header (virtio_net_hdr), the destination and source MAC addresses,
// the EtherType, and the IP packet.
const (
	offloadLength = 10
	hardwareFrom  = offloadLength + 6
	packetFrom    = offloadLength + 14
	sourceAt      = packetFrom + 12
	destinationAt = sourceAt + 4
	packetMinimum = 20
	// frameMaximum is the size of the largest frame with segmentation offload.
	frameMaximum = packetFrom + 1<<16
	// heldMaximum is the capacity of the queue. Further frames are dropped.
	heldMaximum = 10_000
)

// newRelay listens on the sink's second interface.
func (n *namespaces) newRelay() (*relay, error) {
	r := &relay{places: map[address]net.HardwareAddr{}, links: map[[2]address]*shapedLink{}}
	for i, machine := range n.machines {
		r.places[n.addressOf(machine)] = hardwareAddress(i)
	}
	err := n.within(sinkName, func() (err error) {
		r.socket, err = listenTo(relayInterface)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("%w: opening a raw socket: %w", execution.ErrUnsupported, err)
	}
	r.timer = time.AfterFunc(time.Hour, r.release)
	r.done.Go(r.listen)
	return r, nil
}

func (n *namespaces) addressOf(machine string) address {
	return address(net.ParseIP(n.ip(machine)).To4())
}

// listenTo opens a raw socket that receives an interface's IPv4 frames and sends through it.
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

// degrade replaces the set of shaped links.
func (r *relay) degrade(n *namespaces, links map[execution.Link]shape) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	clear(r.links)
	for link, bad := range links {
		r.links[[2]address{n.addressOf(link.From), n.addressOf(link.To)}] = &shapedLink{shape: bad}
	}
}

// listen receives frames until the socket is closed.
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

// take readdresses a frame and schedules its delivery.
func (r *relay) take(frame []byte, now time.Time) {
	from, to := address(frame[sourceAt:]), address(frame[destinationAt:])
	r.mutex.Lock()
	defer r.mutex.Unlock()
	place, known := r.places[to]
	if !known {
		return
	}
	copy(frame[offloadLength:], place)
	copy(frame[hardwareFrom:], relayAddress)
	due := []time.Time{now} // the link may have been healed in the meantime
	if link := r.links[[2]address{from, to}]; link != nil {
		if link.blocks(frame[packetFrom:]) {
			r.counts.blocked++
			return
		}
		due = link.pass(now, len(frame)-packetFrom, &r.counts)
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

// release sends the frames that are due.
func (r *relay) release() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for len(r.held) > 0 {
		if wait := time.Until(r.held[0].due); wait > 0 {
			r.timer.Reset(wait)
			return
		}
		_, _ = r.socket.Write(heap.Pop(&r.held).(held).frame) // a full queue drops the frame, as on any network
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

// held is a frame that waits for delivery.
type held struct {
	due time.Time
	// number orders frames that are due at the same time.
	number uint64
	frame  []byte
}

// frames is a min-heap by due time.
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
