package push

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/nodes/jackson"
	"muster/nodes/registry"
)

// Times and sizes of pushes over UDP (Nacos: UdpConnector).
const (
	// udpAckTime is how long a subscriber has to acknowledge a datagram before it is sent again, once.
	udpAckTime = 10 * time.Second
	// udpSends is the maximum number of sends of a datagram.
	udpSends = 2
	// compressFrom is the smallest datagram that is compressed, in bytes.
	compressFrom = 1024
	// receiveRetry is how long to wait after an error of the socket.
	receiveRetry = time.Second
	// ackLimit is more than an acknowledgement needs, in bytes.
	ackLimit = 64 << 10
	// lookUpTimeout limits resolving a subscriber's host name. Nacos blocks its push thread instead
	// (UdpConnector.sendData, InetAddress.getByName).
	lookUpTimeout = 2 * time.Second
	// lookUpsAtOnce limits concurrent lookups. Further pushes to host names are dropped until the next change.
	lookUpsAtOnce = 16
)

// Datagrams pushes to 1.x clients over UDP. Each datagram holds a whole service and is resent once if it is not
// acknowledged. Call NewDatagrams, then Serve.
type Datagrams struct {
	socket net.PacketConn
	format Format
	log    *slog.Logger
	// lookUp resolves a host name. names is the semaphore of lookups.
	lookUp func(ctx context.Context, network, name string) ([]netip.Addr, error)
	names  chan struct{}

	mu sync.Mutex
	// waiting holds each subscription's latest unacknowledged push.
	waiting map[subscription]*datagram
	// numbered indexes waiting by push number.
	numbered map[int64]subscription
	number   int64
	state    State
}

// Format encodes a service for a UDP subscriber.
type Format func(*registry.View, registry.Subscriber) json.RawMessage

// State counts pushes over UDP.
type State struct {
	// Total counts pushes, without resends. Failed counts the pushes never acknowledged.
	Total, Failed int
	// Waiting holds the uncompressed text of the unacknowledged pushes.
	Waiting []string
}

type subscription struct{ client, service string }

// datagram is a push in progress.
type datagram struct {
	to net.Addr
	// number is the unique lastRefTime that the acknowledgement echoes. It is in Unix milliseconds, because JavaScript
	// rounds numbers beyond 2^53.
	number        int64
	text, content []byte
	sends         int
	timer         *time.Timer
	// audited is set once assertSent has seen it.
	audited bool
}

// NewDatagrams returns a pusher for the registry's UDP subscribers. It takes ownership of socket.
func NewDatagrams(state *registry.Registry, socket net.PacketConn, format Format, log *slog.Logger) *Datagrams {
	d := &Datagrams{
		socket: socket, format: format, log: log,
		waiting: map[subscription]*datagram{}, numbered: map[int64]subscription{},
		lookUp: net.DefaultResolver.LookupNetIP, names: make(chan struct{}, lookUpsAtOnce),
	}
	state.OnView(d.push)
	return d
}

// Entries returns the total size of the tables of unacknowledged pushes.
func (d *Datagrams) Entries() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.waiting) + len(d.numbered)
}

// Serve reads acknowledgements until the socket is closed.
func (d *Datagrams) Serve() {
	content := make([]byte, ackLimit)
	for {
		n, from, err := d.socket.ReadFrom(content)
		switch {
		case err == nil:
			d.acknowledged(content[:n], from)
		case errors.Is(err, net.ErrClosed):
			return
		default:
			d.log.Warn("failed to receive push acknowledgements", "error", err.Error())
			time.Sleep(receiveRetry)
		}
	}
}

// Close ends Serve; what was not acknowledged is not sent again.
func (d *Datagrams) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, waiting := range d.waiting {
		waiting.timer.Stop()
	}
	clear(d.waiting)
	clear(d.numbered)
	return d.socket.Close()
}

// State returns the counts, and clears them if reset is true.
func (d *Datagrams) State(reset bool) State {
	d.mu.Lock()
	defer d.mu.Unlock()
	state := d.state
	for _, waiting := range d.waiting {
		state.Waiting = append(state.Waiting, string(waiting.text))
	}
	slices.Sort(state.Waiting)
	if reset {
		d.state = State{}
	}
	return state
}

// push sends a view to the UDP subscribers in audience.
func (d *Datagrams) push(view *registry.View, audience []registry.Subscriber) {
	for _, subscriber := range audience {
		if registry.IsConnection(subscriber.ID) {
			continue
		}
		if ip, err := netip.ParseAddr(subscriber.IP); err == nil {
			d.pushTo(view, subscriber, ip)
			continue
		}
		select {
		case d.names <- struct{}{}:
			go func() {
				defer func() { <-d.names }()
				d.pushToName(view, subscriber)
			}()
		default:
			err := fmt.Errorf("cannot resolve %q: %d other lookups are in progress", subscriber.IP, lookUpsAtOnce)
			d.failed(view, subscriber, err)
		}
	}
}

// pushToName resolves a subscriber's host name and pushes to it.
func (d *Datagrams) pushToName(view *registry.View, subscriber registry.Subscriber) {
	ctx, cancel := context.WithTimeout(context.Background(), lookUpTimeout)
	defer cancel()
	ips, err := d.lookUp(ctx, "ip", subscriber.IP)
	if err == nil && len(ips) == 0 {
		err = errors.New("the host name has no address")
	}
	if err != nil {
		d.failed(view, subscriber, fmt.Errorf("resolve the subscriber's address: %w", err))
		return
	}
	d.pushTo(view, subscriber, ips[0])
}

// pushTo sends a view to a subscriber at an IP address.
func (d *Datagrams) pushTo(view *registry.View, subscriber registry.Subscriber, ip netip.Addr) {
	to := net.UDPAddrFromAddrPort(netip.AddrPortFrom(ip, uint16(subscriber.Port)))
	if err := d.start(view, subscriber, to); err != nil {
		d.failed(view, subscriber, err)
	}
}

func (d *Datagrams) failed(view *registry.View, subscriber registry.Subscriber, err error) {
	d.log.Info("a push over UDP failed",
		"to", registry.Tag(subscriber.IP, subscriber.Port), "service", view.Service.String(), "error", err.Error())
}

// start sends a push for the first time. It supersedes the subscription's unacknowledged push.
func (d *Datagrams) start(view *registry.View, subscriber registry.Subscriber, to net.Addr) (err error) {
	data := d.format(view, subscriber)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.number = max(d.number+1, time.Now().UnixMilli())
	push := &datagram{to: to, number: d.number}
	push.text = jackson.AppendText([]byte(`{"type":"dom","data":`), string(data))
	push.text = append(strconv.AppendInt(append(push.text, `,"lastRefTime":`...), push.number, 10), '}')
	if push.content, err = packed(push.text); err != nil {
		return err
	}
	key := subscription{subscriber.ID, view.Service.String()}
	if d.end(key) {
		d.state.Failed++
	}
	d.waiting[key], d.numbered[push.number] = push, key
	d.state.Total++
	push.timer = time.AfterFunc(udpAckTime, func() { d.resend(key, push) })
	return d.send(push)
}

func (d *Datagrams) send(push *datagram) error {
	push.sends++
	_, err := d.socket.WriteTo(push.content, push.to)
	return err
}

// resend resends an unacknowledged push, or gives up after udpSends.
func (d *Datagrams) resend(key subscription, push *datagram) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.waiting[key] != push {
		return // acknowledged, or replaced
	}
	if push.sends == udpSends || d.send(push) != nil {
		d.end(key)
		d.state.Failed++
		return
	}
	assert.Reachable("a push over UDP is sent again", nil)
	push.timer.Reset(udpAckTime)
}

// end forgets a subscription's push that is in progress, and reports whether there was one.
func (d *Datagrams) end(key subscription) bool {
	push := d.waiting[key]
	if push == nil {
		return false
	}
	push.timer.Stop()
	delete(d.waiting, key)
	delete(d.numbered, push.number)
	return true
}

// acknowledged ends the push whose number and address match an acknowledgement.
func (d *Datagrams) acknowledged(content []byte, from net.Addr) {
	var ack struct {
		LastRefTime json.Number `json:"lastRefTime"`
	}
	if json.Unmarshal(content, &ack) != nil {
		return
	}
	number, err := ack.LastRefTime.Int64()
	if err != nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if key, known := d.numbered[number]; known && d.waiting[key].to.String() == from.String() {
		d.end(key)
	}
}

// compressors are pooled, because each takes a megabyte. Only the fastest level can be reset without clearing that.
var compressors = sync.Pool{New: func() any {
	w, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is valid
	return w
}}

// packed returns text, compressed if it is long.
func packed(text []byte) ([]byte, error) {
	if len(text) < compressFrom {
		return text, nil
	}
	w := compressors.Get().(*gzip.Writer)
	defer compressors.Put(w)
	const fits = 60_000 // into a datagram
	if quick, err := compress(w, text); err != nil || len(quick) <= fits {
		return quick, err
	}
	return compress(gzip.NewWriter(nil), text)
}

func compress(w *gzip.Writer, text []byte) ([]byte, error) {
	var b bytes.Buffer
	w.Reset(&b)
	_, err := w.Write(text)
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		return nil, fmt.Errorf("compress a push: %w", err)
	}
	return b.Bytes(), nil
}
