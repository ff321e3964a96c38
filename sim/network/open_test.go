package network_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim/network"
)

// listenWith opens a listener on port 80 of b.
func (w *world) listenWith(o network.Options) network.Socket {
	w.t.Helper()
	l := w.OpenTCP(b)
	require.Equal(w.t, network.OK, w.SetOptions(&w.q, l, o))
	require.Equal(w.t, network.OK, w.Bind(l, at("0.0.0.0:80")))
	require.Equal(w.t, network.OK, w.Listen(l, 1000))
	return l
}

// The times are those of Linux's tcp_timer.c, with a retransmission timeout of 202 ms.
func TestUserTimeout(t *testing.T) {
	const rto = 202 * time.Millisecond
	keep := network.KeepAlive{Idle: 10 * time.Second, Interval: 4 * time.Second, Probes: 2}
	cut := func(w *world) {
		w.Cut(&w.q, a, b)
		w.Cut(&w.q, b, a)
	}
	for _, test := range []struct {
		name    string
		options network.Options
		fault   func(*world)
		send    int
		want    time.Duration
	}{
		{"unacknowledged data", network.Options{UserTimeout: 20 * time.Second}, cut, 1, rto + 20*time.Second},
		{"longer than the default", network.Options{UserTimeout: time.Hour}, cut, 1, rto + time.Hour},
		{"closed window", network.Options{UserTimeout: time.Minute}, func(*world) {}, 400 << 10, rto + time.Minute},
		{"keep-alive alone", network.Options{KeepAlive: keep}, cut, 0, 18 * time.Second},
		{"more probes", network.Options{KeepAlive: keep, UserTimeout: 25 * time.Second}, cut, 0, 26 * time.Second},
		{"at least one probe", network.Options{KeepAlive: keep, UserTimeout: time.Second}, cut, 0, 14 * time.Second},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := newWorld(t)
			client, _ := w.pair(a, b)
			began := w.now()
			w.SetOptions(&w.q, client, test.options)
			test.fault(w)
			for left := test.send; left > 0; w.pass(2 * time.Millisecond) {
				sent, _ := w.Send(&w.q, client, make([]byte, left))
				left -= sent
			}
			ended := w.runUntil("failed", func() bool { return w.Poll(client).Failed })
			require.Equal(t, network.ETIMEDOUT, w.TakeError(client))
			require.InDelta(t, test.want, ended-began, float64(5*time.Millisecond))
		})
	}
}

func TestUserTimeoutStartsAgainAfterProgress(t *testing.T) {
	w := newWorld(t)
	client, server := w.pair(a, b)
	w.SetOptions(&w.q, client, network.Options{UserTimeout: 5 * time.Second})
	for range 5 {
		w.Cut(&w.q, a, b)
		w.send(client, "x")
		w.pass(2 * time.Second)
		w.Uncut(&w.q, a, b)
		w.pass(2 * time.Second)
		w.requireRead(server, "x")
	}
	w.pass(time.Hour)
	require.Equal(t, network.Established, w.Status(client).State)
}

func TestUserTimeoutEndsHandshake(t *testing.T) {
	w := newWorld(t)
	w.Cut(&w.q, a, b)
	s := w.OpenTCP(a)
	w.SetOptions(&w.q, s, network.Options{UserTimeout: 2500 * time.Millisecond})
	require.Equal(t, network.OK, w.Dial(&w.q, s, at("10.0.0.2:80")))
	require.Equal(t, network.EALREADY, w.Dial(&w.q, s, at("10.0.0.2:80")))
	require.Equal(t, 2500*time.Millisecond, w.runUntil("failed", func() bool { return w.Writable(s) }))
	require.Equal(t, network.ETIMEDOUT, w.TakeError(s))
}

func TestDeferredAcceptEndsWithoutData(t *testing.T) {
	for _, deferred := range []time.Duration{7 * time.Second, 127 * time.Second} {
		w := newWorld(t)
		l := w.listenWith(network.Options{DeferAccept: deferred})
		w.connect(a, "10.0.0.2:80")
		require.Equal(t, deferred, w.runUntil("acceptable", func() bool { return w.Readable(l) }).Round(time.Second))
	}
}

func TestSharedPortSpreadsConnections(t *testing.T) {
	w := newWorld(t)
	var listeners []network.Socket
	for range 4 {
		listeners = append(listeners, w.listenWith(network.Options{ReusePort: true}))
	}
	for range 400 {
		w.connect(a, "10.0.0.2:80")
	}
	w.pass(time.Second)
	total := 0
	for _, l := range listeners {
		require.InDelta(t, 100, w.Status(l).Waiting, 30)
		total += w.Status(l).Waiting
	}
	require.Equal(t, 400, total)
}

func TestIPv6ListenerSharesItsPortAndTakesNothing(t *testing.T) {
	w := newWorld(t)
	four, six := w.listenWith(network.Options{}), w.listenWith(network.Options{Family: network.IPv6})
	w.connect(a, "10.0.0.2:80")
	w.pass(time.Second)
	require.True(t, w.Readable(four))
	require.False(t, w.Readable(six))
}
