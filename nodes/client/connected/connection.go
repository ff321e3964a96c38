package connected

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"muster/nodes/jsonscan"
	"muster/nodes/rpc"
	"muster/nodes/sdkclient"
)

// Reasons for which a connection ends.
var (
	errReplaced = errors.New("the connection was replaced by a new one")
	errClosed   = errors.New("the client was closed")
)

// connection is a connection to one node.
type connection struct {
	client    *Client
	server    int
	id        string
	transport *grpc.ClientConn
	// stream is the newest one.
	stream atomic.Pointer[sdkclient.Stream]
	// local is the local IP address, which is sent with each message.
	local atomic.Value
	// active is when the node last sent something, in Unix nanoseconds.
	active atomic.Int64
	// doubt requests a health check after an unanswered request.
	doubt chan struct{}
	// redirect receives the node's request to reconnect elsewhere.
	redirect chan rpc.ConnectResetRequest
	// negotiates is set if the node acknowledges a setup.
	negotiates bool
	ending     sync.Once
	ended      chan struct{}
	// reason may be read once ended is closed.
	reason error
}

// connect dials a server, sends a server check, opens the stream, sends the setup request and waits for its
// acknowledgement (GrpcClient.connectToServer).
func (c *Client) connect(ctx context.Context, server int, address string) (*connection, error) {
	n := &connection{
		client: c, server: server, doubt: make(chan struct{}, 1), redirect: make(chan rpc.ConnectResetRequest, 1),
		ended: make(chan struct{}),
	}
	if err := n.dial(address); err != nil {
		return nil, fmt.Errorf("connect to %s: %w", address, err)
	}
	if err := n.setUp(ctx); err != nil {
		n.end(err)
		return nil, fmt.Errorf("set up the connection to %s: %w", address, err)
	}
	return n, nil
}

func (n *connection) dial(address string) (err error) {
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := n.client.options.Dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		if host, _, err := net.SplitHostPort(conn.LocalAddr().String()); err == nil {
			n.local.Store(host)
		}
		return conn, nil
	}
	n.transport, err = sdkclient.DialOnce(address, dial,
		grpc.WithStaticStreamWindowSize(rpc.Window), grpc.WithStaticConnWindowSize(rpc.Window))
	return err
}

func (n *connection) setUp(ctx context.Context) error {
	check, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	var checked rpc.ServerCheckResponse
	if err := n.call(check, rpc.ServerCheckRequest{}, &checked); err != nil {
		return err
	}
	n.id, n.negotiates = checked.ConnectionID, checked.SupportAbilityNegotiation
	return n.openStream(ctx)
}

// openStream opens a stream, sends the setup request and waits for its acknowledgement.
func (n *connection) openStream(ctx context.Context) error {
	stream, err := sdkclient.OpenStream(n.transport)
	if err != nil {
		return err
	}
	n.stream.Store(stream)
	go n.listen(stream)
	labels := map[string]string{"source": "sdk", "module": "naming"}
	if n.client.options.App != "" {
		labels["AppName"] = n.client.options.App
	}
	setup := rpc.ConnectionSetupRequest{ClientVersion: new(version), Labels: labels, AbilityTable: map[string]bool{}}
	if err := n.send(setup); err != nil {
		return err
	}
	return stream.AwaitSetup(ctx, n.negotiates, ackTime, n.ended)
}

// call sends a request and reads its response. It fails as rpc.Pool.Call does.
func (n *connection) call(ctx context.Context, request any, response rpc.Response) error {
	return n.callWith(ctx, "", request, response)
}

// callWith is like call, with an optional access token.
func (n *connection) callWith(ctx context.Context, token string, request any, response rpc.Response) error {
	payload, err := n.encode(request)
	if err != nil {
		return fmt.Errorf("%w: %w", rpc.ErrNotSent, err)
	}
	raw, isRaw := request.(rawRequest)
	if raw.name == "ConnectionSetupRequest" {
		return n.replaceStream(ctx)
	}
	if isRaw {
		payload.Metadata.Type, payload.Body.Value = raw.name, []byte(raw.body)
	} else if rewrite := n.client.options.Rewrite; rewrite != nil {
		payload.Body.Value = rewrite(payload.Body.Value)
	}
	if token != "" {
		payload.Metadata.Headers = map[string]string{"accessToken": token}
	}
	var reached peer.Peer
	answer := new(rpc.Payload)
	if err := n.transport.Invoke(ctx, sdkclient.RequestMethod, payload, answer, grpc.Peer(&reached)); err != nil {
		if ctx.Err() != nil {
			err = fmt.Errorf("no answer before the request ended: %w", ctx.Err())
		}
		if reached.Addr == nil { // no connection was chosen to carry it
			err = fmt.Errorf("%w: %w", rpc.ErrNotSent, err)
		}
		return fmt.Errorf("%s: %w", nameOf(request), err)
	}
	n.active.Store(time.Now().UnixNano())
	if isRaw && answer.Metadata != nil { // every type of response has a result
		answer.Metadata.Type, *raw.answer = rpc.TypeName(response), string(answer.GetBody().GetValue())
	}
	if err := rpc.ReadResponse(answer, response); err != nil {
		return fmt.Errorf("%s: %w", nameOf(request), err)
	}
	return nil
}

// send sends a message on the stream.
func (n *connection) send(message any) error {
	payload, err := n.encode(message)
	if err != nil {
		return err
	}
	return n.stream.Load().Send(payload)
}

func (n *connection) encode(message any) (*rpc.Payload, error) {
	payload, err := rpc.Encode(message)
	if err == nil {
		payload.Metadata.ClientIp, _ = n.local.Load().(string)
	}
	return payload, err
}

// listen handles the node's requests until the stream ends.
func (n *connection) listen(stream *sdkclient.Stream) {
	err := stream.Listen(n.handle)
	n.client.gate.pass()
	if stream == n.stream.Load() {
		n.end(fmt.Errorf("the stream ended: %w", err))
	}
}

// handle handles a request from the node. Malformed and unknown requests get no response.
func (n *connection) handle(in *rpc.Payload) {
	n.client.gate.pass()
	n.active.Store(time.Now().UnixNano())
	body := in.GetBody().GetValue()
	var ask struct {
		RequestID   string          `json:"requestId"`
		ServiceInfo json.RawMessage `json:"serviceInfo"`
	}
	if err := jsonscan.UnmarshalLarge(body, &ask, "serviceInfo", &ask.ServiceInfo); err != nil {
		return
	}
	done := rpc.OK()
	done.RequestID = ask.RequestID
	var err error
	switch in.GetMetadata().GetType() {
	case rpc.TypeName(rpc.SetupAckRequest{}): // it needs no response
	case rpc.TypeName(rpc.ClientDetectionRequest{}):
		err = n.send(ClientDetectionResponse{done})
	case rpc.TypeName(rpc.ConnectResetRequest{}):
		var reset rpc.ConnectResetRequest
		if json.Unmarshal(body, &reset) == nil {
			select {
			case n.redirect <- reset:
			default: // a redirect is already pending
			}
		}
		err = n.send(ConnectResetResponse{done})
	case "NotifySubscriberRequest":
		if failed := n.client.pushed(n, ask.ServiceInfo); failed != nil {
			done.Success, done.ResultCode, done.Message = false, rpc.ResultFail, failed.Error()
		}
		err = n.send(NotifySubscriberResponse{done})
	}
	if err != nil {
		n.end(fmt.Errorf("answer the node: %w", err))
	}
}

// doubted requests a health check.
func (n *connection) doubted() {
	select {
	case n.doubt <- struct{}{}:
	default:
	}
}

// over reports whether the connection has ended.
func (n *connection) over() bool {
	select {
	case <-n.ended:
		return true
	default:
		return false
	}
}

// end closes the connection and records the reason.
func (n *connection) end(reason error) {
	ends := false
	n.ending.Do(func() {
		n.reason = reason
		close(n.ended)
		ends = true
	})
	// Close outside the Once: it can block for seconds on a dead peer, and other callers must not wait.
	if ends {
		_ = n.transport.Close()
	}
}
