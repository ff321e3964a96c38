package replay

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"time"

	"muster/nodes/golden"
)

// datagramLimit is larger than any datagram, in bytes.
const datagramLimit = 64 << 10

// datagrams is a step on a UDP socket that acts as a 1.x client.
type datagrams struct {
	Open bool `json:"open"`
	// Push is the next datagram. It must arrive between NotBefore and Until ms after the previous step.
	Push      *datagram `json:"push"`
	Until     int       `json:"until_ms"`
	NotBefore int       `json:"not_before_ms"`
	// ThenAck acknowledges it. Repeats requires it to equal the previous datagram.
	ThenAck bool `json:"then_ack"`
	Repeats bool `json:"repeats"`
	// Ack is sent to wherever the last datagram came from.
	Ack   json.RawMessage `json:"ack"`
	Quiet int             `json:"quiet_ms"`
	Close bool            `json:"close"`
}

// datagram is a push. Its field data is a string of JSON on the wire, and parsed here.
type datagram struct {
	Compressed bool            `json:"compressed"`
	JSON       json.RawMessage `json:"json"`
}

// lastRefTime is the placeholder for the number that acknowledges the last datagram.
const lastRefTime = "lastRefTime"

// udpSocket is a case's socket, with what it received last.
type udpSocket struct {
	*net.UDPConn
	last []byte
	from *net.UDPAddr
}

// datagramStep is like step, for a UDP socket.
func (p *attempt) datagramStep(s step) (what string, differences []golden.Difference) {
	d, name := s.Datagrams, s.UDP
	if d.Open {
		return name + " open", failed(p.openUDP(name))
	}
	socket := p.sockets[name]
	if socket == nil {
		return name, differ("no earlier step opened this socket")
	}
	switch {
	case d.Push != nil:
		return name + " push", p.takeDatagram(socket, s)
	case d.Ack != nil:
		return name + " ack", failed(socket.acknowledge(d.Ack))
	case d.Quiet > 0:
		return name + " quiet", socket.quiet(milliseconds(d.Quiet))
	case d.Close:
		return name + " close", failed(socket.Close())
	}
	return name, failed(errors.New("unknown kind of step"))
}

// openUDP opens a socket at the client's address.
func (p *attempt) openUDP(name string) error {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(p.player.here)})
	if err != nil {
		return err
	}
	p.sockets[name] = &udpSocket{UDPConn: socket}
	_, port, err := net.SplitHostPort(socket.LocalAddr().String())
	p.names["port:"+name] = port
	return err
}

// takeDatagram waits for the next push and compares it.
func (p *attempt) takeDatagram(socket *udpSocket, s step) []golden.Difference {
	d, before := s.Datagrams, socket.last
	if err := socket.receive(p.stepped.Add(milliseconds(d.Until))); err != nil {
		return failed(err)
	}
	var found []golden.Difference
	if waited := time.Since(p.stepped); waited < milliseconds(d.NotBefore) {
		found = append(found, minor("arrived after %v, but the recording requires at least %v",
			waited, milliseconds(d.NotBefore))...)
	}
	if d.Repeats && !bytes.Equal(before, socket.last) {
		found = append(found, minor("a repeat of %.200q recorded, got %.200q", before, socket.last)...)
	}
	text, compressed, err := unpack(socket.last)
	if err != nil {
		return append(found, failed(err)...)
	}
	if compressed != d.Push.Compressed {
		found = append(found, minor("compressed: %t recorded, got %t", d.Push.Compressed, compressed)...)
	}
	shown, number, err := parsePush(text)
	if err != nil {
		return append(found, failed(err)...)
	}
	p.names[lastRefTime] = strconv.FormatInt(number, 10)
	if d.ThenAck {
		err := socket.acknowledge([]byte(`{"type":"push-ack","lastRefTime":` + p.names[lastRefTime] + `,"data":""}`))
		found = append(found, failed(err)...)
	}
	return append(found, s.json(d.Push.JSON, shown, sdkFields)...)
}

// receive waits for a datagram.
func (u *udpSocket) receive(until time.Time) error {
	if err := u.SetReadDeadline(until); err != nil {
		return err
	}
	content := make([]byte, datagramLimit)
	n, from, err := u.ReadFromUDP(content)
	if err != nil {
		return fmt.Errorf("no datagram arrived: %w", err)
	}
	u.last, u.from = content[:n], from
	return nil
}

// acknowledge answers the last datagram.
func (u *udpSocket) acknowledge(text []byte) error {
	if u.from == nil {
		return errors.New("no datagram has arrived, so there is nothing to acknowledge")
	}
	_, err := u.WriteToUDP(text, u.from)
	return err
}

// quiet checks that no datagram arrives within limit.
func (u *udpSocket) quiet(limit time.Duration) []golden.Difference {
	if u.receive(time.Now().Add(limit)) != nil {
		return nil
	}
	text, _, err := unpack(u.last)
	if err != nil {
		return failed(err)
	}
	return minor("received an unexpected datagram: %.300s", text)
}

// unpack decompresses a datagram if it is gzipped.
func unpack(content []byte) (text []byte, compressed bool, err error) {
	if !bytes.HasPrefix(content, []byte{0x1f, 0x8b}) {
		return content, false, nil
	}
	reader, err := gzip.NewReader(bytes.NewReader(content))
	if err == nil {
		text, err = io.ReadAll(reader)
	}
	if err != nil {
		return nil, true, fmt.Errorf("decompressing a datagram of %d bytes: %w", len(content), err)
	}
	return text, true, nil
}

// parsePush returns a push with its field data parsed, and the number that acknowledges it.
func parsePush(text []byte) (shown []byte, number int64, err error) {
	fields := map[string]json.RawMessage{}
	var push struct {
		Data        *string `json:"data"`
		LastRefTime int64   `json:"lastRefTime"`
	}
	if err := errors.Join(json.Unmarshal(text, &fields), json.Unmarshal(text, &push)); err != nil {
		return nil, 0, fmt.Errorf("push %.200q: %w", text, err)
	}
	if push.Data != nil {
		fields["data"] = json.RawMessage(*push.Data)
	}
	shown, err = json.Marshal(fields)
	if err != nil {
		return nil, 0, fmt.Errorf("push %.200q: data: %w", text, err)
	}
	return shown, push.LastRefTime, nil
}
