package zookeeperclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"muster/model/sleep"
	"muster/registries"
	"muster/registries/access"
)

// session is a ZooKeeper session that is pinned to one server at a time.
type session struct {
	*zk.Conn
	access access.Access
	// changed is signaled when a watch fires, and lost when the connection is lost.
	changed, lost chan struct{}

	mutex   sync.Mutex
	servers []string
	server  int
	// tried is set if the server was dialled and has not accepted the session yet.
	tried     bool
	suspended bool
	// wire is the latest connection, and wired is the index of its server.
	wire  net.Conn
	wired int
	// failed is the error of the last dial; nil if it succeeded or there was none.
	failed error
	// denied is the error of the last login, if the server rejected it.
	denied error
	// moves is set while the session is moving to a server that has not accepted it yet.
	moves bool
}

// newSession begins a session at a node. It connects at once.
func newSession(options registries.Options, server int) (*session, error) {
	s := &session{
		access: options.Access, servers: options.Nodes, server: server,
		changed: make(chan struct{}, 1), lost: make(chan struct{}, 1),
	}
	var err error
	s.Conn, _, err = zk.Connect(options.Nodes, options.Lease, zk.WithHostProvider(s), zk.WithDialer(s.dial),
		zk.WithLogger(silence{}),
		zk.WithLogInfo(false),
		zk.WithEventCallback(func(event zk.Event) {
			switch {
			case event.Type == zk.EventSession && event.State == zk.StateDisconnected:
				notify(s.lost)
			case event.Type != zk.EventSession:
				notify(s.changed)
			}
		}))
	return s, err
}

// notify signals on a channel without blocking.
func notify(channel chan struct{}) {
	select {
	case channel <- struct{}{}:
	default:
	}
}

var errSuspended = errors.New("the client is suspended")

// silence discards the library's log output.
type silence struct{}

func (silence) Printf(string, ...any) {}

// Init, Len, Next and Connected implement zk.HostProvider, always offering exactly one server.
func (s *session) Init([]string) error { return nil }
func (s *session) Len() int            { return 1 }

// Next returns the server to dial. After a failed attempt it makes the library pause and drop unsent requests.
func (s *session) Next() (server string, again bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	again, s.tried = s.tried, true
	return s.servers[s.server], again
}

// Connected is called when a server has accepted the session.
func (s *session) Connected() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.tried, s.moves = false, s.wired != s.server
}

// dial connects to the session's current server. The library's address is outdated if the session has moved during the
// pause after Next.
func (s *session) dial(network, _ string, timeout time.Duration) (net.Conn, error) {
	s.mutex.Lock()
	suspended, server := s.suspended, s.server
	s.mutex.Unlock()
	if suspended {
		return nil, errSuspended
	}
	if s.access.TLS != nil {
		timeout += handshakeTime
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	wire, err := access.Over(s.access.TLS, new(net.Dialer).DialContext)(ctx, network, s.servers[server])
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if server != s.server {
		if err == nil {
			_ = wire.Close()
		}
		s.tried = false
		return nil, errors.New("the session has moved to another server")
	}
	if err == nil && s.suspended {
		err = errors.Join(errSuspended, wire.Close())
	}
	s.failed = err
	if err != nil {
		return nil, err
	}
	s.wire, s.wired = wire, server
	if s.access.Username != "" {
		return &loginConn{Conn: wire, access: s.access, done: s.loggedIn}, nil
	}
	return wire, nil
}

// handshakeTime is added to the library's dial timeout of one second for TLS.
const handshakeTime = 3 * time.Second

// loggedIn records the outcome of a login.
func (s *session) loggedIn(err error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.denied = nil
	if errors.Is(err, access.ErrDenied) {
		s.denied = err
	}
}

// move reconnects the session to another server, as after a failure.
func (s *session) move(server int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if server != s.server {
		s.server, s.tried, s.failed, s.denied, s.moves = server, false, nil, nil, true
		s.cut()
	}
}

// cut closes the connection without closing the session.
func (s *session) cut() {
	if s.wire != nil {
		_ = s.wire.Close()
	}
}

func (s *session) suspend(suspended bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.suspended = suspended
	if suspended {
		s.cut()
	} else {
		s.failed = nil
	}
}

// end abandons the session, which lasts until it times out.
func (s *session) end() {
	s.suspend(true)
	go s.Close() // Close blocks for a second
}

// pollInterval is how often a call checks whether its session has been accepted.
const pollInterval = 5 * time.Millisecond

// do runs a call of the library, which has no timeouts, until ctx ends. It waits until a server has accepted the
// session, and fails if the last dial did.
func (s *session) do(ctx context.Context, call func() error) error {
	for {
		taken, err := s.taken()
		if taken {
			break
		}
		if err != nil {
			return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
		}
		if !sleep.For(ctx, pollInterval) {
			return fmt.Errorf("%w: the server has not accepted the session: %w", registries.ErrNotDone, ctx.Err())
		}
	}
	done := make(chan error, 1)
	go func() { done <- call() }()
	select {
	case err := <-done:
		switch {
		case errors.Is(err, zk.ErrNoServer):
			return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
		case errors.Is(err, zk.ErrNoAuth):
			return fmt.Errorf("%w: %w: %w", registries.ErrNotDone, access.ErrDenied, err)
		case err != nil && strings.HasSuffix(err.Error(), strconv.Itoa(codeLoginRequired)): // it has no error value
			return fmt.Errorf("%w: %w: the server requires a login", registries.ErrNotDone, access.ErrDenied)
		}
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// taken reports whether the selected server has accepted the session, and the error of the last dial or login.
func (s *session) taken() (bool, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.State() == zk.StateHasSession && !s.moves, cmp.Or(s.failed, s.denied)
}
