package apidiff

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/encoding/protowire"

	"muster/model/api"
	"muster/model/difference"
)

const (
	// sdkOffset is what Nacos adds to its HTTP port for gRPC.
	sdkOffset = 1000
	// setupTime is how long a node gets to accept a connection's setup, which it need not acknowledge.
	setupTime = 100 * time.Millisecond
	// window is the flow-control window, in bytes. It is so large that it never needs an update.
	window = 1 << 30
	// prefixSize is the size of the flag and the length that precede a gRPC message.
	prefixSize = 5
)

// connection is a gRPC connection, as an SDK has one. The gRPC library cannot run here, because its goroutines and
// timers would not follow the world's clock.
type connection struct {
	*stream
	inbox
	framer  *http2.Framer
	encoder *hpack.Encoder
	// headers is the encoder's output.
	headers bytes.Buffer
	// calls holds the streams by id. duplex is the id of the one on which the node sends requests, and next is unused.
	calls        map[uint32]*call
	duplex, next uint32
	// ended is set when the node has closed the connection.
	ended bool
}

// call is the state of a stream.
type call struct {
	// received holds the bytes of incomplete messages.
	received []byte
	response *api.Message
	// status is the gRPC status, and done is set when the stream has ended.
	status string
	done   bool
}

// open connects to a node, and returns the answer to its ServerCheckRequest.
func (c *client) open(name string, node int, setup json.RawMessage) (answer, error) {
	if earlier := c.connections[name]; earlier != nil {
		earlier.close()
		delete(c.connections, name)
	}
	stream, err := c.dial(c.machine, netip.AddrPortFrom(c.nodes[node].Addr(), c.nodes[node].Port()+sdkOffset))
	if err != nil {
		return answer{}, err
	}
	open := &connection{stream: stream, framer: http2.NewFramer(stream, stream), calls: map[uint32]*call{}, next: 1}
	open.encoder, open.framer.ReadMetaHeaders = hpack.NewEncoder(&open.headers), hpack.NewDecoder(4096, nil)
	c.connections[name] = open
	_, err = io.WriteString(stream, http2.ClientPreface)
	setting := http2.Setting{ID: http2.SettingInitialWindowSize, Val: window}
	if errors.Join(err, open.framer.WriteSettings(setting), open.framer.WriteWindowUpdate(0, window)) != nil {
		return answer{}, io.EOF
	}
	c.start(open.receive)
	checked, err := open.call(api.Message{Type: "ServerCheckRequest", JSON: []byte("{}")})
	if err != nil {
		return answer{}, err
	}
	if id, _ := decodeObject([]byte(checked.body))["connectionId"].(string); id != "" {
		c.ids[name] = id
		c.alias(id, connectionAlias(name))
	}
	c.alias(strconv.Itoa(int(stream.socket.Local().Port())), portAlias(name))
	if open.duplex, err = open.begin("/BiRequestStream/requestBiStream"); err == nil {
		err = open.send(open.duplex, api.Message{Type: "ConnectionSetupRequest", JSON: setup}, false)
	}
	if err == nil && errors.Is(c.await(c.world.Now()+setupTime, nil), errStopped) {
		err = errStopped
	}
	return checked, err
}

// begin opens a stream.
func (c *connection) begin(method string) (id uint32, err error) {
	id, c.next = c.next, c.next+2
	c.calls[id] = &call{}
	c.headers.Reset()
	for _, field := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", method}, {":authority", c.socket.Remote().String()},
		{"content-type", "application/grpc"}, {"te", "trailers"},
	} {
		_ = c.encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]}) // it writes to a buffer
	}
	return id, c.framer.WriteHeaders(
		http2.HeadersFrameParam{StreamID: id, BlockFragment: c.headers.Bytes(), EndHeaders: true})
}

// send sends a message on a stream. The grammar's messages fit into one frame.
func (c *connection) send(id uint32, m api.Message, last bool) error {
	payload := payloadOf(m, c.socket.Local().Addr())
	prefix := binary.BigEndian.AppendUint32([]byte{0}, uint32(len(payload)))
	return c.framer.WriteData(id, last, append(prefix, payload...))
}

// call makes a unary call.
func (c *connection) call(m api.Message) (answer, error) {
	if c.ended {
		return answer{}, io.EOF
	}
	id, err := c.begin("/Request/request")
	if err == nil {
		err = c.send(id, m, true)
	}
	made := c.calls[id]
	if err == nil {
		err = c.await(c.world.Now()+patience, func() bool { return made.done || c.ended })
	}
	switch {
	case err != nil:
		return answer{}, err
	case !made.done:
		return answer{}, io.EOF
	case made.response == nil:
		return answer{failure: "gRPC status " + made.status}, nil
	}
	return answer{
		headers: map[string]string{"type": made.response.Type, "grpc-status": made.status},
		body:    string(made.response.JSON),
	}, nil
}

// receive reads frames until the connection ends. A failed write also fails the next read, so its error is ignored.
func (c *connection) receive() {
	defer func() { c.ended = true }()
	for {
		frame, err := c.framer.ReadFrame()
		if err != nil {
			return
		}
		to := c.calls[frame.Header().StreamID]
		if to == nil {
			to = &call{}
		}
		switch frame := frame.(type) {
		case *http2.SettingsFrame:
			if !frame.IsAck() {
				_ = c.framer.WriteSettingsAck()
			}
		case *http2.PingFrame:
			if !frame.IsAck() {
				_ = c.framer.WritePing(true, frame.Data)
			}
		case *http2.MetaHeadersFrame:
			for _, field := range frame.Fields {
				if field.Name == "grpc-status" {
					to.status = field.Value
				}
			}
			to.done = to.done || frame.StreamEnded()
		case *http2.RSTStreamFrame:
			to.done = true
		case *http2.DataFrame:
			to.received = append(to.received, frame.Data()...)
			if len(to.received) > maxBody {
				return
			}
			for m := to.nextMessage(); m != nil; m = to.nextMessage() {
				to.response = m
				if frame.StreamID == c.duplex {
					c.pushed(*m)
				}
			}
			to.done = to.done || frame.StreamEnded()
		}
	}
}

// nextMessage removes and returns the first complete message, or returns nil.
func (c *call) nextMessage() *api.Message {
	if len(c.received) < prefixSize {
		return nil
	}
	end := prefixSize + uint64(binary.BigEndian.Uint32(c.received[1:]))
	if uint64(len(c.received)) < end {
		return nil
	}
	payload := c.received[prefixSize:end]
	c.received = c.received[end:]
	metadata, body := field(payload, metadataField), field(payload, bodyField)
	return &api.Message{Type: string(field(metadata, typeField)), JSON: field(body, valueField)}
}

// pushed acknowledges a request of the node, and keeps it unless it only maintains the connection.
func (c *connection) pushed(m api.Message) {
	if m.Type == "SetupAckRequest" {
		return
	}
	push := decodeObject(m.JSON)
	ack := difference.Encode(map[string]any{"resultCode": 200, "success": true, "requestId": push["requestId"]})
	kind := strings.TrimSuffix(m.Type, "Request") + "Response"
	_ = c.send(c.duplex, api.Message{Type: kind, JSON: []byte(ack)}, false)
	if m.Type != "ClientDetectionRequest" {
		delete(push, "requestId") // the node counts its pushes
		push["type"] = m.Type
		c.put(m.Type+difference.Encode(push["namespace"])+subjectOf(push["serviceInfo"]), push)
	}
}

// The numbers of the fields of Nacos's Payload, of its Metadata, and of its body, which is a google.protobuf.Any.
const (
	metadataField, bodyField = 2, 3
	typeField, clientIPField = 3, 8
	valueField               = 2
)

// payloadOf encodes a message as a Payload from a client's address.
func payloadOf(m api.Message, from netip.Addr) []byte {
	with := func(b []byte, number protowire.Number, value []byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(b, number, protowire.BytesType), value)
	}
	metadata := with(with(nil, typeField, []byte(m.Type)), clientIPField, []byte(from.String()))
	return with(with(nil, metadataField, metadata), bodyField, with(nil, valueField, m.JSON))
}

// field returns the bytes of a field of an encoded message, or nil.
func field(encoded []byte, wanted protowire.Number) []byte {
	for len(encoded) > 0 {
		number, kind, size := protowire.ConsumeField(encoded)
		if size < 0 {
			return nil
		}
		if number == wanted && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(encoded[protowire.SizeTag(number):])
			return value
		}
		encoded = encoded[size:]
	}
	return nil
}
