package simtest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	stopHint     = "make it return when w.Context() is done, or wait for it"
	outerHint    = "inside a world, use w in place of t, as in w.Fatal(err) and require.NoError(w, err)"
	networkHint  = "use w.HTTP(), w.Dial or w.Listen, and give w.DialContext to other clients"
	subtestHint  = "call t.Parallel and t.Run before simtest.Run"
	parallelHint = "has called t.Parallel inside a world: " + subtestHint
)

// exitHint explains why a goroutine is exiting although it has not returned, panicked or called the bubble's FailNow.
func exitHint(g goroutine) string {
	if g.calls("testing.(*common).") {
		return g.name() + " has stopped the test through a testing.T from outside the world: " + outerHint
	}
	return g.name() + " has called runtime.Goexit: return from the test's function instead"
}

// panicHint returns a line to follow a panic's message, or "".
func panicHint(message string) string {
	switch {
	case strings.Contains(message, "t.Parallel"):
		return "\nthe test " + parallelHint
	case strings.Contains(message, "synctest.Run called from within"), message == "wait already in progress":
		return "\nthe world makes and drives its own synctest bubble: use w.Run in place of package synctest"
	}
	return ""
}

// stallHint says what a goroutine that stops simulated time is doing, and for how much real time it may.
func stallHint(g goroutine) (string, time.Duration) {
	switch {
	case g.isActive():
		return "goes on computing after the test's function has returned: " + stopHint + ".", stallLimit
	case strings.Contains(g.state, "Mutex"):
		return "waits for a mutex whose holder waits for the world or never unlocks it. Do not hold a mutex while " +
			"waiting for the world; a channel with a buffer of one can serve as such a lock.", stallLimit
	case g.state == "IO wait":
		return "waits for real I/O, during which simulated time cannot pass: " + networkHint + ".", stallLimit
	case g.calls("testing.(*T).Parallel("):
		return parallelHint + ".", stallLimit
	}
	return "waits for something from outside the world, during which simulated time cannot pass. Make channels and " +
		"wait groups inside the test's function, and use w.Context() in place of t.Context().", foreignLimit
}

// leftoverHint says why a goroutine has probably outlived its test. It returns "" if another goroutine is the cause.
func (b *bubble) leftoverHint(g goroutine) string {
	switch {
	case g.calls("net/http.(*persistConn).writeLoop("):
		return ""
	case g.calls("net/http.(*persistConn).readLoop("):
		return "waits until a response body is closed: call Body.Close() on every response" + b.openBodies()
	case g.calls("google.golang.org/grpc"):
		return "belongs to gRPC: close every client and stop every server, for example in w.Cleanup"
	case g.calls("(*scheduler).refuse("):
		return "retries without end although the world is closed: " + stopHint
	case g.isSleeping():
		return "sleeps, perhaps in a loop: " + stopHint
	case strings.HasPrefix(g.state, "chan send"):
		return "sends on a channel from which nothing receives: give the channel a buffer, or " + stopHint
	case strings.HasPrefix(g.state, "chan receive"), strings.HasPrefix(g.state, "select"):
		return "waits for a ticker or another channel: " + stopHint + "; if a client has started it, close that client"
	}
	return "waits in " + strings.TrimSuffix(g.state, " (durable)") + ": " + stopHint
}

// The default HTTP transport and resolver refuse to dial from inside a world. That would stall it, and they would share
// the channels of one bubble with the next, which is a fatal error. A test may still ask a real server on this
// computer, over a connection that is not kept.
func init() {
	if transport, ok := http.DefaultTransport.(*http.Transport); ok && transport.DialContext != nil {
		dial, proxy := transport.DialContext, transport.Proxy
		guarded := outsideOnly("http.DefaultClient or http.DefaultTransport", dial)
		transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
			if host, _, _ := net.SplitHostPort(address); host == "localhost" || net.ParseIP(host).IsLoopback() {
				return dial(ctx, network, address)
			}
			return guarded(ctx, network, address)
		}
		transport.Proxy = func(request *http.Request) (*url.URL, error) { // the only hook that sees each request
			if enclosing() != nil {
				request.Close = true
			}
			if proxy == nil {
				return nil, nil
			}
			return proxy(request)
		}
	}
	if net.DefaultResolver.Dial == nil {
		net.DefaultResolver.Dial = outsideOnly("net.Dial or another user of the real DNS", new(net.Dialer).DialContext)
	}
}

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

func outsideOnly(user string, dial dialFunc) dialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		b := enclosing()
		if b == nil {
			return dial(ctx, network, address)
		}
		err := fmt.Errorf("%s cannot reach the world's machines: %s", user, networkHint)
		if !b.dialed.Swap(true) {
			b.complain(err.Error())
		}
		return nil, err
	}
}

// prepareResolver makes package net create its global channels, which must not belong to a bubble. It sends nothing.
func prepareResolver() {
	refuse := func(context.Context, string, string) (net.Conn, error) { return nil, errors.ErrUnsupported }
	_, _ = (&net.Resolver{PreferGo: true, Dial: refuse}).LookupHost(context.Background(), "simtest.invalid.")
}
