package main

import (
	"encoding/binary"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

func init() {
	programs["counters"] = counters
	programs["polling"] = polling
	programs["epoll"] = epolling
}

func addCount(fd int, n uint64) error {
	_, err := unix.Write(fd, binary.NativeEndian.AppendUint64(nil, n))
	return err
}

func takeCount(fd int) (uint64, error) {
	var b [8]byte
	_, err := unix.Read(fd, b[:])
	return binary.NativeEndian.Uint64(b[:]), err
}

func setTimer(fd, flags int, value, interval time.Duration) {
	mustDo(unix.TimerfdSettime(fd, flags, &unix.ItimerSpec{
		Value: unix.NsecToTimespec(int64(value)), Interval: unix.NsecToTimespec(int64(interval)),
	}, nil))
}

func counters() {
	fd := must(unix.Eventfd(2, unix.EFD_NONBLOCK))
	mustDo(addCount(fd, 3))
	say("sum", outcome(takeCount(fd)), outcome(takeCount(fd)))
	say("limits", addCount(fd, 1<<64-1), addCount(fd, 1<<64-2), addCount(fd, 1))
	say("short buffers", outcome(unix.Read(fd, make([]byte, 7))), outcome(unix.Write(fd, make([]byte, 7))))
	fd = must(unix.Eventfd(0, unix.EFD_SEMAPHORE))
	afterMoment(func() { mustDo(addCount(fd, 2)) })
	say("semaphore", outcome(takeCount(fd)), outcome(takeCount(fd)))

	timer := must(unix.TimerfdCreate(unix.CLOCK_MONOTONIC, 0))
	began := time.Now()
	setTimer(timer, 0, moment, 0)
	say("once", outcome(takeCount(timer)), time.Since(began) >= moment)
	setTimer(timer, 0, time.Millisecond, time.Millisecond)
	time.Sleep(moment)
	say("expirations add up", must(takeCount(timer)) >= 19)
	setTimer(timer, 0, time.Hour, time.Minute)
	var state unix.ItimerSpec
	mustDo(unix.TimerfdGettime(timer, &state))
	say("state", state.Interval.Sec, time.Duration(state.Value.Nano()).Round(time.Minute))
	say("no writing", addCount(timer, 1))

	timer = must(unix.TimerfdCreate(unix.CLOCK_REALTIME, unix.TFD_NONBLOCK))
	say("stopped", outcome(takeCount(timer)))
	due := time.Now().Add(moment)
	setTimer(timer, unix.TFD_TIMER_ABSTIME, time.Duration(due.UnixNano()), 0)
	say("through Go's poller", outcome(os.NewFile(uintptr(timer), "timer").Read(make([]byte, 8))),
		!time.Now().Round(0).Before(due))
}

// conditions returns what poll reports of a descriptor after a moment.
func conditions(fd int) string {
	time.Sleep(moment / 4)
	entries := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN | unix.POLLOUT | unix.POLLRDHUP}}
	uninterrupted(func() (int, error) { return unix.Poll(entries, 0) })
	return fmt.Sprintf("%#x", entries[0].Revents)
}

// uninterrupted repeats a call that one of the Go runtime's own signals has interrupted.
func uninterrupted(call func() (int, error)) int {
	for {
		if n, err := call(); err != unix.EINTR {
			return must(n, err)
		}
	}
}

func polling() {
	r, w := rawPipe(unix.O_NONBLOCK)
	say("empty pipe", conditions(r), conditions(w), conditions(999))
	entries := []unix.PollFd{{Fd: -1}, {Fd: int32(r), Events: unix.POLLIN}}
	began := time.Now()
	say("poll times out", uninterrupted(func() (int, error) { return unix.Poll(entries, 20) }),
		time.Since(began) >= moment)
	afterMoment(func() { must(unix.Write(w, make([]byte, 100_000))) })
	say("poll wakes", uninterrupted(func() (int, error) { return unix.Poll(entries, -1) }), entries[1].Revents)
	say("full pipe", conditions(r), conditions(w))
	mustDo(unix.Close(w))
	say("no writer", conditions(r))
	r, w = rawPipe(0)
	mustDo(unix.Close(r))
	say("no reader", conditions(w))

	r, w = rawPipe(0)
	var readable, writable unix.FdSet
	selectFor := func(timeout time.Duration, writers *unix.FdSet) int {
		readable.Set(r)
		limit := unix.NsecToTimeval(int64(timeout))
		return uninterrupted(func() (int, error) { return unix.Select(w+1, &readable, writers, nil, &limit) })
	}
	say("select times out", selectFor(moment, nil), readable.IsSet(r))
	writable.Set(w)
	say("select", selectFor(time.Hour, &writable), readable.IsSet(r), writable.IsSet(w))
	afterMoment(func() { writeText(w, "x") })
	say("select wakes", selectFor(time.Hour, nil), readable.IsSet(r))

	l, address := rawListener(nil)
	near := rawSocket(unix.SOCK_STREAM)
	say("new sockets", conditions(l), conditions(near), conditions(rawSocket(unix.SOCK_DGRAM)))
	mustDo(unix.Connect(near, address))
	say("connected", conditions(l), conditions(near))
	far := rawAccept(l)
	pair := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	for _, ends := range [][2]int{{near, far}, pair} {
		near, far := ends[0], ends[1]
		writeText(near, "x")
		say("data", conditions(far))
		mustDo(unix.Shutdown(near, unix.SHUT_WR))
		say("half closed", conditions(near), conditions(far))
		mustDo(unix.Close(far))
		say("reset", conditions(near), outcome(readText(near)), conditions(near))
	}
}

type epoll int

func newEpoll() epoll { return epoll(must(unix.EpollCreate1(unix.EPOLL_CLOEXEC))) }

// control uses tag as the event's data.
func (e epoll) control(operation, fd int, events uint32, tag int32) error {
	return unix.EpollCtl(int(e), operation, fd, &unix.EpollEvent{Events: events, Fd: tag})
}

// wait returns up to room events as TAG:EVENTS.
func (e epoll) wait(room, milliseconds int) (found []string) {
	events := make([]unix.EpollEvent, room)
	n := uninterrupted(func() (int, error) { return unix.EpollWait(int(e), events, milliseconds) })
	for _, event := range events[:n] {
		found = append(found, fmt.Sprintf("%d:%#x", event.Fd, event.Events))
	}
	return found
}

func epolling() {
	const add, change, remove = unix.EPOLL_CTL_ADD, unix.EPOLL_CTL_MOD, unix.EPOLL_CTL_DEL
	for _, mode := range []uint32{0, unix.EPOLLET, unix.EPOLLONESHOT} {
		e := newEpoll()
		r, w := rawPipe(0)
		near, far := rawConnection(nil)
		for _, ends := range [][2]int{{w, r}, {near, far}} {
			mustDo(e.control(add, ends[1], unix.EPOLLIN|mode, 1))
			afterMoment(func() { writeText(ends[0], "a") })
			say(fmt.Sprintf("mode %#x", mode), e.wait(8, -1), e.wait(8, 0))
			writeText(ends[0], "b")
			say("more data", e.wait(8, 20))
			mustDo(e.control(change, ends[1], unix.EPOLLIN|mode, 2))
			say("changed", e.wait(8, 0))
			mustDo(e.control(remove, ends[1], 0, 0))
			say("removed", e.wait(8, 0))
		}
	}

	e := newEpoll()
	a, b := must(unix.Eventfd(1, 0)), must(unix.Eventfd(1, 0))
	mustDo(e.control(add, a, unix.EPOLLIN, 1))
	mustDo(e.control(add, b, unix.EPOLLIN, 2))
	say("in turns", e.wait(1, 0), e.wait(1, 0), e.wait(1, 0))
	enter()
	file := must(unix.Open("file", unix.O_RDWR|unix.O_CREAT, 0o644))
	say("errors", e.control(add, a, 0, 0), e.control(change, must(unix.Dup(b)), 0, 0), e.control(add, file, 0, 0),
		e.control(add, int(e), 0, 0), e.control(add, 999, 0, 0))
	mustDo(unix.Close(a))
	mustDo(unix.Close(b))
	say("a duplicate keeps the watch", e.wait(8, 0))

	outer, inner := newEpoll(), newEpoll()
	timer := must(unix.TimerfdCreate(unix.CLOCK_MONOTONIC, 0))
	mustDo(outer.control(add, int(inner), unix.EPOLLIN, 1))
	mustDo(inner.control(add, timer, unix.EPOLLIN, 2))
	say("loop", inner.control(add, int(outer), unix.EPOLLIN, 0))
	setTimer(timer, 0, moment, 0)
	say("nested", outer.wait(8, -1), inner.wait(8, 0))

	e = newEpoll()
	near, far := rawConnection(nil)
	mustDo(unix.SetNonblock(near, true))
	mustDo(e.control(add, near, unix.EPOLLIN|unix.EPOLLOUT|unix.EPOLLRDHUP|unix.EPOLLET, 1))
	say("writable", e.wait(8, 0), e.wait(8, 0))
	buffer := make([]byte, 100_000)
	for waiting := true; waiting; waiting = len(e.wait(8, 100)) > 0 {
		for err := error(nil); err == nil; {
			_, err = unix.Write(near, buffer)
		}
	}
	go func() {
		for n := 1; n > 0; {
			n, _ = unix.Read(far, buffer)
		}
	}()
	say("writable again", e.wait(8, -1))
	mustDo(e.control(change, near, unix.EPOLLIN|unix.EPOLLRDHUP|unix.EPOLLET, 1))
	mustDo(unix.Shutdown(far, unix.SHUT_WR))
	say("the peer has finished", e.wait(8, -1))
}
