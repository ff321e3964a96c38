package main

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

func init() {
	programs["duplicates"] = duplicates
	programs["os-pipes"] = osPipes
	programs["blocking"] = blockingCalls
	programs["relays"] = relays
}

// moment is long enough for a packet to cross loopback, or for another goroutine to block.
const moment = 20 * time.Millisecond

// afterMoment calls f in the background, once the caller has had time to block.
func afterMoment(f func()) { time.AfterFunc(moment, f) }

// readText reads once.
func readText(fd int) (string, error) {
	buffer := make([]byte, 100)
	n, err := unix.Read(fd, buffer)
	return string(buffer[:max(n, 0)]), err
}

func writeText(fd int, text string) { must(unix.Write(fd, []byte(text))) }

// outcome joins the results of a call, so that they can be one argument among others.
func outcome[T any](value T, err error) string { return fmt.Sprint(value, " ", err) }

func rawPipe(flags int) (r, w int) {
	var fds [2]int
	mustDo(unix.Pipe2(fds[:], flags))
	return fds[0], fds[1]
}

func fcntlOf(fd, command, value int) string {
	n, err := unix.FcntlInt(uintptr(fd), command, value)
	return fmt.Sprintf("%#x %v", n, err)
}

func duplicates() {
	enter()
	fd := must(unix.Open("file", unix.O_RDWR|unix.O_CREAT|unix.O_CLOEXEC, 0o644))
	twin := must(unix.Dup(fd))
	writeText(fd, "one ")
	writeText(twin, "two")
	say("shared offset", must(unix.Seek(fd, 0, io.SeekCurrent)))
	say("own close-on-exec", fcntlOf(fd, unix.F_GETFD, 0), fcntlOf(twin, unix.F_GETFD, 0))
	must(unix.FcntlInt(uintptr(twin), unix.F_SETFL, unix.O_APPEND|unix.O_NONBLOCK))
	say("shared flags", fcntlOf(fd, unix.F_GETFL, 0))
	say("from 100", fcntlOf(fd, unix.F_DUPFD_CLOEXEC, 100), fcntlOf(fd, unix.F_DUPFD, 100))
	mustDo(unix.Flock(fd, unix.LOCK_EX))
	other := must(unix.Open("file", unix.O_RDONLY, 0))
	mustDo(unix.Close(fd))
	say("closed twice", unix.Close(fd))
	say("the lock stays", unix.Flock(other, unix.LOCK_EX|unix.LOCK_NB))
	must(unix.Seek(100, 0, io.SeekStart))
	say("unread", outcome(unix.IoctlGetInt(101, unix.TIOCINQ)))
	say("the others stay", outcome(readText(twin)), fcntlOf(100, unix.F_GETFD, 0), fcntlOf(101, unix.F_GETFD, 0))
	for _, fd := range []int{100, twin, 101} {
		mustDo(unix.Close(fd))
	}
	say("the lock goes with the last", unix.Flock(other, unix.LOCK_EX|unix.LOCK_NB))
	say("bad dup3", unix.Dup3(other, other, 0), unix.Dup3(fd, 50, 0), unix.Dup3(other, -1, 0), unix.Dup3(other, 50, 1))
	_, err := unix.IoctlGetTermios(1, unix.TCGETS)
	say("no terminal", err)

	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		number := int(stream.Fd())
		saved := must(unix.Dup(number))
		log := must(os.Create("log"))
		mustDo(unix.Dup3(int(log.Fd()), number, 0))
		mustDo(log.Close())
		fmt.Fprint(stream, "redirected")
		if stream == os.Stderr {
			print(", also by the runtime")
		}
		writeText(saved, "past the redirection\n")
		mustDo(unix.Dup3(saved, number, 0))
		say("log", string(must(os.ReadFile("log"))))
	}

	l := must(net.Listen("tcp4", "127.0.0.1:0")).(*net.TCPListener)
	file := must(l.File())
	mustDo(l.Close())
	second := must(net.FileListener(file))
	mustDo(file.Close())
	say("same address", second.Addr().String() == l.Addr().String())
	dialed := make(chan net.Conn)
	afterMoment(func() { dialed <- must(net.Dial("tcp4", l.Addr().String())) })
	far, near := must(second.Accept()), <-dialed
	file = must(far.(*net.TCPConn).File())
	mustDo(far.Close())
	far = must(net.FileConn(file))
	mustDo(file.Close())
	afterMoment(func() {
		must(near.Write([]byte("through a duplicate")))
		mustDo(near.Close())
	})
	say("read", string(must(io.ReadAll(far))))
}

func osPipes() {
	r, w := rawPipe(unix.O_NONBLOCK)
	say("flags", fcntlOf(r, unix.F_GETFL, 0), fcntlOf(w, unix.F_GETFL, 0), fcntlOf(w, unix.F_GETPIPE_SZ, 0))
	say("empty", outcome(readText(r)))
	say("wrong ends", outcome(readText(w)), outcome(unix.Write(r, []byte("x"))), outcome(unix.Seek(r, 0, 0)))
	say("capacity", outcome(unix.Write(w, make([]byte, 100_000))), outcome(unix.Write(w, []byte("x"))))
	must(unix.Read(r, make([]byte, 100)))
	say("part of a page is no room", outcome(unix.Write(w, []byte("x"))), outcome(unix.IoctlGetInt(r, unix.TIOCINQ)))
	must(unix.Read(r, make([]byte, 3996)))
	say("a page is", outcome(unix.Write(w, make([]byte, 4000))))
	say("small writes stay whole", outcome(unix.Write(w, make([]byte, 200))), outcome(unix.Write(w, make([]byte, 96))))
	say("resize", fcntlOf(w, unix.F_SETPIPE_SZ, 4096), fcntlOf(w, unix.F_SETPIPE_SZ, 100_000))
	say("more room", outcome(unix.Write(w, make([]byte, 100_000))))
	mustDo(unix.Close(r))
	say("no reader", outcome(unix.Write(w, []byte("x"))))

	r, w = rawPipe(0)
	say("writev", outcome(unix.Writev(w, [][]byte{[]byte("ab"), nil, []byte("cde")})))
	pieces := [][]byte{make([]byte, 1), make([]byte, 3)}
	say("readv", outcome(unix.Readv(r, pieces)), string(pieces[0]), string(pieces[1]))
	mustDo(unix.Close(w))
	say("rest, then the end", outcome(readText(r)), outcome(readText(r)))

	reader, writer, err := os.Pipe()
	mustDo(err)
	say("mode", must(reader.Stat()).Mode())
	mustDo(reader.SetReadDeadline(time.Now().Add(moment)))
	say("deadline", outcome(reader.Read(make([]byte, 1))))
	mustDo(reader.SetReadDeadline(time.Time{}))
	sent := bytes.Repeat([]byte("0123456789"), 50_000)
	go func() {
		must(writer.Write(sent))
		mustDo(writer.Close())
	}()
	say("more than fits", bytes.Equal(must(io.ReadAll(reader)), sent))
}

// blockingCalls waits in system calls instead of in Go's poller, while other goroutines go on.
func blockingCalls() {
	reader, writer, err := os.Pipe()
	mustDo(err)
	r, w := int(reader.Fd()), int(writer.Fd())
	say("Fd makes it blocking", fcntlOf(r, unix.F_GETFL, 0))
	afterMoment(func() { writeText(w, "late") })
	say("read", outcome(readText(r)))
	sent, received := bytes.Repeat([]byte("0123456789"), 100_000), make(chan []byte)
	go func() { received <- must(io.ReadAll(reader)) }()
	say("write all to a pipe", outcome(unix.Writev(w, [][]byte{sent[:7], sent[7:]})))
	mustDo(writer.Close())
	say("intact", bytes.Equal(<-received, sent))

	l, address := rawListener(nil)
	timeout := unix.NsecToTimeval(int64(2 * moment))
	mustDo(unix.SetsockoptTimeval(l, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &timeout))
	began := time.Now()
	_, _, err = unix.Accept(l)
	say("accept times out", err, time.Since(began) >= moment)
	mustDo(unix.SetsockoptTimeval(l, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{}))
	near := rawSocket(unix.SOCK_STREAM)
	connected := make(chan error)
	afterMoment(func() { connected <- unix.Connect(near, address) })
	far, _, err := unix.Accept(l)
	say("accept and connect", err, <-connected)

	buffer := make([]byte, len(sent))
	_, _, err = unix.Recvfrom(far, buffer, unix.MSG_DONTWAIT)
	say("MSG_DONTWAIT", err)
	written := make(chan string)
	go func() { written <- outcome(unix.Write(near, sent)) }()
	n, _, err := unix.Recvfrom(far, buffer, unix.MSG_WAITALL)
	say("MSG_WAITALL", n, err, <-written, bytes.Equal(buffer, sent))

	mustDo(unix.SetsockoptTimeval(far, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &timeout))
	began = time.Now()
	say("read times out", outcome(readText(far)), time.Since(began) >= moment)
	writeText(near, "half")
	n, _, err = unix.Recvfrom(far, buffer, unix.MSG_WAITALL)
	say("with what it has", n, err)
	mustDo(unix.SetsockoptTimeval(near, unix.SOL_SOCKET, unix.SO_SNDTIMEO, &timeout))
	for err == nil {
		_, err = unix.Write(near, sent)
	}
	say("write times out", err)
	mustDo(unix.SetsockoptLinger(near, unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1, Linger: 60}))
	began = time.Now()
	time.AfterFunc(3*moment, func() {
		for n := 1; n != 0; {
			n, _ = unix.Read(far, buffer)
		}
	})
	say("close lingers until the peer reads", unix.Close(near), time.Since(began) >= 3*moment,
		time.Since(began) < time.Minute)

	afterMoment(func() { mustDo(unix.Shutdown(l, unix.SHUT_RDWR)) })
	_, _, err = unix.Accept(l)
	say("shutdown ends accept", err, unix.Connect(rawSocket(unix.SOCK_STREAM), address))
}

// relays copies with sendfile and splice, directly and through io.Copy.
func relays() {
	enter()
	content := bytes.Repeat([]byte("0123456789"), 100_000)
	mustDo(os.WriteFile("source", content, 0o644))
	source := must(unix.Open("source", unix.O_RDONLY, 0))
	r, w := rawPipe(unix.O_NONBLOCK)
	offset := int64(3)
	say("sendfile at an offset", outcome(unix.Sendfile(w, source, &offset, 4)), outcome(readText(r)))
	say("offsets", offset, must(unix.Seek(source, 0, io.SeekCurrent)))
	say("sendfile", outcome(unix.Sendfile(w, source, nil, 5)), must(unix.Seek(source, 0, io.SeekCurrent)))
	target := must(unix.Open("target", unix.O_WRONLY|unix.O_CREAT|unix.O_SYNC, 0o644))
	say("splice to a file", outcome(unix.Splice(r, nil, target, nil, 3, 0)), outcome(readText(r)))
	say("target", string(must(os.ReadFile("target"))))
	say("splice of nothing", outcome(unix.Splice(r, nil, target, nil, 3, unix.SPLICE_F_NONBLOCK)))
	say("splice without a pipe", outcome(unix.Splice(source, nil, target, nil, 3, 0)))
	say("offset in a pipe", outcome(unix.Splice(r, &offset, target, nil, 3, 0)))

	// From a file to a connection, on to another, and into a file.
	l := must(net.Listen("tcp4", "127.0.0.1:0"))
	first, firstEnd := must(net.Dial("tcp4", l.Addr().String())), must(l.Accept())
	second, secondEnd := must(net.Dial("tcp4", l.Addr().String())), must(l.Accept())
	pass := func(to io.WriteCloser, from io.Reader) {
		must(io.Copy(to, from))
		mustDo(to.Close())
	}
	go pass(first, must(os.Open("source")))
	go pass(second, firstEnd)
	pass(must(os.Create("copy")), secondEnd)
	say("copied", bytes.Equal(must(os.ReadFile("copy")), content))
}
