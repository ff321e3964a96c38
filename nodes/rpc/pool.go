package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// Timings of peer connections. They must recover within seconds of a partition's end. TCP's own backoff can last as
// long as the partition did.
const (
	// dialTimeout limits TCP's handshake, and suffices for a round trip of 2 s. HTTP/2's handshake must end by then
	// too, unless the link is slow: it then gets another round trip, and handshakeSlack.
	dialTimeout    = 2*time.Second + handshakeSlack
	handshakeSlack = 200 * time.Millisecond
	backoffBase    = 200 * time.Millisecond
	backoffMax     = time.Second
	// silence is how long a peer may send nothing before an unanswered request closes the connection. It replaces
	// gRPC's keep-alive, which uses the wall clock (http2_client.go) and closes live connections when that is set back.
	silence = 3 * time.Second
	// unusedCheck is the interval at which a connection is dropped if it has carried no request since the last check.
	unusedCheck = 2 * time.Minute
)

// ErrNotSent means that a request certainly did not reach the peer. After other errors it may have.
var ErrNotSent = errors.New("the request was not sent")

// ErrNotListening accompanies ErrNotSent if the connection was refused.
var ErrNotListening = errors.New("nothing is listening at the address")

// ErrNewConnection accompanies the timeout of a request that was sent only after it had waited for a new connection.
// Such a timeout does not show that the connection is broken.
var ErrNewConnection = errors.New("the request had to wait for a connection")

// Pool calls peers, over one connection to each. It is safe for concurrent use.
type Pool struct {
	address func(peer string) (string, error)
	// stubborn is set if connections are never dropped; see NewStubbornPool.
	stubborn bool
	connect  func(ctx context.Context, network, address string) (net.Conn, error)
	// headers go with every request.
	headers map[string]string

	mu    sync.Mutex
	peers map[string]*link
	// closed refuses new connections.
	closed bool
}

// NewPool returns a pool. address maps a peer to the "ip:port" to dial; see ClusterAddress.
func NewPool(address func(peer string) (string, error)) *Pool {
	return &Pool{address: address, connect: new(net.Dialer).DialContext, peers: map[string]*link{}}
}

// NewStubbornPool returns a deliberately broken pool that never drops a connection. A request sent into a partition is
// then delivered by TCP long after it was reported as failed.
func NewStubbornPool(address func(peer string) (string, error)) *Pool {
	p := NewPool(address)
	p.stubborn = true
	return p
}

// SetHeader adds a header to all requests. Call it before the first one.
func (p *Pool) SetHeader(name, value string) {
	if p.headers == nil {
		p.headers = map[string]string{}
	}
	p.headers[name] = value
}

// Call sends a request to a peer and decodes its response. ctx should have a deadline. The error wraps ErrNotSent if
// the peer certainly received nothing, and an *Error if the peer refused. After any other error the outcome is unknown.
func (p *Pool) Call(ctx context.Context, to string, request any, response Response) error {
	payload, err := Encode(request)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	payload.Metadata.Headers = p.headers
	connection, err := p.connection(to)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	connection.ask()
	waits := connection.GetState() != connectivity.Ready
	var reached peer.Peer
	answer := new(Payload)
	err = connection.Invoke(ctx, "/Request/request", payload, answer, grpc.Peer(&reached))
	if err != nil {
		refused := strings.Contains(err.Error(), syscall.ECONNREFUSED.Error()) // gRPC keeps only the error's text
		err = fmt.Errorf("%s to %s: %w", TypeName(request), to, contextError(err))
		if errors.Is(err, context.DeadlineExceeded) && !p.stubborn {
			connection.doubt()
		}
		switch {
		case reached.Addr != nil && waits && errors.Is(err, context.DeadlineExceeded):
			err = fmt.Errorf("%w: %w", ErrNewConnection, err)
		case reached.Addr != nil: // a connection was chosen to carry it
		case refused:
			err = fmt.Errorf("%w: %w: %w", ErrNotSent, ErrNotListening, err)
		default:
			err = fmt.Errorf("%w: %w", ErrNotSent, err)
		}
		return err
	}
	if err := ReadResponse(answer, response); err != nil {
		return fmt.Errorf("%s to %s: %w", TypeName(request), to, err)
	}
	return nil
}

// contextError converts gRPC's deadline and cancellation errors to the errors of package context.
func contextError(err error) error {
	switch status.Code(err) {
	case codes.DeadlineExceeded:
		return context.DeadlineExceeded
	case codes.Canceled:
		return context.Canceled
	}
	return err
}

// ReadResponse decodes a payload into response. It returns an *Error if the payload reports a failure.
func ReadResponse(answer *Payload, response Response) error {
	body := answer.GetBody().GetValue()
	if name := answer.GetMetadata().GetType(); name != TypeName(response) {
		var failure ErrorResponse
		if err := json.Unmarshal(body, &failure); err != nil || failure.ErrorCode == 0 {
			return fmt.Errorf("the answer has type %q instead of %s", name, TypeName(response))
		}
		return &Error{failure.ErrorCode, failure.Message}
	}
	if err := decodeBody(body, response); err != nil {
		return err
	}
	if result := response.result(); !result.Success {
		return &Error{result.ErrorCode, result.Message}
	}
	return nil
}

// Reset drops the connection to an unresponsive peer. Pending requests fail, and the next one reconnects.
func (p *Pool) Reset(to string) {
	if p.stubborn {
		return
	}
	p.mu.Lock()
	connection := p.peers[to]
	delete(p.peers, to)
	p.mu.Unlock()
	if connection != nil {
		connection.Close()
	}
}

// Hurry skips the reconnect backoff for a peer that is known to be alive.
func (p *Pool) Hurry(to string) {
	p.mu.Lock()
	connection := p.peers[to]
	p.mu.Unlock()
	if connection != nil {
		connection.ResetConnectBackoff()
	}
}

// Close closes all connections; later calls fail.
func (p *Pool) Close() error {
	p.mu.Lock()
	p.closed = true
	connections := p.peers
	p.peers = nil
	p.mu.Unlock()
	var failures []error
	for _, connection := range connections { // outside the lock: closing can block for seconds on a dead peer
		failures = append(failures, connection.Close())
	}
	return errors.Join(failures...)
}

func (p *Pool) connection(to string) (*link, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, errors.New("the connection pool is closed")
	}
	if connection := p.peers[to]; connection != nil {
		connection.used = true
		return connection, nil
	}
	address, err := p.address(to)
	if err != nil {
		return nil, err
	}
	l := &link{connect: p.connect, used: true}
	options := []grpc.DialOption{grpc.WithContextDialer(l.dial)}
	connectTimeout := 2*dialTimeout + handshakeSlack // link.dial has the tighter limits
	if p.stubborn {
		options, connectTimeout = nil, dialTimeout
	}
	l.ClientConn, err = grpc.NewClient("passthrough:///"+address, append(options,
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDisableServiceConfig(),
		grpc.WithIdleTimeout(0),
		grpc.WithStaticStreamWindowSize(Window), grpc.WithStaticConnWindowSize(Window),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(MaxMessage), grpc.MaxCallSendMsgSize(MaxMessage)),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{
				BaseDelay: backoffBase, Multiplier: 1.6, Jitter: 0.2, MaxDelay: backoffMax,
			},
			MinConnectTimeout: connectTimeout,
		}))...)
	if err != nil {
		return nil, fmt.Errorf("connect to %s at %s: %w", to, address, err)
	}
	p.peers[to] = l
	if !p.stubborn {
		l.expiry = time.AfterFunc(unusedCheck, func() { p.dropIfUnused(to, l) })
	}
	return l, nil
}

// dropIfUnused closes a connection that no request needs. A request that races with its peer's removal creates one.
func (p *Pool) dropIfUnused(to string, l *link) {
	p.mu.Lock()
	current, used := p.peers[to] == l, l.used
	switch {
	case current && used:
		l.used = false
		l.expiry.Reset(unusedCheck)
	case current:
		delete(p.peers, to)
	}
	p.mu.Unlock()
	if current && !used {
		l.Close()
	}
}
