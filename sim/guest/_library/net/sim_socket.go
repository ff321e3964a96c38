//go:build wasip1

package net

import (
	"context"
	"internal/poll"
	"os"
	"structs"
	"syscall"
	"unsafe"
)

// Sockets use the simulated network, which has IPv4 streams and datagrams, and Unix streams (sim_unix.go), but no IPv6.
// The code around them is Go's own code for Unix systems.
//
//graft:take fd_posix.go fd_unix.go
//graft:drop net_fake.go fd_fake.go fd_wasip1.go netFD.connect newFD

// simBacklog is the length of the accept queue: Linux's net.core.somaxconn since 5.4.
const simBacklog = 4096

// simTruncated is Linux's MSG_TRUNC: a datagram was larger than the buffer.
const simTruncated = 0x20

// simName is an IPv4 address and a port.
type simName struct {
	_    structs.HostLayout
	ip   uint32 // first byte highest
	port uint32
}

//go:wasmimport sim sock_listen
//go:noescape
func sim_sock_listen(local *simName, backlog uint32, fd *int32) uint32

//go:wasmimport sim sock_connect
//go:noescape
func sim_sock_connect(local, remote *simName, fd *int32) uint32

//go:wasmimport sim sock_bind
//go:noescape
func sim_sock_bind(local, remote *simName, fd *int32) uint32

//go:wasmimport sim sock_error
func sim_sock_error(fd int32) uint32

//go:wasmimport sim sock_names
//go:noescape
func sim_sock_names(fd int32, local, remote *simName) uint32

//go:wasmimport sim sock_send_to
//go:noescape
func sim_sock_send_to(fd int32, p unsafe.Pointer, n uint32, to *simName, sent *uint32) uint32

//go:wasmimport sim sock_receive_from
//go:noescape
func sim_sock_receive_from(fd int32, p unsafe.Pointer, n uint32, from *simName, received *uint32) uint32

func simError(call string, errno uint32) error {
	if errno == 0 {
		return nil
	}
	return os.NewSyscallError(call, syscall.Errno(errno))
}

func simIP(ip uint32) IP {
	return IP{byte(ip >> 24), byte(ip >> 16), byte(ip >> 8), byte(ip)}
}

// simNameOf converts an address to a simName. A nil address gives the zero value.
func simNameOf(sa sockaddr) (simName, error) {
	switch a := sa.(type) {
	case nil:
		return simName{}, nil
	case *TCPAddr:
		if a != nil && a.isWildcard() {
			return simName{port: uint32(a.Port)}, nil
		}
	case *UDPAddr:
		if a != nil && a.isWildcard() {
			return simName{port: uint32(a.Port)}, nil
		}
	}
	if sa.family() != syscall.AF_INET {
		return simName{}, os.NewSyscallError("socket", syscall.EAFNOSUPPORT)
	}
	s, err := sa.sockaddr(syscall.AF_INET)
	if err != nil || s == nil {
		return simName{}, err
	}
	return simNameOfInet4(s.(*syscall.SockaddrInet4)), nil
}

func simNameOfInet4(sa *syscall.SockaddrInet4) simName {
	a := sa.Addr
	return simName{ip: uint32(a[0])<<24 | uint32(a[1])<<16 | uint32(a[2])<<8 | uint32(a[3]), port: uint32(sa.Port)}
}

func (n *simName) inet4() syscall.SockaddrInet4 {
	return syscall.SockaddrInet4{Addr: [4]byte(simIP(n.ip)), Port: int(n.port)}
}

func (n *simName) addr(sotype int) Addr {
	if sotype == syscall.SOCK_DGRAM {
		return &UDPAddr{IP: simIP(n.ip), Port: int(n.port)}
	}
	return &TCPAddr{IP: simIP(n.ip), Port: int(n.port)}
}

// names returns the addresses of both ends; the remote one is nil if the socket has none.
func (fd *netFD) names() (laddr, raddr Addr) {
	var local, remote simName
	if sim_sock_names(int32(fd.pfd.Sysfd), &local, &remote) != 0 {
		return nil, nil
	}
	laddr = local.addr(fd.sotype)
	if remote.ip != 0 {
		raddr = remote.addr(fd.sotype)
	}
	return laddr, raddr
}

// socket returns a network file descriptor that is ready for I/O. Without a remote address it is a listener or an
// unconnected packet socket; otherwise it is a connection.
func socket(ctx context.Context, net string, family, sotype, proto int, ipv6only bool, laddr, raddr sockaddr, ctrlCtxFn func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	if family == syscall.AF_UNIX {
		return simUnixSocket(ctx, net, sotype, laddr, raddr)
	}
	if family != syscall.AF_INET && family != syscall.AF_INET6 || ipv6only {
		return nil, os.NewSyscallError("socket", syscall.EAFNOSUPPORT)
	}
	local, err := simNameOf(laddr)
	if err != nil {
		return nil, err
	}
	remote, err := simNameOf(raddr)
	if err != nil {
		return nil, err
	}

	var sysfd int32
	switch {
	case sotype == syscall.SOCK_STREAM && raddr == nil:
		err = simError("bind", sim_sock_listen(&local, simBacklog, &sysfd))
	case sotype == syscall.SOCK_STREAM:
		call := "connect"
		errno := sim_sock_connect(&local, &remote, &sysfd)
		if local != (simName{}) && (syscall.Errno(errno) == syscall.EADDRINUSE || syscall.Errno(errno) == syscall.EADDRNOTAVAIL) {
			call = "bind" // on Linux, a program with a local address binds before it connects
		}
		err = simError(call, errno)
	case sotype == syscall.SOCK_DGRAM && raddr == nil:
		err = simError("bind", sim_sock_bind(&local, nil, &sysfd))
	case sotype == syscall.SOCK_DGRAM:
		err = simError("bind", sim_sock_bind(&local, &remote, &sysfd))
	case sotype == syscall.SOCK_RAW:
		err = os.NewSyscallError("socket", syscall.EPERM) // as for a user other than root
	default:
		err = os.NewSyscallError("socket", syscall.EPROTONOSUPPORT)
	}
	if err != nil {
		return nil, err
	}

	fd := simFD(int(sysfd), syscall.AF_INET, sotype, net)
	if err := fd.init(); err != nil {
		fd.Close()
		return nil, err
	}
	if ctrlCtxFn != nil {
		address := laddr
		if raddr != nil {
			address = raddr
		}
		if err := ctrlCtxFn(ctx, net[:3]+"4", address.String(), newRawConn(fd)); err != nil {
			fd.Close()
			return nil, err
		}
	}
	if raddr != nil {
		if sotype == syscall.SOCK_STREAM {
			if err := fd.waitConnected(ctx); err != nil {
				fd.Close()
				return nil, err
			}
		}
		fd.isConnected = true
	}
	fd.setAddr(fd.names())
	return fd, nil
}

// waitConnected waits until the connection is established or has failed, or until ctx is done.
func (fd *netFD) waitConnected(ctx context.Context) (ret error) {
	if ctx.Done() != nil {
		if deadline, ok := ctx.Deadline(); ok {
			fd.pfd.SetWriteDeadline(deadline)
			defer fd.pfd.SetWriteDeadline(noDeadline)
		}
		stop := context.AfterFunc(ctx, func() {
			// Make WaitWrite give up.
			fd.pfd.SetWriteDeadline(aLongTimeAgo)
		})
		defer func() {
			// If ctx ended just as the connection opened, its write deadline has passed and it is unusable.
			if !stop() && ret == nil {
				ret = mapErr(ctx.Err())
			}
		}()
	}
	if err := fd.pfd.WaitWrite(); err != nil {
		select {
		case <-ctx.Done():
			return mapErr(ctx.Err())
		default:
		}
		return err
	}
	return simError("connect", sim_sock_error(int32(fd.pfd.Sysfd)))
}

func simFD(sysfd, family, sotype int, net string) *netFD {
	stream := sotype == syscall.SOCK_STREAM
	return &netFD{pfd: poll.FD{Sysfd: sysfd, IsStream: stream, ZeroReadIsEOF: stream}, family: family, sotype: sotype, net: net}
}

// accept waits for a connection.
func (fd *netFD) accept() (*netFD, error) {
	sysfd, _, call, err := fd.pfd.Accept()
	if err != nil {
		if call != "" {
			err = wrapSyscallError(call, err)
		}
		return nil, err
	}
	connection := simFD(sysfd, fd.family, fd.sotype, fd.net)
	connection.isConnected = true
	if err := connection.init(); err != nil {
		connection.Close()
		return nil, err
	}
	if fd.family == syscall.AF_UNIX {
		connection.setAddr(fd.laddr, &UnixAddr{Net: fd.net})
	} else {
		connection.setAddr(connection.names())
	}
	return connection, nil
}

// newPollFD is called by file_wasip1.go to convert a file to a network file descriptor.
func newPollFD(net string, pfd poll.FD) *netFD {
	fd := &netFD{pfd: pfd, family: syscall.AF_INET, sotype: syscall.SOCK_STREAM, net: net}
	if net == "udp" {
		fd.sotype = syscall.SOCK_DGRAM
	}
	fd.laddr, fd.raddr = fd.names()
	return fd
}

func (fd *netFD) dup() (*os.File, error) { return nil, os.NewSyscallError("dup", syscall.ENOSYS) }

func sysSocket(family, sotype, proto int) (int, error) {
	return 0, os.NewSyscallError("socket", syscall.ENOSYS)
}
