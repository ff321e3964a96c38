//go:build linux

package main

import (
	"fmt"
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

// localSockets makes random calls on Unix sockets or pipes that do not block. The kernel finishes each before it
// returns, so every result is determined while no buffer is full.
func localSockets(p *part) {
	l := &local{part: p, socketType: pick(p, 0, unix.SOCK_STREAM, unix.SOCK_DGRAM, unix.SOCK_SEQPACKET)}
	p.record("type", l.socketType)
	l.path = p.folder()
	defer os.RemoveAll(l.path)
	var err error
	l.epoll, err = unix.EpollCreate1(0)
	p.must(err)
	for range 10 + p.IntN(50) {
		if len(l.open) == 0 || p.oneIn(20) {
			l.create()
		}
		i := p.IntN(len(l.open))
		switch {
		case p.oneIn(8):
			l.useEpoll(i)
		case l.socketType != 0 && p.oneIn(3):
			l.useAddress(l.open[i])
		default:
			l.use(i)
		}
		for _, d := range l.open {
			inspect(p, d.name, d.fd)
		}
	}
}

type local struct {
	*part
	socketType  int // 0 for pipes
	path        string
	epoll       int
	open        []named
	made, sends int
}

// named is a descriptor with a name that is the same on every machine.
type named struct {
	name string
	fd   int
}

// maxSends is below net.unix.max_dgram_qlen, and below the number of a pipe's pages.
const maxSends = 9

func (l *local) add(fd int) string {
	l.made++
	l.open = append(l.open, named{fmt.Sprint("d", l.made), fd})
	return l.open[len(l.open)-1].name
}

func (l *local) create() {
	var ends [2]int
	var err error
	switch {
	case l.socketType == 0:
		err = unix.Pipe2(ends[:], unix.O_NONBLOCK)
	case l.oneIn(2):
		ends, err = unix.Socketpair(unix.AF_UNIX, l.socketType|unix.SOCK_NONBLOCK, 0)
	default:
		l.createUnconnected()
		return
	}
	l.must(err)
	l.record("pair", l.add(ends[0]), l.add(ends[1]))
}

// createUnconnected makes a socket that is ready for connections or datagrams, and two that are not bound.
func (l *local) createUnconnected() {
	for i := range 3 {
		fd, err := unix.Socket(unix.AF_UNIX, l.socketType|unix.SOCK_NONBLOCK, 0)
		l.must(err)
		l.record("socket", l.add(fd))
		if i == 0 {
			l.record("bind a", unix.Bind(fd, l.address("a")), "listen", unix.Listen(fd, l.IntN(3)))
		}
	}
}

func (l *local) address(name string) *unix.SockaddrUnix {
	return &unix.SockaddrUnix{Name: l.path + "/" + name}
}

func (l *local) use(i int) {
	d := l.open[i]
	switch l.IntN(16) {
	case 14:
		if to := pick(l.part, l.open...); l.sends < maxSends {
			n, err := unix.Splice(d.fd, nil, to.fd, nil, l.IntN(9), unix.SPLICE_F_NONBLOCK)
			l.record(d.name, "splice to", to.name, outcome(n, err))
			l.sent(err)
		}
	case 15:
		buffer := make([]byte, pick(l.part, 0, 3, 64))
		n, err := unix.Readv(d.fd, [][]byte{buffer[:len(buffer)/2], buffer[len(buffer)/2:]})
		l.record(d.name, "readv", len(buffer), filled(buffer, n, err))
	case 0, 1, 2, 3:
		if text := l.text(8); l.sends < maxSends {
			n, err := unix.Write(d.fd, text)
			l.record(d.name, "write", len(text), outcome(n, err))
			l.sent(err)
		}
	case 4, 5, 6, 7, 8:
		receive(l.part, d.name, d.fd, 0, 0, unix.MSG_PEEK, unix.MSG_TRUNC, unix.MSG_WAITALL)
	case 9, 10:
		how := l.IntN(3)
		l.record(d.name, "shutdown", how, unix.Shutdown(d.fd, how))
	case 11:
		// A registration would outlive the descriptor if it has a duplicate, and meet whichever gets its number.
		l.record(d.name, "close", unix.EpollCtl(l.epoll, unix.EPOLL_CTL_DEL, d.fd, nil), unix.Close(d.fd))
		l.open = slices.Delete(l.open, i, i+1)
	case 12:
		takeError(l.part, d.name, d.fd)
	case 13:
		fd, err := unix.Dup(d.fd)
		l.must(err)
		l.record(d.name, "dup", l.add(fd))
	}
}

// useEpoll changes what is watched, and takes the events. It has no EPOLLET, with which Linux may report more.
func (l *local) useEpoll(i int) {
	d, change := l.open[i], pick(l.part, unix.EPOLL_CTL_ADD, unix.EPOLL_CTL_ADD, unix.EPOLL_CTL_MOD, unix.EPOLL_CTL_DEL)
	wanted := pick[uint32](l.part, 0, unix.EPOLLIN, unix.EPOLLOUT, unix.EPOLLIN|unix.EPOLLOUT|unix.EPOLLRDHUP) |
		pick[uint32](l.part, 0, 0, unix.EPOLLONESHOT)
	err := unix.EpollCtl(l.epoll, change, d.fd, &unix.EpollEvent{Events: wanted, Fd: int32(i)})
	l.record(d.name, "epoll_ctl", change, fmt.Sprintf("%#x", wanted), err)
	events := make([]unix.EpollEvent, 64)
	n, err := unix.EpollWait(l.epoll, events, 0)
	l.must(err)
	var ready []string
	for _, e := range events[:n] {
		ready = append(ready, fmt.Sprintf("%d:%#x", e.Fd, e.Events))
	}
	slices.Sort(ready)
	l.record("epoll_wait", ready)
}

func (l *local) sent(err error) {
	if err == nil {
		l.sends++
	}
}

func (l *local) useAddress(d named) {
	switch name := pick(l.part, "a", "a", "a", "b"); l.IntN(10) {
	case 0:
		l.record(d.name, "bind", name, unix.Bind(d.fd, l.address(name)))
	case 1:
		backlog := l.IntN(3)
		l.record(d.name, "listen", backlog, unix.Listen(d.fd, backlog))
	case 2, 3, 4:
		l.record(d.name, "connect", name, unix.Connect(d.fd, l.address(name)))
	case 5, 6:
		fd, _, err := unix.Accept4(d.fd, unix.SOCK_NONBLOCK)
		if l.record(d.name, "accept", err); err == nil {
			l.record("accepted", l.add(fd))
		}
	case 7:
		if text := l.text(8); l.sends < maxSends {
			err := unix.Sendto(d.fd, text, 0, l.address(name))
			l.record(d.name, "sendto", name, len(text), err)
			l.sent(err)
		}
	case 8:
		_, err := unix.Getpeername(d.fd)
		l.record(d.name, "getpeername", err)
	case 9:
		l.record("unlink", name, unix.Unlink(l.address(name).Name))
	}
}
