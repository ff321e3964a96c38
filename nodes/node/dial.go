package node

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"syscall"
)

// dialFunc is the type of net.Dialer.DialContext.
type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// dialFrom returns the function with which the node at self, an "ip:port", connects to others.
//
// Linux gives every connection over the loopback interface the source 127.0.0.1, so a firewall could not tell the nodes
// of one host apart. Between loopback addresses, a node therefore binds its own. Everywhere else the routing table
// chooses, because self may belong to a NAT gateway, or to a network that does not reach the peer.
func dialFrom(self string) dialFunc {
	own, ownIsLoopback := loopbackIP(self)
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		peer, peerIsLoopback := loopbackIP(address)
		if ownIsLoopback && peerIsLoopback && own.Is4() == peer.Is4() {
			bound := net.Dialer{LocalAddr: &net.TCPAddr{IP: own.AsSlice()}}
			connection, err := bound.DialContext(ctx, network, address)
			// The bind fails if the system lacks the address, as macOS lacks 127.0.0.2, or has no port left at it.
			cannotBind := errors.Is(err, syscall.EADDRNOTAVAIL) || errors.Is(err, syscall.EADDRINUSE)
			if !cannotBind {
				return connection, err
			}
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
}

// loopbackIP returns the IP address of an "ip:port", and whether it is a loopback address. A host name is not.
func loopbackIP(address string) (netip.Addr, bool) {
	at, err := netip.ParseAddrPort(address)
	return at.Addr().Unmap(), err == nil && at.Addr().IsLoopback()
}
