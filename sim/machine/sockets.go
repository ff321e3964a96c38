package machine

import (
	"net/netip"
	"time"

	"muster/sim/network"
	"muster/sim/trace"
)

// Addresses returns a socket's local and remote addresses. A missing one is the zero value.
func (p *Process) Addresses(fd int32) (local, remote netip.AddrPort) {
	d := p.get(fd)
	if d == nil || !d.kind.networked() {
		return local, remote
	}
	return p.kernel.Network.LocalAddr(d.socket), p.kernel.Network.RemoteAddr(d.socket)
}

// send sends bytes on a connection, or a datagram: to the connected peer if h.To is invalid.
func (p *Process) send(fd int32, d *descriptor, content []byte, h network.Header) (int, errno) {
	var n int
	var err network.Errno
	if d.kind == datagram {
		n, err = p.kernel.Network.SendDatagram(p.kernel.Queue, d.socket, content, h)
	} else {
		n, err = p.kernel.Network.Send(p.kernel.Queue, d.socket, content)
	}
	if err == network.OK {
		p.kernel.note(trace.Record{
			Kind: trace.Send, Number: int64(fd), Destination: h.To, Size: int64(n), Content: content[:n],
		})
	}
	return n, errno(err)
}

// note adds a record for this machine to the trace.
func (k *Kernel) note(r trace.Record) {
	r.At, r.Machine = time.Duration(k.Queue.Now()), k.Name
	k.Trace.Add(r)
}
