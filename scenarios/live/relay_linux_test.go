package live

import (
	"bytes"
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/scenarios"
)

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
	link := scenarios.Link{From: "n1", To: "n2"}
	const delay = 40 * time.Millisecond
	require.NoError(t, n.shape(t.Context(), map[scenarios.Link]shape{link: {delay: delay, duplicate: 0.1}}))
	require.GreaterOrEqual(t, echo(1<<20), 2*delay, "it connects, and sends")
	counted := n.traffic()
	require.True(t, counted.evidence(run.KindSlowLink).Bit)

	require.NoError(t, n.cut(t.Context(), []scenarios.Link{link}))
	require.NoError(t, n.shape(t.Context(), nil))
	require.Equal(t, sinkAddress, n.arp[link], "it is cut, whatever else it was")
	require.NoError(t, n.cut(t.Context(), nil))
	echo(8)
	after := n.traffic()
	require.Zero(t, after.since(counted).lost)
}
