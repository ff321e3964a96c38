package replay

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"muster/nodes/golden"
	"muster/nodes/rpc"
	"muster/nodes/sdkclient"
)

const (
	// callTime is how long a unary call may take.
	callTime = 15 * time.Second
	// ackTime bounds the wait for a setup's acknowledgement.
	ackTime    = 3 * time.Second
	setupAck   = "SetupAckRequest"
	detection  = "ClientDetectionRequest"
	maxMessage = 32 << 20
)

// connection is a gRPC client with one transport and at most one stream.
type connection struct {
	silent []string
	// here is the client's own address.
	here string
	// token returns the access token to send.
	token     func() (string, error)
	transport *grpc.ClientConn
	socket    net.Conn
	// stream returns the stream, which it opens on first use.
	stream func() (*sdkclient.Stream, error)

	mu sync.Mutex
	// inbox holds what the server sent and no step has taken.
	inbox []*rpc.Payload
	// over is the stream's final status, or nil while it is open.
	over *status.Status
	// changed is closed and replaced when either changes.
	changed chan struct{}
}

// dialOnce returns a connection that never reconnects.
func dialOnce(address, here string) (*connection, error) {
	c := &connection{here: here, changed: make(chan struct{})}
	at, err := rpc.Offset(address, rpc.SDKOffset)
	if err != nil {
		return nil, err
	}
	c.socket, err = net.Dial("tcp", at)
	if err != nil {
		return nil, err
	}
	c.stream = sync.OnceValues(c.openStream)
	dialled := func(context.Context, string, string) (net.Conn, error) { return c.socket, nil }
	c.transport, err = sdkclient.DialOnce(at, dialled,
		grpc.WithDefaultCallOptions(grpc.MaxCallSendMsgSize(maxMessage), grpc.MaxCallRecvMsgSize(maxMessage)))
	return c, err
}

// open runs a step that connects.
func (p *attempt) open(s step, raw []byte) []golden.Difference {
	c, err := dialOnce(p.player.node(s.Node), p.player.here)
	if err != nil {
		return failed(err)
	}
	c.silent, c.token = s.Open.Silent, p.player.token
	p.connections[s.Connection] = c
	_, port, err := net.SplitHostPort(c.socket.LocalAddr().String())
	if err != nil {
		return failed(err)
	}
	p.names["port:"+s.Connection] = port
	got, err := c.invoke(message{Type: rpc.TypeName(rpc.ServerCheckRequest{}), JSON: json.RawMessage("{}")})
	if err != nil {
		return failed(err)
	}
	var check rpc.ServerCheckResponse
	if err := json.Unmarshal(got.GetBody().GetValue(), &check); err != nil {
		return failed(err)
	}
	p.names["conn:"+s.Connection] = check.ConnectionID
	expected, err := p.names.read(raw) // now that the connection has a name
	if err != nil {
		return failed(err)
	}
	found := expected.compareAnswer(got)
	setup := s.Open.Setup
	if setup == nil {
		setup = json.RawMessage(usualSetup)
	}
	if string(setup) == "null" {
		return found
	}
	if err := c.send(message{Type: rpc.TypeName(rpc.ConnectionSetupRequest{}), JSON: setup}); err != nil {
		return append(found, failed(err)...)
	}
	if s.Open.Await {
		c.registered()
		return found
	}
	var stated struct {
		Abilities json.RawMessage `json:"abilityTable"`
	}
	negotiates := json.Unmarshal(setup, &stated) == nil && stated.Abilities != nil
	stream, _ := c.stream() // send has opened it
	// Only a later step knows whether the setup should have been acknowledged.
	_ = stream.AwaitSetup(context.Background(), negotiates, ackTime, nil)
	return found
}

// payload encodes a message from the client address here, padded to PayloadBytes.
func payload(m message, here string) *rpc.Payload {
	body := []byte(m.JSON)
	if m.Body != nil {
		body = []byte(*m.Body)
	}
	payload := &rpc.Payload{Body: &anypb.Any{Value: body}}
	if !m.NoMetadata {
		payload.Metadata = &rpc.Metadata{Type: m.Type, ClientIp: cmp.Or(m.ClientIP, here), Headers: m.Headers}
	}
	for m.PayloadBytes > 0 && proto.Size(payload) != m.PayloadBytes {
		missing := m.PayloadBytes - proto.Size(payload)
		if missing < 0 { // the length prefix grew
			payload.Body.Value = payload.Body.Value[:len(payload.Body.Value)+missing]
			continue
		}
		payload.Body.Value = append(payload.Body.Value, bytes.Repeat([]byte(" "), missing)...)
	}
	return payload
}

// invoke makes a unary call.
func (c *connection) invoke(m message) (*rpc.Payload, error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	method := cmp.Or(m.Method, sdkclient.RequestMethod)
	token, err := c.token()
	if err != nil {
		return nil, err
	}
	if token != "" && len(m.Headers) == 0 {
		m.Headers = map[string]string{"accessToken": token}
	}
	got := new(rpc.Payload)
	return got, c.transport.Invoke(ctx, method, payload(m, c.here), got)
}

// call makes a step's unary call once.
func (c *connection) call(s step) []golden.Difference {
	got, err := c.invoke(*s.Call)
	if s.Response.Code != "" {
		if code := codeName(status.Code(err)); code != s.Response.Code {
			return []golden.Difference{{
				Text:  fmt.Sprintf("code %s recorded, got %s", s.Response.Code, code),
				Minor: code != codeName(codes.OK) && s.Response.Code != codeName(codes.OK), // either way it has failed
			}}
		}
		return nil
	}
	if err != nil {
		return failed(err)
	}
	return s.compareAnswer(got)
}

func (s step) compareAnswer(got *rpc.Payload) []golden.Difference {
	var found []golden.Difference
	if kind := got.GetMetadata().GetType(); kind != s.Response.Type {
		found = differ("a %s recorded, got a %s", s.Response.Type, kind)
	}
	return append(found, s.json(s.Response.JSON, got.GetBody().GetValue(), sdkFields)...)
}

// codeName returns a code as recordings write it: RESOURCE_EXHAUSTED.
func codeName(code codes.Code) string {
	text := code.String()
	if code == codes.OK {
		return text
	}
	var name strings.Builder
	for i, letter := range text {
		if i > 0 && letter >= 'A' && letter <= 'Z' {
			name.WriteByte('_')
		}
		name.WriteRune(letter)
	}
	return strings.ToUpper(name.String())
}

// send sends a message on the stream.
func (c *connection) send(m message) error {
	stream, err := c.stream()
	if err != nil {
		return err
	}
	return stream.Send(payload(m, c.here))
}

// openStream opens the stream. From then on, the server's messages are collected and acknowledged.
func (c *connection) openStream() (*sdkclient.Stream, error) {
	stream, err := sdkclient.OpenStream(c.transport)
	if err != nil {
		return nil, err
	}
	go func() {
		err := stream.Listen(func(got *rpc.Payload) {
			c.update(func() { c.inbox = append(c.inbox, got) })
			c.reply(got)
		})
		over := status.Convert(err)
		if errors.Is(err, io.EOF) {
			over = status.New(codes.OK, "")
		}
		c.update(func() { c.over = over })
	}()
	return stream, nil
}

// update makes a change with the lock held, and wakes the callers of await.
func (c *connection) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	close(c.changed)
	c.changed = make(chan struct{})
}

func (c *connection) reply(to *rpc.Payload) {
	kind := to.GetMetadata().GetType()
	if kind == setupAck || slices.Contains(c.silent, "*") || slices.Contains(c.silent, kind) {
		return
	}
	var asked rpc.Ask
	if json.Unmarshal(to.GetBody().GetValue(), &asked) != nil {
		return
	}
	body, err := json.Marshal(rpc.Result{ResultCode: rpc.ResultSuccess, Success: true, RequestID: asked.RequestID})
	if err == nil {
		err = c.send(message{Type: strings.TrimSuffix(kind, "Request") + "Response", JSON: body})
	}
	_ = err // the stream has ended, which the case will see
}

// await waits for a condition, which it evaluates with the lock held. It returns false on timeout.
func (c *connection) await(limit time.Duration, so func() bool) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for {
		c.mu.Lock()
		is, changed := so(), c.changed
		c.mu.Unlock()
		if is {
			return true
		}
		select {
		case <-changed:
		case <-timer.C:
			return false
		}
	}
}

func ofType(kind string) func(*rpc.Payload) bool {
	return func(m *rpc.Payload) bool { return m.GetMetadata().GetType() == kind }
}

// isPush reports whether a message is a push, as opposed to a setup acknowledgement or a liveness probe.
func isPush(m *rpc.Payload) bool { return !ofType(setupAck)(m) && !ofType(detection)(m) }

// take waits for a matching message and removes it from the inbox. It returns nil on timeout.
func (c *connection) take(limit time.Duration, matches func(*rpc.Payload) bool) (got *rpc.Payload) {
	c.await(limit, func() bool {
		if at := slices.IndexFunc(c.inbox, matches); at >= 0 {
			got = c.inbox[at]
			c.inbox = slices.Delete(c.inbox, at, at+1)
		}
		return got != nil
	})
	return got
}

// push takes the next message of a type.
func (p *attempt) push(c *connection, s step) []golden.Difference {
	got := c.take(milliseconds(s.Until), ofType(s.Push.Type))
	if got == nil {
		return differ("no push arrived")
	}
	var asked rpc.Ask
	if err := json.Unmarshal(got.GetBody().GetValue(), &asked); err != nil {
		return failed(err)
	}
	p.names["push:"+s.Connection] = asked.RequestID
	return s.json(s.Push.JSON, got.GetBody().GetValue(), sdkFields)
}

// quiet checks that no push is queued or arrives within limit.
func (c *connection) quiet(limit time.Duration) []golden.Difference {
	var loud []golden.Difference
	c.await(limit, func() bool {
		for _, m := range c.inbox {
			if kind := m.GetMetadata().GetType(); isPush(m) {
				loud = append(loud, minor("received an unexpected %s: %.300s", kind, m.GetBody().GetValue())...)
			}
		}
		return len(loud) > 0
	})
	return loud
}

// ended waits for the end of the stream.
func (c *connection) ended(want ending, limit time.Duration) []golden.Difference {
	if !c.await(limit, func() bool { return c.over != nil }) {
		return differ("the stream did not end")
	}
	if code := codeName(c.over.Code()); code != want.Code {
		return minor("final status %s recorded, got %s", want.Code, code)
	}
	return nil
}

func (c *connection) close() {
	_ = c.transport.Close() // it may be closed already
}

func (c *connection) halfClose() error {
	stream, err := c.stream()
	if err != nil {
		return err
	}
	return stream.CloseSend()
}

// abort resets the transport.
func (c *connection) abort() error {
	tcp, ok := c.socket.(*net.TCPConn)
	if !ok {
		return fmt.Errorf("cannot reset a %T: only TCP connections can be reset", c.socket)
	}
	if err := tcp.SetLinger(0); err != nil {
		return err
	}
	return tcp.Close()
}
