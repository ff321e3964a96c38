package live

import (
	"bytes"
	"context"
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/execution"
	"muster/model/run"
	"muster/sim/network"
)

func TestAHalfOpenCutBlocksOnlyTheConnectionsOfItsSender(t *testing.T) {
	n := machinesForTest(t, "n1", "n2")
	connect := func(from, to string, patience time.Duration) (client, server net.Conn, err error) {
		var listener net.Listener
		require.NoError(t, n.within(to, func() (err error) {
			listener, err = net.Listen("tcp", n.ip(to)+":0")
			return err
		}))
		t.Cleanup(func() { listener.Close() })
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		if client, err = n.dial(from)(ctx, "tcp", listener.Addr().String()); err != nil {
			return nil, nil, err
		}
		server, err = listener.Accept()
		require.NoError(t, err)
		t.Cleanup(func() { client.Close(); server.Close() })
		return client, server, nil
	}
	delivers := func(from, to net.Conn, patience time.Duration) bool {
		_, err := from.Write([]byte{1})
		require.NoError(t, err)
		require.NoError(t, to.SetReadDeadline(time.Now().Add(patience)))
		_, err = to.Read(make([]byte, 1))
		return err == nil
	}
	const short, long = 300 * time.Millisecond, 20 * time.Second
	client, server, err := connect("n1", "n2", long)
	require.NoError(t, err)
	earlierClient, earlierServer, err := connect("n2", "n1", long)
	require.NoError(t, err)

	require.NoError(t, n.shape(t.Context(), map[execution.Link]shape{{From: "n1", To: "n2"}: {isHalfOpen: true}}))
	require.False(t, delivers(client, server, short))
	_, _, err = connect("n1", "n2", short)
	require.Error(t, err)
	laterClient, laterServer, err := connect("n2", "n1", long)
	require.NoError(t, err)
	for _, ends := range [][2]net.Conn{{earlierClient, earlierServer}, {laterClient, laterServer}} {
		require.True(t, delivers(ends[0], ends[1], long))
		require.True(t, delivers(ends[1], ends[0], long))
	}
	require.True(t, n.traffic().evidence(run.KindCut).HadEffect)

	require.NoError(t, n.shape(t.Context(), nil))
	require.True(t, delivers(client, server, long))
}

// Data on a degraded link arrives late but intact, whatever the size of the frames from the kernel.
func TestRelay(t *testing.T) {
	n := machinesForTest(t, "n1", "n2")
	var listener net.Listener
	require.NoError(t, n.within("n2", func() (err error) {
		listener, err = net.Listen("tcp", n.address("n2"))
		return err
	}))
	defer listener.Close()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				_, _ = io.Copy(conn, conn)
			}()
		}
	}()
	echo := func(size int) time.Duration {
		began := time.Now()
		conn, err := n.dial("n1")(t.Context(), "tcp", n.address("n2"))
		require.NoError(t, err)
		defer conn.Close()
		sent, back := bytes.Repeat([]byte("12345678"), size/8), make([]byte, size)
		go func() { _, _ = conn.Write(sent) }()
		_, err = io.ReadFull(conn, back)
		require.NoError(t, err)
		require.True(t, bytes.Equal(sent, back))
		return time.Since(began)
	}
	echo(1 << 20)
	link := execution.Link{From: "n1", To: "n2"}
	const delay = 40 * time.Millisecond
	require.NoError(t, n.shape(t.Context(), map[execution.Link]shape{
		link: {Link: network.Link{Latency: network.Latency{Min: delay}, Duplicate: 0.1}},
	}))
	require.GreaterOrEqual(t, echo(1<<20), 2*delay, "it connects, and sends")
	counted := n.traffic()
	require.True(t, counted.evidence(run.KindSlowLink).HadEffect)

	require.NoError(t, n.cut(t.Context(), []execution.Link{link}))
	require.NoError(t, n.shape(t.Context(), nil))
	require.Equal(t, sinkAddress.String(), n.arp[link], "it is cut, whatever else it was")
	require.NoError(t, n.cut(t.Context(), nil))
	echo(8)
	after := n.traffic()
	require.Zero(t, after.since(counted).lost)
}
