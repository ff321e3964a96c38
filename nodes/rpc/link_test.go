package rpc

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/connectivity"
)

// slowConn delays its first read, as a link delays the peer's greeting.
type slowConn struct {
	net.Conn
	delay time.Duration
}

func (c *slowConn) Read(into []byte) (int, error) {
	time.Sleep(c.delay)
	c.delay = 0
	return c.Conn.Read(into)
}

// A peer gets as long for its greeting as its link needs, and no longer.
func TestPoolConnectsOverASlowLink(t *testing.T) {
	for name, c := range map[string]struct {
		connects, greets time.Duration
		works            bool
	}{
		"a round trip of 1.2 s":        {1200 * time.Millisecond, 1200 * time.Millisecond, true},
		"a round trip of 2 s":          {2 * time.Second, 2 * time.Second, true},
		"a stalled peer on a fast one": {time.Millisecond, 3 * time.Second, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			server, listener := quietServer(), pipes{make(chan net.Conn), make(chan struct{})}
			go server.Serve(listener)
			pool := NewPool(func(string) (string, error) { return "10.0.0.1:9849", nil })
			pool.connect = func(ctx context.Context, _, _ string) (net.Conn, error) {
				if time.Sleep(c.connects); ctx.Err() != nil {
					return nil, ctx.Err()
				}
				ours, theirs := net.Pipe()
				listener.connections <- theirs
				return &slowConn{ours, c.greets}, nil
			}
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			err := pool.Call(ctx, "peer", HealthCheckRequest{}, &HealthCheckResponse{})
			require.Equal(t, c.works, err == nil, "%s: %v", name, err)
			require.NoError(t, pool.Close())
			time.Sleep(10 * time.Second)
			stop(server)
		})
	}
}

func TestPoolDropsOnlyUnusedConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := NewPool(func(string) (string, error) { return "10.0.0.1:9849", nil })
		pool.connect = func(context.Context, string, string) (net.Conn, error) { return nil, io.EOF }
		defer pool.Close()
		call := func(to string) *link {
			require.ErrorIs(t, pool.Call(t.Context(), to, HealthCheckRequest{}, &HealthCheckResponse{}), ErrNotSent)
			pool.mu.Lock()
			defer pool.mu.Unlock()
			return pool.peers[to]
		}
		member, former := call("member"), call("former member")
		for range 5 {
			time.Sleep(unusedCheck/2 + time.Second)
			require.Same(t, member, call("member"))
		}
		require.Equal(t, connectivity.Shutdown, former.GetState())
		require.NotSame(t, former, call("former member"))
	})
}

func TestATimeoutSaysWhetherTheConnectionWasNew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, listener := quietServer(), pipes{make(chan net.Conn), make(chan struct{})}
		Handle(server, func(ctx context.Context, _ *EchoRequest) (EchoResponse, error) {
			time.Sleep(2 * time.Second)
			return EchoResponse{Result: OK()}, ctx.Err()
		})
		go server.Serve(listener)
		pool := NewPool(func(string) (string, error) { return "10.0.0.1:9849", nil })
		pool.connect = func(context.Context, string, string) (net.Conn, error) {
			ours, theirs := net.Pipe()
			listener.connections <- theirs
			return ours, nil
		}
		for _, isNew := range []bool{true, false} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			err := pool.Call(ctx, "peer", EchoRequest{}, &EchoResponse{})
			cancel()
			require.ErrorIs(t, err, context.DeadlineExceeded)
			require.Equal(t, isNew, errors.Is(err, ErrNewConnection), err)
		}
		require.NoError(t, pool.Close())
		time.Sleep(10 * time.Second)
		stop(server)
	})
}

// The pool reconnects to a peer that stays silent despite requests, but not to one that sends anything.
func TestPoolReconnectsToSilentPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, listener := quietServer(), pipes{make(chan net.Conn), make(chan struct{})}
		stuck := make(chan struct{})
		Handle(server, func(context.Context, *EchoRequest) (EchoResponse, error) {
			<-stuck
			return EchoResponse{Result: OK()}, nil
		})
		go server.Serve(listener)
		dials, silent := 0, true
		pool := NewPool(func(string) (string, error) { return "10.0.0.1:9849", nil })
		pool.connect = func(context.Context, string, string) (net.Conn, error) {
			dials++
			ours, theirs := net.Pipe()
			if silent {
				go func() {
					_, _ = theirs.Write([]byte("\x00\x00\x00\x04\x00\x00\x00\x00\x00"))
					_, _ = io.Copy(io.Discard, theirs)
				}()
			} else {
				listener.connections <- theirs
			}
			return ours, nil
		}
		ask := func(request any, response Response, wait time.Duration) error {
			ctx, cancel := context.WithTimeout(t.Context(), wait)
			defer cancel()
			return pool.Call(ctx, "peer", request, response)
		}
		for range 4 {
			require.ErrorIs(t, ask(HealthCheckRequest{}, &HealthCheckResponse{}, silence/4), context.DeadlineExceeded)
		}
		require.Equal(t, 1, dials, "it has not been silent for long")
		silent = false
		require.ErrorIs(t, ask(HealthCheckRequest{}, &HealthCheckResponse{}, silence/4), context.DeadlineExceeded)
		time.Sleep(backoffMax)
		require.NoError(t, ask(HealthCheckRequest{}, &HealthCheckResponse{}, silence))
		require.Equal(t, 2, dials)

		// One request is slow, and others are answered meanwhile.
		slow := make(chan error)
		go func() { slow <- ask(EchoRequest{}, &EchoResponse{}, 2*silence) }()
		for range 3 {
			time.Sleep(silence / 2)
			require.NoError(t, ask(HealthCheckRequest{}, &HealthCheckResponse{}, silence))
		}
		require.ErrorIs(t, <-slow, context.DeadlineExceeded)
		require.NoError(t, ask(HealthCheckRequest{}, &HealthCheckResponse{}, silence))
		require.Equal(t, 2, dials)
		close(stuck)
		require.NoError(t, pool.Close())
		stop(server)
	})
}
