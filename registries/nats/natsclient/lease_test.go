package natsclient_test

import (
	"bytes"
	"context"
	"io"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"muster/model"
	"muster/model/testing/slow"
	"muster/registries"
	"muster/registries/nats"
	"muster/registries/nats/natsclient"
	"muster/registries/registrytest"
)

// A write that has timed out arrives after later calls, or between them.
func TestLateWrites(t *testing.T) {
	slow.Test(t, "it runs a real cluster")
	address := registrytest.Cluster(t, natsclient.Registry{})[0]
	// A client that knows one node creates the bucket with one replica, so no list lags behind an answer.
	creator, err := natsclient.Connect(registries.Options{Nodes: []string{address}, Timeout: time.Minute})
	require.NoError(t, err)
	defer creator.Close()
	require.Eventually(t, func() bool {
		_, err := creator.List(t.Context(), 0, model.Service{Name: "orders"}, model.ReadLocal)
		return err == nil
	}, time.Minute, 10*time.Millisecond)

	// A step is a call, with the weight that it registers. "late" holds its write back until the step "arrive".
	// "drop" removes all of the key, as the end of its lease and of its marker do. "shows" has the listed weight, or 0.
	for name, steps := range map[string]string{
		"a renewal after an update":         "register 1, late renew, register 2, arrive, shows 2, renew, shows 2",
		"a renewal after a deregistration":  "register 1, late renew, deregister, arrive, shows 0",
		"a renewal before the next":         "register 1, late renew, arrive, renew, shows 1",
		"a renewal before a deregistration": "register 1, late renew, arrive, deregister, shows 0",
		"an update after another":           "register 1, late register 2, register 3, arrive, shows 3",
		"an update after a deregistration":  "register 1, late register 2, deregister, arrive, shows 0",
		"an update before a renewal":        "register 1, late register 2, arrive, shows 2, renew, shows 2",
		"a registration after another":      "late register 1, register 2, arrive, shows 2",
		"a registration after its removal":  "late register 1, deregister, arrive, shows 0",
		"a registration after an expiry":    "late register 1, register 2, drop, arrive, shows 0, renew, shows 2",
		"a deregistration after a return":   "register 1, late deregister, register 2, arrive, shows 2",
		"a renewal after an expiry":         "register 1, drop, shows 0, renew, shows 1",
	} {
		t.Run(name, func(t *testing.T) {
			w := newLateWriter(t, address)
			for step := range strings.SplitSeq(steps, ", ") {
				w.do(step)
			}
		})
	}
}

// The nodes of a lateWriter's client. Both are the first server, one of them behind a proxy.
const direct, proxied = 0, 1

// lateWriter is a client with one instance, and a proxy that holds back one of its writes.
type lateWriter struct {
	t       *testing.T
	client  registries.Client
	service model.Service
	// stream is the test's own access to the bucket.
	stream jetstream.Stream
	// held is closed when the proxy has a write, release lets that pass, and answered is closed by the server's answer.
	held, release, answered chan struct{}
}

func newLateWriter(t *testing.T, address string) *lateWriter {
	w := &lateWriter{
		t: t, service: model.Service{Name: t.Name()},
		held: make(chan struct{}), release: make(chan struct{}), answered: make(chan struct{}),
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	go w.proxy(listener, address)
	w.client, err = natsclient.Connect(registries.Options{
		Nodes: []string{address, listener.Addr().String()}, Lease: time.Hour, Timeout: time.Minute,
	})
	require.NoError(t, err)
	t.Cleanup(w.client.Close)
	socket, err := natsgo.Connect(address)
	require.NoError(t, err)
	t.Cleanup(socket.Close)
	js, err := jetstream.New(socket)
	require.NoError(t, err)
	w.stream, err = js.Stream(t.Context(), nats.Stream)
	require.NoError(t, err)
	return w
}

// tap calls a function with the bytes that are written to it.
type tap func([]byte)

func (t tap) Write(data []byte) (int, error) {
	t(data)
	return len(data), nil
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// proxy forwards one connection to a server.
func (w *lateWriter) proxy(listener net.Listener, address string) {
	client, err := listener.Accept()
	if err != nil {
		return
	}
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	go io.Copy(client, io.TeeReader(server, tap(func(data []byte) {
		if isClosed(w.release) && !isClosed(w.answered) && bytes.Contains(data, []byte("MSG _INBOX.")) {
			close(w.answered)
		}
	})))
	_, _ = io.Copy(server, io.TeeReader(client, tap(func(data []byte) {
		if !isClosed(w.held) && bytes.Contains(data, []byte("PUB $KV.")) {
			close(w.held)
			select {
			case <-w.release:
			case <-w.t.Context().Done():
			}
		}
	})))
}

// do performs a step of TestLateWrites.
func (w *lateWriter) do(step string) {
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	step, late := strings.CutPrefix(step, "late ")
	verb, number, _ := strings.Cut(step, " ")
	weight, _ := strconv.ParseFloat(number, 64)
	instance := model.Instance{IP: "10.1.0.1", Port: 80, Ephemeral: true, Weight: weight}
	call := map[string]func(context.Context, int, model.Service, model.Instance) error{
		"register": w.client.Register, "renew": w.client.Renew, "deregister": w.client.Deregister,
	}[verb]
	switch {
	case verb == "arrive":
		close(w.release)
		require.Eventually(w.t, func() bool { return isClosed(w.answered) }, time.Minute, time.Millisecond)
	case verb == "drop":
		require.NoError(w.t, w.stream.Purge(ctx))
	case verb == "shows":
		require.Equal(w.t, weight, w.storedWeight(ctx), step)
	case late:
		go func() {
			select {
			case <-w.held:
				cancel()
			case <-ctx.Done():
			}
		}()
		err := call(ctx, proxied, w.service, instance)
		require.ErrorIs(w.t, err, context.Canceled)
		require.NotErrorIs(w.t, err, registries.ErrNotDone)
	default:
		require.NoError(w.t, call(ctx, direct, w.service, instance), step)
	}
}

// storedWeight returns the weight of the instance, or 0 if there is none.
func (w *lateWriter) storedWeight(ctx context.Context) float64 {
	listed, err := w.client.List(ctx, direct, w.service, model.ReadLocal)
	require.NoError(w.t, err)
	if len(listed) == 0 {
		return 0
	}
	return listed[0].Weight
}
