package zookeeperclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"muster/registries"
)

// session is a ZooKeeper session that is pinned to one server at a time.
type session struct {
	*zk.Conn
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
	// moves is set while the session is moving to a server that has not accepted it yet.
	moves bool
}

// newSession begins a session at a node. It connects at once.
func newSession(servers []string, server int, length time.Duration) (*session, error) {
	s := &session{servers: servers, server: server, changed: make(chan struct{}, 1), lost: make(chan struct{}, 1)}
	var err error
	s.Conn, _, err = zk.Connect(servers, length, zk.WithHostProvider(s), zk.WithDialer(s.dial),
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
	wire, err := net.DialTimeout(network, s.servers[server], timeout)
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
	if s.failed = err; err != nil {
		return nil, err
	}
	s.wire, s.wired = wire, server
	return wire, nil
}

// move reconnects the session to another server, as after a failure.
func (s *session) move(server int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if server != s.server {
		s.server, s.tried, s.failed, s.moves = server, false, nil, true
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
	if s.suspended = suspended; suspended {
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
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: the server has not accepted the session: %w", registries.ErrNotDone, ctx.Err())
		case <-time.After(pollInterval):
		}
	}
	done := make(chan error, 1)
	go func() { done <- call() }()
	select {
	case err := <-done:
		if errors.Is(err, zk.ErrNoServer) {
			return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
		}
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// taken reports whether the selected server has accepted the session, and the error of the last dial.
func (s *session) taken() (bool, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.State() == zk.StateHasSession && !s.moves, s.failed
}
