package node

import (
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"syscall"

	"muster/nodes/intake"
	"muster/nodes/rpc"
)

// listeners are the peer ports and the UDP socket for pushes. The client ports open later.
type listeners struct {
	cluster, raft net.Listener
	pushes        net.PacketConn
}

// listen opens all listeners, or none.
func listen(o Options, crowded *atomic.Uint64) (listeners, error) {
	var l listeners
	for _, port := range []struct {
		offset int
		into   *net.Listener
	}{{rpc.ClusterOffset, &l.cluster}, {rpc.RaftOffset, &l.raft}} {
		var err error
		if *port.into, err = listenAt(o, port.offset, crowded); err != nil {
			return l, errors.Join(err, l.close())
		}
	}
	pushes, err := net.ListenPacket("udp", net.JoinHostPort(o.Listen, "0"))
	if err != nil {
		return l, errors.Join(fmt.Errorf("open the UDP push socket on %s: %w", o.Listen, err), l.close())
	}
	l.pushes = pushes
	return l, nil
}

// listenAt opens the port at an offset from the HTTP port, with the connection limits. crowded counts the rejected
// connections.
func listenAt(o Options, offset int, crowded *atomic.Uint64) (net.Listener, error) {
	at, err := rpc.Offset(o.Address, offset)
	if err != nil {
		return nil, err
	}
	_, port, err := net.SplitHostPort(at)
	if err != nil {
		return nil, err
	}
	at = net.JoinHostPort(o.Listen, port)
	listener, err := net.Listen("tcp", at)
	switch {
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return nil,
			fmt.Errorf("listen on %s: %w; set --listen to an address of this machine, or to 0.0.0.0 for all", at, err)
	case err != nil:
		return nil, fmt.Errorf("listen on %s, one of the ports of %s: %w", at, o.Address, err)
	}
	return intake.Listen(listener, o.Connections, refuser(offset, o.Connections.PerAddress), crowded), nil
}

// close closes the listeners that are still open.
func (l listeners) close() error {
	var errs []error
	for _, listener := range []io.Closer{l.cluster, l.raft, l.pushes} {
		if listener == nil {
			continue
		}
		if err := listener.Close(); !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}
