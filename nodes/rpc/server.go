package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"runtime/debug"
	"sync"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/peer"

	"muster/nodes/internal/checks"
	"muster/nodes/jackson"
)

// MaxMessage is the maximum size of a payload, in bytes, as in Nacos.
const MaxMessage = 10 << 20

// Window is the static flow-control window, in bytes. gRPC's default dynamic window costs a ping per request.
const Window = 1 << 20

// Limits and buffers of a server.
const (
	// connectionTimeout is how long a connection may take to be set up.
	connectionTimeout = 5 * time.Second
	// idleTimeout is how long a connection may have no request or stream in progress.
	idleTimeout = 30 * time.Second
	// writeBuffer fits a list of a hundred instances. A connection holds it only while writing.
	writeBuffer = 64 << 10
	// workers is the number of reused goroutines, whose stacks have already grown. Further requests get a new
	// goroutine.
	workers = 4
	// maxStreams is how many requests one member's connection may have in progress; more wait at its other end.
	maxStreams = 1000
	// maxHeaders is how many bytes the headers of a request may take.
	maxHeaders = 64 << 10
)

// never disables a timeout.
const never = time.Duration(math.MaxInt64)

// Server answers requests on one port, for example that of the cluster or that of SDKs. Create it with NewServer.
type Server struct {
	logger *slog.Logger
	grpc   *grpc.Server

	// sdk is nil on the peer port.
	sdk *SDK
	// unfinished counts what all connections hold of messages that are not complete.
	unfinished *unfinished
	// allowed authorizes a request by its headers. Nil allows all.
	allowed func(header func(name string) string) bool

	mu       sync.RWMutex
	handlers map[string]handler
}

// handler reads a body and answers it.
type handler func(ctx context.Context, body []byte) (any, error)

// Caller describes the sender of a request.
type Caller struct {
	// ConnectionID names its connection: "<milliseconds>_<ip>_<port>".
	ConnectionID string
	// Address is the remote end of the connection.
	Address net.Addr
	// Headers came with the request, for example accessToken.
	Headers map[string]string
}

type callerKey struct{}

// CallerOf returns who sent the request that a handler's context belongs to.
func CallerOf(ctx context.Context) Caller {
	if caller, set := ctx.Value(callerKey{}).(Caller); set {
		return caller
	}
	if from, known := peer.FromContext(ctx); known {
		if at, named := from.Addr.(namedAddress); named {
			return Caller{ConnectionID: at.connectionID, Address: at.Addr}
		}
	}
	return Caller{}
}

// NewServer returns a server for ServerCheckRequest and HealthCheckRequest. Other requests get error 302 until Handle
// registers them.
func NewServer(logger *slog.Logger) *Server { return newServer(logger, maxStreams, idleTimeout) }

// NewStubbornServer returns a deliberately broken server that never closes an idle connection; see NewStubbornPool.
func NewStubbornServer(logger *slog.Logger) *Server { return newServer(logger, maxStreams, never) }

func newServer(logger *slog.Logger, streams uint32, idle time.Duration) *Server {
	s := &Server{logger: logger, handlers: map[string]handler{}, unfinished: newUnfinished(maxUnfinished)}
	s.grpc = grpc.NewServer(
		grpc.MaxRecvMsgSize(MaxMessage), grpc.MaxSendMsgSize(MaxMessage),
		grpc.ForceServerCodecV2(NewCodec()), grpc.WriteBufferSize(writeBuffer),
		grpc.StaticStreamWindowSize(Window), grpc.StaticConnWindowSize(Window),
		grpc.NumStreamWorkers(workers),
		grpc.ConnectionTimeout(connectionTimeout),
		grpc.MaxConcurrentStreams(streams), grpc.MaxHeaderListSize(maxHeaders),
		// Clients may ping freely. The server does not, and relies on TCP and SDK.scan: gRPC's keep-alive uses the wall
		// clock (http2_server.go) and closes live connections when that is set back.
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Second, PermitWithoutStream: true}),
		grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionIdle: idle, Time: never}),
	)
	s.grpc.RegisterService(&grpc.ServiceDesc{
		ServiceName: "Request",
		HandlerType: (*any)(nil),
		Methods:     []grpc.MethodDesc{{MethodName: "request", Handler: s.unary}},
		Metadata:    "nacos_grpc_service.proto",
	}, s)
	s.handlers[TypeName(ServerCheckRequest{})] = func(ctx context.Context, _ []byte) (any, error) {
		id := CallerOf(ctx).ConnectionID
		return ServerCheckResponse{Result: OK(), ConnectionID: id, SupportAbilityNegotiation: true}, nil
	}
	Handle(s, func(context.Context, *HealthCheckRequest) (HealthCheckResponse, error) {
		return HealthCheckResponse{OK()}, nil
	})
	return s
}

// Require refuses requests whose headers fail allowed, except server and health checks. Call it before Serve.
func (s *Server) Require(allowed func(header func(name string) string) bool) { s.allowed = allowed }

// Handle registers the handler of a request type. It may be called concurrently. Its error becomes an ErrorResponse
// with the code of an *Error, or 500.
func Handle[Request, Response any](s *Server, answer func(context.Context, *Request) (Response, error)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	read := json.Unmarshal
	if s.sdk != nil { // SDKs rely on Jackson's coercions
		read = jackson.Unmarshal
	}
	s.handlers[TypeName(new(Request))] = func(ctx context.Context, body []byte) (any, error) {
		request := new(Request)
		if err := readBody(body, request, read); err != nil {
			return nil, s.unreadable(err)
		}
		return answer(ctx, request)
	}
}

// unreadable returns Nacos's error for a malformed body. That gives no details, so they are logged.
func (s *Server) unreadable(err error) error {
	s.logger.Debug("could not decode a request", "error", err.Error())
	if errors.Is(err, errNull) {
		return &Error{CodeUnreadable, "Invalid request"}
	}
	if refused := (*Error)(nil); errors.As(err, &refused) {
		return refused
	}
	return &Error{CodeUnreadable, "errCode: 101, errMsg: Nacos deserialize failed.  "}
}

// Serve answers on a listener until Stop; it closes the listener.
func (s *Server) Serve(listener net.Listener) error {
	if err := s.grpc.Serve(namingListener{listener, s}); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
		return fmt.Errorf("serve gRPC on %s: %w", listener.Addr(), err)
	}
	return nil
}

// Stop lets requests in progress finish until the context ends, then closes all connections.
func (s *Server) Stop(ctx context.Context) {
	defer context.AfterFunc(ctx, s.grpc.Stop)()
	s.grpc.GracefulStop()
}

func (s *Server) unary(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	in := new(Payload)
	if err := decode(in); err != nil {
		return nil, err
	}
	return s.Answer(ctx, in)
}

// Answer handles one payload as if it came from the network. It fails only if the response cannot be encoded.
func (s *Server) Answer(ctx context.Context, in *Payload) (*Payload, error) {
	response, err := s.dispatch(ctx, in)
	if err != nil {
		response = ErrorResponse{errorResult(err)}
	}
	return Encode(response)
}

func (s *Server) dispatch(ctx context.Context, in *Payload) (response any, err error) {
	name := in.GetMetadata().GetType()
	defer func() {
		if cause := recover(); cause != nil {
			assert.Unreachable("the handler of a gRPC request panics",
				checks.Harm(map[string]any{"type": name}, "a client's request fails"))
			s.logger.Error("a handler panicked", "type", name, "cause", cause, "stack", string(debug.Stack()))
			err = &Error{CodeServer, fmt.Sprintf("the handler of %s panicked", name)}
		}
	}()
	if s.sdk != nil && clusterTypes[name] {
		return nil, &Error{CodeUnreadable, " invoke " + name + " from sdk is forbidden"}
	}
	s.mu.RLock()
	answer, ok := s.handlers[name]
	s.mu.RUnlock()
	if !ok {
		return nil, &Error{CodeNoHandler, "RequestHandler Not Found"}
	}
	if s.sdk != nil && name != TypeName(ServerCheckRequest{}) && !s.sdk.touch(CallerOf(ctx).ConnectionID) {
		return nil, &Error{CodeUnregistered, "Connection is unregistered."}
	}
	headers := in.GetMetadata().GetHeaders()
	if s.allowed != nil && name != TypeName(ServerCheckRequest{}) && name != TypeName(HealthCheckRequest{}) &&
		!s.allowed(func(name string) string { return headers[name] }) {
		const message = "Invalid server identity key or value, Please make sure all members have the same"
		return nil, &Error{CodeForbidden, message}
	}
	if len(headers) > 0 {
		caller := CallerOf(ctx)
		caller.Headers = headers
		ctx = context.WithValue(ctx, callerKey{}, caller)
	}
	return answer(ctx, in.GetBody().GetValue())
}

// errorResult converts an error as Nacos does. Codes 300 to 302 and 502 come from its acceptor and have resultCode 500.
// A handler's code appears in both fields.
func errorResult(err error) Result {
	coded := &Error{Code: CodeServer, Message: err.Error()}
	errors.As(err, &coded)
	result := Result{ResultCode: coded.Code, ErrorCode: coded.Code, Message: coded.Message}
	switch coded.Code {
	case CodeStarting, CodeUnregistered, CodeNoHandler, CodeUnreadable:
		result.ResultCode = ResultFail
	}
	return result
}
