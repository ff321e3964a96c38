//go:build linux

package main

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// outcome describes the result of a system call that returns a number.
func outcome[N int | int64](n N, err error) string {
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(n)
}

// filled describes the result of a system call that has filled a buffer.
func filled(buffer []byte, n int, err error) string {
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d %q", n, buffer[:min(n, len(buffer))])
}

// poll returns the events of a descriptor. The timeout is 0 or -1.
func poll(p *part, fd int, events int16, timeout int) int16 {
	for {
		fds := []unix.PollFd{{Fd: int32(fd), Events: events}}
		if _, err := unix.Poll(fds, timeout); err != unix.EINTR {
			p.must(err)
			return fds[0].Revents
		}
	}
}

func awaitEvents(p *part, fd int, events int16) { poll(p, fd, events, -1) }

// inspect records what can be seen of a socket or pipe without changing it.
func inspect(p *part, name string, fd int) {
	const events = unix.POLLIN | unix.POLLOUT | unix.POLLRDHUP
	p.record(name, "events", fmt.Sprintf("%#x", poll(p, fd, events, 0)), "unread", outcome(unread(fd)))
}

func unread(fd int) (int, error) {
	n, err := unix.IoctlGetUint32(fd, unix.SIOCINQ)
	return int(n), err
}

// receive reads from a socket in a drawn way, and returns whether that took something from it.
func receive(p *part, name string, fd int, flags ...int) (taken bool) {
	buffer, flag := make([]byte, pick(p, 0, 1, 4, 64, 64)), pick(p, flags...)
	if p.oneIn(3) {
		n, err := unix.Read(fd, buffer)
		p.record(name, "read", len(buffer), filled(buffer, n, err))
		return err == nil && len(buffer) > 0
	}
	n, _, reported, _, err := unix.Recvmsg(fd, buffer, nil, flag)
	p.record(name, "recvmsg", len(buffer), "flags", flag, filled(buffer, n, err), "reports", reported)
	return err == nil && flag&unix.MSG_PEEK == 0
}

// takeError records and clears the pending error of a socket.
func takeError(p *part, name string, fd int) {
	p.record(name, "SO_ERROR", outcome(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ERROR)))
}
