package sim

import (
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"syscall"
	"time"

	"muster/sim/network"
)

// Join adds a machine without a program. The caller operates its sockets, which are subject to faults and delays like
// any others. Package simtest wraps them as net.Conn.
func (w *World) Join(name string) (*Machine, error) {
	m, err := w.prepare(name)
	if err != nil {
		return nil, fmt.Errorf("join %w", err)
	}
	m.status = Exited
	if err := w.add(m); err != nil {
		return nil, fmt.Errorf("join %s: %w", name, err)
	}
	return m, nil
}

// Next returns the time of the next event, or false if there is none.
func (w *World) Next() (time.Duration, bool) {
	if slices.ContainsFunc(w.machines, (*Machine).diskHasChanged) {
		return w.Now(), true
	}
	e, ok := w.queue.Peek()
	return time.Duration(e.At), ok
}

// Skip advances the time to at, or to the next event if that is sooner. It runs no events.
func (w *World) Skip(at time.Duration) { w.queue.Advance(int64(at)) }

// Socket is a non-blocking socket of a machine added with Join. Its methods return ErrWait instead of blocking.
type Socket struct {
	machine   *Machine
	id        network.Socket
	datagrams bool
}

// ErrWait means that an operation would block. Run the world until the socket is Readable or Writable.
var ErrWait error = syscall.EAGAIN

// Dial starts a TCP connection. The attempt is complete when the socket is Writable, and Err returns its result.
func (m *Machine) Dial(to netip.AddrPort) (Socket, error) {
	w := m.world
	id, err := w.network.Connect(&w.queue, m.host, netip.AddrPort{}, to)
	return m.opened(id, err)
}

// DialUDP returns a UDP socket connected to an address.
func (m *Machine) DialUDP(to netip.AddrPort) (Socket, error) {
	w := m.world
	id, err := w.network.BindUDP(&w.queue, m.host, netip.AddrPort{})
	if err == network.OK {
		err = w.network.ConnectUDP(&w.queue, id, to)
	}
	s, failed := m.opened(id, err)
	s.datagrams = true
	return s, failed
}

// Listen listens on a TCP port, or on a free one if port is 0.
func (m *Machine) Listen(port uint16) (Socket, error) {
	w := m.world
	id, err := w.network.ListenTCP(&w.queue, m.host, netip.AddrPortFrom(m.address, port), backlog)
	return m.opened(id, err)
}

// backlog is Linux's net.core.somaxconn, which Go's listeners have.
const backlog = 4096

func (m *Machine) opened(id network.Socket, err network.Errno) (Socket, error) {
	m.world.settle()
	if err != network.OK {
		return Socket{}, errorOf(err)
	}
	return Socket{machine: m, id: id}, nil
}

// Accept returns the connection that has waited longest at a listening socket.
func (s Socket) Accept() (Socket, error) {
	w := s.machine.world
	id, err := w.network.Accept(&w.queue, s.id)
	return s.machine.opened(id, err)
}

// Read reads the available bytes. It returns io.EOF after the peer's FIN.
func (s Socket) Read(p []byte) (int, error) {
	w := s.machine.world
	n, err := w.network.Receive(&w.queue, s.id, p)
	w.settle()
	if n == 0 && err == network.OK && len(p) > 0 && !s.datagrams {
		return 0, io.EOF
	}
	return n, errorOf(err)
}

// Write sends as many bytes as fit into the buffer and returns their number.
func (s Socket) Write(p []byte) (int, error) {
	w := s.machine.world
	n, err := w.network.Send(&w.queue, s.id, p)
	w.settle()
	return n, errorOf(err)
}

// CloseWrite shuts down the sending side.
func (s Socket) CloseWrite() error {
	w := s.machine.world
	err := w.network.Shutdown(&w.queue, s.id, false, true)
	w.settle()
	return errorOf(err)
}

// Close closes the socket. Data already written is still delivered.
func (s Socket) Close() error {
	w := s.machine.world
	err := w.network.Close(&w.queue, s.id)
	w.settle()
	return errorOf(err)
}

// Readable reports whether Read or Accept would not return ErrWait.
func (s Socket) Readable() bool { return s.machine.world.network.Readable(s.id) }

// Writable reports whether Write would not return ErrWait.
func (s Socket) Writable() bool { return s.machine.world.network.Writable(s.id) }

// Err returns and clears the pending error (SO_ERROR).
func (s Socket) Err() error { return errorOf(s.machine.world.network.TakeError(s.id)) }

// Local returns the socket's own address.
func (s Socket) Local() netip.AddrPort { return s.machine.world.network.LocalAddr(s.id) }

// Remote returns the address of the other side.
func (s Socket) Remote() netip.AddrPort { return s.machine.world.network.RemoteAddr(s.id) }

// errorOf converts a network.Errno to the standard library's error, for errors.Is.
func errorOf(err network.Errno) error {
	switch err {
	case network.OK:
		return nil
	case network.EAGAIN:
		return ErrWait
	case network.EBADF:
		return net.ErrClosed
	case network.EADDRINUSE:
		return os.NewSyscallError("bind", syscall.EADDRINUSE)
	case network.EADDRNOTAVAIL:
		return os.NewSyscallError("bind", syscall.EADDRNOTAVAIL)
	case network.ECONNREFUSED:
		return os.NewSyscallError("connect", syscall.ECONNREFUSED)
	case network.ECONNRESET:
		return syscall.ECONNRESET
	case network.EHOSTUNREACH:
		return os.NewSyscallError("connect", syscall.EHOSTUNREACH)
	case network.ENOTCONN:
		return syscall.ENOTCONN
	case network.EPIPE:
		return syscall.EPIPE
	case network.ETIMEDOUT:
		return syscall.ETIMEDOUT
	}
	return fmt.Errorf("network error %d", err)
}
