// Package serving has what the smoke tests of servers share. Everything stays on the loopback interface.
package serving

import (
	"net"

	"programs/internal/smoke"
)

// AnyPort is the address of a port that the system chooses.
const AnyPort = "127.0.0.1:0"

// Listen listens for TCP connections on AnyPort.
func Listen() net.Listener { return smoke.Must(net.Listen("tcp", AnyPort)) }

// FreeAddress returns an address for a server that cannot report which port the system chose.
func FreeAddress() *net.TCPAddr {
	listener := Listen()
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr)
}

// Accepts reports whether a TCP connection to an address succeeds.
func Accepts(address string) bool {
	conn, err := net.Dial("tcp", address)
	if err == nil {
		conn.Close()
	}
	return err == nil
}
