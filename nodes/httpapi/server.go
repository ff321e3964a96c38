package httpapi

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/model"
	"muster/nodes/auth"
	"muster/nodes/balancer"
	"muster/nodes/internal/checks"
	"muster/nodes/liveness"
	"muster/nodes/paramcheck"
	"muster/nodes/push"
	"muster/nodes/registry"
)

// Limits of a connection. A client that exceeds one is disconnected.
const (
	headerTimeout = 5 * time.Second
	readTimeout   = 15 * time.Second
	writeTimeout  = 30 * time.Second
	idleTimeout   = 60 * time.Second
	headerLimit   = 64 << 10
)

// Options configure a Server.
type Options struct {
	// Self is this node's address, "ip:port".
	Self string
	// ContextPath is an additional path prefix; "/" means none. /nacos always works, because members use it.
	ContextPath string
	// Profile is the generation of Nacos to imitate.
	Profile registry.Profile
	// Rules configure the parameter check.
	Rules    paramcheck.Rules
	Registry *registry.Registry
	Liveness *liveness.Liveness
	Log      *slog.Logger
	// Owner returns the member that is responsible for a routing key.
	Owner func(tag string) string
	// Dial connects to a member, to forward a request. The default is a net.Dialer.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Members returns this node's view of the members, sorted by address.
	Members func() []Member
	// Raft returns this node's view of the Raft group.
	Raft func() RaftGroup
	// Warm, if not nil, reports whether the node has its peers' data. Until then, /v1/ns answers clients with 503.
	Warm func() bool
	// Pushes returns the counters of UDP pushes, and optionally resets them.
	Pushes func(reset bool) push.State
	// Propose submits a command to Raft and returns when it is applied. A registry.ErrService… means that it was
	// rejected. After any other error it may still be applied.
	Propose func(context.Context, registry.Command) error
	// CheckKind, if not nil, is called before a registration. It returns a registry.KindError if another node has
	// instances of the other kind in the service.
	CheckKind func(ctx context.Context, service model.Service, ephemeral bool) error
	// Barrier returns when this node has applied everything that was acknowledged before the call.
	Barrier func(context.Context) error
	// Operate runs one of RaftOperations. value names members by their Raft addresses.
	Operate        func(ctx context.Context, command, value string) error
	RaftOperations []string
	// Counters returns the counters of other packages. It may be nil.
	Counters func() Counters
	// Balancer moves the connections of SDKs.
	Balancer *balancer.Balancer
	// Metrics enables /actuator/prometheus, like Nacos's management.endpoints.web.exposure.include. It has no effect on
	// simulated machines.
	Metrics bool
	// Auth authorizes requests. Nil permits everything.
	Auth *auth.Guard
	// Accounts are the cluster's users, roles and permissions.
	Accounts *auth.Editor
}

// Member is a member of the cluster as GET /v1/core/cluster/nodes shows it.
type Member struct {
	Address string
	// State is UP, SUSPICIOUS or DOWN.
	State string
	// Failures is how many reports to it failed in a row.
	Failures int
	// Refreshed is when it was last heard from.
	Refreshed time.Time
}

// RaftGroup is what this node knows of its Raft group; addresses name the members' Raft ports.
type RaftGroup struct {
	// Leader is empty if there is none.
	Leader  string
	Term    uint64
	Members []string
}

// Counters are counts since the node started, for metrics.
type Counters struct {
	// Pushes counts gRPC pushes.
	Pushes push.Tally
	// Checks counts health checks by type: "TCP", "HTTP" and "MYSQL".
	Checks map[string]int
	// Refused counts rejections by kind, such as "raft" and "connection".
	Refused map[string]uint64
}

// Server answers HTTP requests.
type Server struct {
	options Options
	// meter is nil unless metrics are enabled.
	meter *meter
	// bodies is the used part of bodyBudget, in bytes.
	bodies atomic.Int64
	routes routeTable
	peers  *http.Client
	owners owners
	http   *http.Server
	// began is the origin of the clock by which peers set deadlines.
	began time.Time
}

// New returns a server. Call Serve to start it.
func New(options Options) *Server {
	options.Profile = cmp.Or(options.Profile, registry.Nacos2)
	s := &Server{
		options: options, peers: newPeerClient(options.Dial), began: time.Now(),
		owners: owners{clocks: map[string]clockReading{}, failedAt: map[string]time.Time{}},
	}
	if options.Metrics {
		s.meter = newMeter()
	}
	s.routes = s.table()
	s.http = &http.Server{
		Handler: withContextPath(options.ContextPath, s), ReadHeaderTimeout: headerTimeout, ReadTimeout: readTimeout,
		WriteTimeout: writeTimeout, IdleTimeout: idleTimeout,
		MaxHeaderBytes: headerLimit, ErrorLog: slog.NewLogLogger(options.Log.Handler(), slog.LevelDebug),
	}
	return s
}

// Serve answers connections until Shutdown.
func (s *Server) Serve(listener net.Listener) error {
	if err := s.http.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// Shutdown stops listening and waits for running requests until the context ends.
func (s *Server) Shutdown(ctx context.Context) error {
	s.peers.CloseIdleConnections()
	return s.http.Shutdown(ctx)
}

// ServeHTTP answers one request. A panic becomes a 500.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	defer func() {
		if cause := recover(); cause != nil {
			assert.Unreachable("the handler of an HTTP request panics",
				checks.Harm(map[string]any{"path": r.URL.Path}, "a client's request fails"))
			s.options.Log.Error("request failed", "method", r.Method, "path", r.URL.Path,
				"cause", cause, "stack", string(debug.Stack()))
			exception("caused: the node failed to answer;").write(w, r)
		}
	}()
	if s.meter != nil {
		s.metered(w, r)
		return
	}
	s.serve(w, r)
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	result, failed := s.answer(w, r)
	if failed != nil {
		failed.write(w, r)
		return
	}
	write(w, r, result)
}
