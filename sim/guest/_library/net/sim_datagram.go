//go:build wasip1

package net

import (
	"os"
	"runtime"
	"syscall"
	"unsafe"
)

// receive reads one datagram. The flags report whether it was larger than p.
func (fd *netFD) receive(call string, p []byte) (n, flags int, from simName, err error) {
	var errno, received uint32
	err = fd.pfd.RawRead(func(sysfd uintptr) bool {
		errno = sim_sock_receive_from(int32(sysfd), unsafe.Pointer(unsafe.SliceData(p)), uint32(len(p)), &from, &received)
		return syscall.Errno(errno) != syscall.EAGAIN
	})
	runtime.KeepAlive(fd)
	if err == nil {
		err = simError(call, errno)
	}
	if int(received) > len(p) {
		return len(p), simTruncated, from, err
	}
	return int(received), 0, from, err
}

// send writes one datagram. If to is nil, it goes to the connected peer.
func (fd *netFD) send(call string, p []byte, to *simName) (n int, err error) {
	var errno, sent uint32
	err = fd.pfd.RawWrite(func(sysfd uintptr) bool {
		errno = sim_sock_send_to(int32(sysfd), unsafe.Pointer(unsafe.SliceData(p)), uint32(len(p)), to, &sent)
		return syscall.Errno(errno) != syscall.EAGAIN
	})
	runtime.KeepAlive(fd)
	if err == nil {
		err = simError(call, errno)
	}
	return int(sent), err
}

func (fd *netFD) readFrom(p []byte) (n int, sa syscall.Sockaddr, err error) {
	n, _, from, err := fd.receive(readFromSyscallName, p)
	if err != nil {
		return n, nil, err
	}
	inet := from.inet4()
	return n, &inet, nil
}

func (fd *netFD) readFromInet4(p []byte, sa *syscall.SockaddrInet4) (n int, err error) {
	n, _, from, err := fd.receive(readFromSyscallName, p)
	*sa = from.inet4()
	return n, err
}

func (fd *netFD) readFromInet6(p []byte, sa *syscall.SockaddrInet6) (n int, err error) {
	return 0, os.NewSyscallError(readFromSyscallName, syscall.EAFNOSUPPORT)
}

func (fd *netFD) readMsg(p []byte, oob []byte, flags int) (n, oobn, retflags int, sa syscall.Sockaddr, err error) {
	n, retflags, from, err := fd.receive(readMsgSyscallName, p)
	if err != nil {
		return n, 0, 0, nil, err
	}
	inet := from.inet4()
	return n, 0, retflags, &inet, nil
}

func (fd *netFD) readMsgInet4(p []byte, oob []byte, flags int, sa *syscall.SockaddrInet4) (n, oobn, retflags int, err error) {
	n, retflags, from, err := fd.receive(readMsgSyscallName, p)
	*sa = from.inet4()
	return n, 0, retflags, err
}

func (fd *netFD) readMsgInet6(p []byte, oob []byte, flags int, sa *syscall.SockaddrInet6) (n, oobn, retflags int, err error) {
	return 0, 0, 0, os.NewSyscallError(readMsgSyscallName, syscall.EAFNOSUPPORT)
}

func (fd *netFD) writeTo(p []byte, sa syscall.Sockaddr) (n int, err error) {
	inet, ok := sa.(*syscall.SockaddrInet4)
	if !ok {
		return 0, os.NewSyscallError(writeToSyscallName, syscall.EAFNOSUPPORT)
	}
	return fd.writeToInet4(p, inet)
}

func (fd *netFD) writeToInet4(p []byte, sa *syscall.SockaddrInet4) (n int, err error) {
	to := simNameOfInet4(sa)
	return fd.send(writeToSyscallName, p, &to)
}

func (fd *netFD) writeToInet6(p []byte, sa *syscall.SockaddrInet6) (n int, err error) {
	return 0, os.NewSyscallError(writeToSyscallName, syscall.EAFNOSUPPORT)
}

func (fd *netFD) writeMsg(p []byte, oob []byte, sa syscall.Sockaddr) (n int, oobn int, err error) {
	inet, _ := sa.(*syscall.SockaddrInet4)
	return fd.writeMsgInet4(p, oob, inet)
}

func (fd *netFD) writeMsgInet4(p []byte, oob []byte, sa *syscall.SockaddrInet4) (n int, oobn int, err error) {
	if len(oob) > 0 {
		return 0, 0, os.NewSyscallError(writeMsgSyscallName, syscall.ENOTSUP)
	}
	if sa == nil {
		n, err = fd.send(writeMsgSyscallName, p, nil)
		return n, 0, err
	}
	to := simNameOfInet4(sa)
	n, err = fd.send(writeMsgSyscallName, p, &to)
	return n, 0, err
}

func (fd *netFD) writeMsgInet6(p []byte, oob []byte, sa *syscall.SockaddrInet6) (n int, oobn int, err error) {
	return 0, 0, os.NewSyscallError(writeMsgSyscallName, syscall.EAFNOSUPPORT)
}
