// Package sdkclient is the client's side of the gRPC protocol that [rpc.SDK] serves: its connection, its stream and its
// setup. It is outside nodes, because a tool uses it as well.
package sdkclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"muster/nodes/rpc"
)

// RequestMethod is the unary method that carries every request.
const RequestMethod = "/Request/request"

// setupPause is how long Nacos's SDK waits after a setup that the server will not acknowledge.
const setupPause = 100 * time.Millisecond

// DialOnce returns a client's connection to an [rpc.SDK] server. It calls dial on first use, and never again.
func DialOnce(
	address string, dial func(ctx context.Context, network, address string) (net.Conn, error), more ...grpc.DialOption,
) (*grpc.ClientConn, error) {
	var dialled atomic.Bool
	return grpc.NewClient("passthrough:///"+address, append([]grpc.DialOption{
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDisableServiceConfig(), grpc.WithIdleTimeout(0), grpc.WithNoProxy(),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(rpc.MaxMessage), grpc.MaxCallSendMsgSize(rpc.MaxMessage)),
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			if dialled.Swap(true) {
				return nil, errors.New("refusing to redial: the new connection would not be set up")
			}
			return dial(ctx, "tcp", address)
		}),
	}, more...)...)
}

// Stream is a client's end of the stream of an [rpc.SDK] server. To set up its connection, the client runs Listen in
// a goroutine, sends a ConnectionSetupRequest and calls AwaitSetup. It is safe for concurrent use.
type Stream struct {
	stream       grpc.ClientStream
	sending      sync.Mutex
	acknowledged chan struct{}
}

// OpenStream opens a stream. It lasts until the server ends it or the connection is closed.
func OpenStream(connection *grpc.ClientConn) (*Stream, error) {
	both := &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}
	stream, err := connection.NewStream(context.Background(), both, "/BiRequestStream/requestBiStream")
	if err != nil {
		return nil, err
	}
	return &Stream{stream: stream, acknowledged: make(chan struct{}, 1)}, nil
}

// Listen passes each message of the server to receive. It returns why the stream ended: io.EOF or a gRPC status.
func (s *Stream) Listen(receive func(*rpc.Payload)) error {
	for {
		in := new(rpc.Payload)
		if err := s.stream.RecvMsg(in); err != nil {
			return err
		}
		receive(in)
		if in.GetMetadata().GetType() == rpc.TypeName(rpc.SetupAckRequest{}) && len(s.acknowledged) == 0 {
			s.acknowledged <- struct{}{}
		}
	}
}

// AwaitSetup waits for the server's SetupAckRequest, and fails after limit. Only peers that both negotiate abilities
// exchange one; otherwise it pauses briefly. It also fails once ctx is done or ended, which may be nil, is closed.
func (s *Stream) AwaitSetup(
	ctx context.Context, negotiates bool, limit time.Duration, ended <-chan struct{},
) error {
	acknowledged := s.acknowledged
	if !negotiates {
		limit, acknowledged = setupPause, nil
	}
	select {
	case <-acknowledged:
	case <-time.After(limit):
		if negotiates {
			return fmt.Errorf("no acknowledgement within %v", limit)
		}
	case <-ended:
		return errors.New("the node ended the stream")
	case <-ctx.Done():
		return ctx.Err()
	}
	return nil
}

// Send sends a message.
func (s *Stream) Send(message *rpc.Payload) error {
	s.sending.Lock()
	defer s.sending.Unlock()
	return s.stream.SendMsg(message)
}

// CloseSend ends the client's direction of the stream.
func (s *Stream) CloseSend() error {
	s.sending.Lock()
	defer s.sending.Unlock()
	return s.stream.CloseSend()
}
