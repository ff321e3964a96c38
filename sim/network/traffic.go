package network

// Traffic is what has passed a network interface since the world began. Bytes count payload only.
type Traffic struct{ PacketsIn, BytesIn, PacketsOut, BytesOut uint64 }

// Traffic returns that of a machine's loopback interface, and that of its other one.
func (n *Network) Traffic(h Host) (interfaces [2]Traffic) {
	for ends, l := range n.links {
		t := &interfaces[1]
		if ends.from == ends.to {
			t = &interfaces[0]
		}
		if ends.from == h {
			t.PacketsOut, t.BytesOut = t.PacketsOut+l.counters.Sent, t.BytesOut+l.bytesSent
		}
		if ends.to == h {
			t.PacketsIn, t.BytesIn = t.PacketsIn+l.counters.Delivered, t.BytesIn+l.bytesDelivered
		}
	}
	return interfaces
}
