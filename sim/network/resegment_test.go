package network_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim/network"
)

func TestResegmentingMovesOnlyTheBoundariesOfWrites(t *testing.T) {
	const size = 10
	for _, on := range []bool{false, true} {
		w := newWorld(t)
		w.SetDefaultLink(&w.q, network.LAN)
		w.SetResegmenting(on)
		client, server := w.pair(a, b)
		var sent, got string
		var split, joined bool
		for i := range 300 {
			link := network.LAN
			if i >= 200 && i%2 == 0 && on { // retransmissions overlap with what has arrived
				link.Loss = 0.3
			}
			w.SetDefaultLink(&w.q, link)
			for part := range 3 {
				text := fmt.Sprintf("%*d", size, 3*i+part)
				w.send(client, text)
				sent += text
			}
			w.SetDefaultLink(&w.q, network.LAN)
			for buffer := make([]byte, 100); len(got) < len(sent); {
				w.runUntil("delivered", func() bool { return w.Readable(server) })
				n, err := w.Receive(&w.q, server, buffer)
				require.Equal(t, network.OK, err)
				got += string(buffer[:n])
				split, joined = split || n%size != 0, joined || n > size && i < 200
			}
		}
		w.pass(time.Minute)
		require.Equal(t, sent, got)
		require.Equal(t, []bool{on, on}, []bool{split, joined})
		require.NoError(t, w.balance(a, b))
	}
}
