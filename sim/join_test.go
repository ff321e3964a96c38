package sim_test

import (
	"io"
	"net/netip"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
)

// runUntil lets time pass until a condition holds.
func runUntil(t *testing.T, w *sim.World, holds func() bool) {
	t.Helper()
	for !holds() {
		next, ok := w.Next()
		require.True(t, ok, "something is to happen")
		require.Less(t, next, time.Minute)
		require.NoError(t, w.Run(next-w.Now()))
	}
}

func TestJoinedMachineSpeaksToPrograms(t *testing.T) {
	w, err := sim.New(sim.Options{Seed: 1})
	require.NoError(t, err)
	defer w.Close()
	server, err := w.Boot("server", load(t, "hello"), "serve")
	require.NoError(t, err)
	client, err := w.Join("client")
	require.NoError(t, err)
	require.ErrorContains(t, client.Restart(), "no program to start")

	c, err := client.Dial(netip.AddrPortFrom(server.Address(), 7))
	require.NoError(t, err)
	runUntil(t, w, c.Writable)
	require.NoError(t, c.Err())
	_, err = c.Write([]byte("stranger\n"))
	require.NoError(t, err)
	answer := make([]byte, 100)
	_, err = c.Read(answer)
	require.ErrorIs(t, err, sim.ErrWait)
	runUntil(t, w, c.Readable)
	n, err := c.Read(answer)
	require.NoError(t, err)
	require.Equal(t, "hello stranger\n", string(answer[:n]))
	runUntil(t, w, c.Readable)
	_, err = c.Read(answer)
	require.Equal(t, io.EOF, err)
	require.NoError(t, c.Close())

	refused, err := client.Dial(netip.AddrPortFrom(server.Address(), 8))
	require.NoError(t, err)
	runUntil(t, w, refused.Writable)
	require.ErrorIs(t, refused.Err(), syscall.ECONNREFUSED)

	_, err = client.Dial(netip.AddrPortFrom(server.Address(), 8)) // its packet is the next event
	require.NoError(t, err)
	next, ok := w.Next()
	require.True(t, ok)
	w.Skip(next + time.Hour)
	require.Equal(t, next, w.Now(), "nothing happens meanwhile")
}
