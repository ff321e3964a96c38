package sim

import (
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"time"

	"muster/sim/network"
)

// Join adds a machine that runs no program. Whoever runs the world holds its sockets, and so speaks to programs as
// another machine does: over links with faults and delays. Package simtest makes ordinary connections of them.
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

// Next returns when something happens by itself next; false if nothing does.
func (w *World) Next() (time.Duration, bool) {
	e, ok := w.queue.Peek()
	return time.Duration(e.At), ok
}

// Skip moves the time forward to at, or to when the next thing happens if that is sooner. Nothing happens meanwhile:
// what is due at that very moment is left to Run.
func (w *World) Skip(at time.Duration) { w.queue.Advance(int64(at)) }

// Socket is a socket of a machine that joined. Its methods do not wait: where one would have to, it returns ErrWait.
type Socket struct {
	machine   *Machine
	id        network.Socket
	datagrams bool
}

// ErrWait says that a socket has nothing to give yet, or no room: run the world until it is Readable, or Writable.
var ErrWait error = syscall.EAGAIN

// Dial begins to connect to an address. The connection is open, or has failed, when it is Writable; Err says which.
func (m *Machine) Dial(to netip.AddrPort) (Socket, error) {
	w := m.world
	id, err := w.network.Connect(&w.queue, m.host, netip.AddrPort{}, to)
	return m.opened(id, err)
}

// DialUDP makes a socket whose datagrams go to an address, and come from it.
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

// Listen takes connections on a port; 0: on one that is free.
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

// Read reads what has come; io.EOF if the other side sends no more.
func (s Socket) Read(p []byte) (int, error) {
	w := s.machine.world
	n, err := w.network.Receive(&w.queue, s.id, p)
	w.settle()
	if n == 0 && err == network.OK && len(p) > 0 && !s.datagrams {
		return 0, io.EOF
	}
	return n, errorOf(err)
}

// Write sends bytes: as many as there is room for, which it returns.
func (s Socket) Write(p []byte) (int, error) {
	w := s.machine.world
	n, err := w.network.Send(&w.queue, s.id, p)
	w.settle()
	return n, errorOf(err)
}

// CloseWrite tells the other side that nothing more is sent.
func (s Socket) CloseWrite() error {
	w := s.machine.world
	err := w.network.Shutdown(&w.queue, s.id, false, true)
	w.settle()
	return errorOf(err)
}

// Close gives the socket up. What was sent still arrives.
func (s Socket) Close() error {
	w := s.machine.world
	err := w.network.Close(&w.queue, s.id)
	w.settle()
	return errorOf(err)
}

// Readable reports whether Read, or Accept, returns at once.
func (s Socket) Readable() bool { return s.machine.world.network.Readable(s.id) }

// Writable reports whether Write returns at once.
func (s Socket) Writable() bool { return s.machine.world.network.Writable(s.id) }

// Err returns what went wrong since the last call.
func (s Socket) Err() error { return errorOf(s.machine.world.network.TakeError(s.id)) }

// Local returns the socket's own address.
func (s Socket) Local() netip.AddrPort { return s.machine.world.network.LocalAddr(s.id) }

// Remote returns the address of the other side.
func (s Socket) Remote() netip.AddrPort { return s.machine.world.network.RemoteAddr(s.id) }

// errorOf returns an error of the network as Go's standard library has it, by which errors.Is finds it.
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
	return fmt.Errorf("error %d of the network", err)
}
