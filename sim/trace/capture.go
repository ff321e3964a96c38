package trace

import (
	"hash/crc32"
	"net/netip"
	"slices"
	"time"
)

// Capture holds the bytes that machines sent each other, by connection. Trace files hold only their hashes. The zero
// value captures a whole run.
type Capture struct {
	// Until, if not zero, ends the capture of sent data.
	Until       time.Duration
	Connections []*Connection
	Datagrams   []*Flow

	open     map[route]*Flow
	inFlight map[datagram]*Flow
}

// Connection is a TCP connection. Out is sent by the side that connected.
type Connection struct{ Out, Back Flow }

// Flow is one direction of a connection, or one datagram.
type Flow struct {
	// From and To are machine names. To is an address if no machine is known to have that address.
	From, To      string
	Bytes         []byte
	Sent, Arrived []Progress
}

// Progress is a flow's cumulative byte count at a time.
type Progress struct {
	At    time.Duration
	Bytes int
}

type route struct {
	machine             string
	source, destination netip.AddrPort
}

// datagram identifies a datagram. It omits the source address, which a socket bound to the wildcard does not know.
type datagram struct {
	machine     string
	destination netip.AddrPort
	sum         uint64
}

// packetSum returns the Sum that records of a packet have.
func packetSum(payload []byte) uint64 {
	return uint64(crc32.Checksum(payload, crc32.MakeTable(crc32.Castagnoli)))
}

// Add adds a record. A Send record must have Content, Source and Destination.
func (c *Capture) Add(r Record) {
	if c.open == nil {
		c.open, c.inFlight = map[route]*Flow{}, map[datagram]*Flow{}
	}
	way := route{r.Machine, r.Source, r.Destination}
	flow := c.open[way]
	switch {
	case r.Kind == Delivered && flow != nil:
		flow.arrive(r)
	case r.Kind == Delivered:
		if flow = c.inFlight[datagram{r.Machine, r.Destination, r.Sum}]; flow != nil {
			flow.arrive(r)
		}
	case c.Until > 0 && r.At > c.Until:
	case r.Kind == Connect:
		made := &Connection{Out: Flow{From: r.Machine, To: r.Peer}, Back: Flow{From: r.Peer, To: r.Machine}}
		c.Connections = append(c.Connections, made)
		c.open[way], c.open[route{r.Peer, r.Destination, r.Source}] = &made.Out, &made.Back
	case r.Kind == Send && len(r.Content) > 0:
		if flow == nil {
			flow = &Flow{From: r.Machine, To: r.Destination.String()}
			c.Datagrams = append(c.Datagrams, flow)
			c.inFlight[datagram{r.Machine, r.Destination, packetSum(r.Content)}] = flow
		}
		flow.Bytes = append(flow.Bytes, r.Content...)
		flow.Sent = append(flow.Sent, Progress{r.At, len(flow.Bytes)})
	}
}

// arrive records a delivered packet. A retransmission may overlap earlier packets; its checksum locates its start.
func (f *Flow) arrive(r Record) {
	if r.Peer != "" {
		f.To = r.Peer
	}
	after := func(packets int) int {
		if packets == 0 {
			return 0
		}
		return f.Arrived[packets-1].Bytes
	}
	for i := len(f.Arrived); i >= 0; i-- {
		end := after(i) + int(r.Size)
		if end <= after(len(f.Arrived)) {
			return
		}
		if end <= len(f.Bytes) && packetSum(f.Bytes[after(i):end]) == r.Sum {
			f.Arrived = append(f.Arrived, Progress{r.At, end})
			return
		}
	}
}

// Times returns when the given number of bytes had been sent and had arrived, or 0 if they never did.
func (f *Flow) Times(bytes int) (sent, arrived time.Duration) {
	when := func(steps []Progress) time.Duration {
		i, _ := slices.BinarySearchFunc(steps, bytes, func(p Progress, n int) int { return p.Bytes - n })
		if i == len(steps) {
			return 0
		}
		return steps[i].At
	}
	return when(f.Sent), when(f.Arrived)
}
