package trace

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestCaptureKnowsWhenBytesArrived(t *testing.T) {
	c := Capture{Until: 20}
	add := func(at time.Duration, kind Kind, port uint16, content string) {
		c.Add(Record{
			At: at, Kind: kind, Machine: "a", Peer: "b", Source: netip.MustParseAddrPort("10.0.0.1:5"),
			Destination: netip.AddrPortFrom(netip.MustParseAddr("10.0.0.2"), port),
			Content:     []byte(content), Size: int64(len(content)), Sum: packetSum([]byte(content)),
		})
	}
	add(1, Connect, 80, "")
	add(2, Send, 80, "hello")
	add(3, Send, 80, "lost")
	add(4, Delivered, 80, "he")
	add(5, Delivered, 80, "hello") // sent again, whole
	add(6, Connect, 80, "")        // the port is used again
	add(7, Send, 80, "anew")
	add(8, Send, 53, "dropped")
	add(9, Send, 53, "twice")
	add(10, Delivered, 53, "twice")
	add(11, Delivered, 53, "twice")
	add(21, Send, 80, "too late")
	add(22, Delivered, 80, "anew")

	for name, want := range map[string]struct {
		flow          *Flow
		bytes         int
		sent, arrived time.Duration
	}{
		"a part":                {&c.Connections[0].Out, 2, 2, 4},
		"a retransmission":      {&c.Connections[0].Out, 5, 2, 5},
		"lost bytes":            {&c.Connections[0].Out, 6, 3, 0},
		"the next connection":   {&c.Connections[1].Out, 4, 7, 22},
		"after Until":           {&c.Connections[1].Out, 5, 0, 0},
		"a lost datagram":       {c.Datagrams[0], 7, 8, 0},
		"a duplicated datagram": {c.Datagrams[1], 5, 9, 10},
	} {
		sent, arrived := want.flow.Times(want.bytes)
		require.Equal(t, []time.Duration{want.sent, want.arrived}, []time.Duration{sent, arrived}, name)
	}
}
