//go:build linux

package main

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"time"
)

// loopback is an address that other programs on a real machine have no reason to use.
var loopback = [4]byte{127, 77, 0, 1}

// end is one end of a connection or a pipe.
type end interface {
	io.ReadWriteCloser
	SetDeadline(time.Time) error
	SetReadDeadline(time.Time) error
	SetWriteDeadline(time.Time) error
}

// connect returns a connected pair. An "os" pipe carries bytes only from the writer to the reader.
func connect(p *part, network string) (reader, writer end) {
	switch network {
	case "memory":
		return net.Pipe()
	case "os":
		r, w, err := os.Pipe()
		p.must(err)
		return r, w
	}
	address := net.IP(loopback[:]).String() + ":0"
	if network == "unix" {
		folder := p.folder()
		defer os.RemoveAll(folder)
		address = filepath.Join(folder, "socket")
	}
	listener, err := net.Listen(network, address)
	p.must(err)
	defer listener.Close()
	dialed, err := net.Dial(network, listener.Addr().String())
	p.must(err)
	accepted, err := listener.Accept()
	p.must(err)
	if p.oneIn(2) {
		return dialed, accepted
	}
	return accepted, dialed
}
