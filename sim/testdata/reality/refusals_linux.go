package main

import (
	"fmt"
	"os"
	"os/signal"
	"time"

	"golang.org/x/sys/unix"
)

func init() {
	programs["broken-pipes"] = brokenPipes
	programs["file-size"] = fileSize
	programs["second-file"] = secondFile
	programs["full-buffers"] = fullBuffers
}

// catch returns a function that reports whether a signal has arrived since its last call.
func catch(s os.Signal) func() bool {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, s)
	return func() bool {
		select {
		case <-signals:
			return true
		case <-time.After(20 * time.Millisecond):
			return false
		}
	}
}

// brokenPipes ends with SIGPIPE, unless its argument says to ignore that.
func brokenPipes() {
	var pipe [2]int
	mustDo(unix.Pipe(pipe[:]))
	unix.Close(pipe[0])
	b := []byte{1}
	say("not handled", errorOf(unix.Write(pipe[1], b)))
	raised := catch(unix.SIGPIPE)
	say("not kept", raised())
	say("pipe", errorOf(unix.Write(pipe[1], b)), raised())
	self := must(unix.Open(os.TempDir(), unix.O_TMPFILE|unix.O_RDWR, 0o600))
	must(unix.Pwrite(self, b, 0))
	say("sendfile", errorOf(unix.Sendfile(pipe[1], self, nil, 1)), raised())
	for _, kind := range []int{unix.SOCK_STREAM, unix.SOCK_DGRAM, unix.SOCK_SEQPACKET} {
		fd := must(unix.Socketpair(unix.AF_UNIX, kind, 0))[0]
		mustDo(unix.Shutdown(fd, unix.SHUT_WR))
		say("unix", kind, errorOf(unix.Write(fd, b)), raised(), unix.Send(fd, b, unix.MSG_NOSIGNAL), raised())
	}
	near, _ := pair(listen())
	near.CloseWrite()
	say("tcp", errorOf(near.Write(b)) != nil, raised())

	mustDo(unix.Dup3(pipe[1], 2, 0))
	say("standard error", errorOf(fmt.Fprintln(os.Stderr)), raised())
	if signal.Reset(); os.Args[2] == "ignore" {
		signal.Ignore(unix.SIGPIPE)
	}
	say("alive", errorOf(fmt.Fprintln(os.Stderr)))
}

func fileSize() {
	open := func(flags int) int { return must(unix.Open(os.TempDir(), unix.O_TMPFILE|unix.O_RDWR|flags, 0o600)) }
	fd, large, log, b := open(0), open(0), open(unix.O_APPEND), make([]byte, 100)
	must(unix.Pwrite(large, b, 0))
	mustDo(unix.Setrlimit(unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: 10, Max: 10}))
	say("not handled", unix.Ftruncate(fd, 11))
	raised := catch(unix.SIGXFSZ)
	say("write", result(unix.Write(fd, b)), raised(), result(unix.Write(fd, b)), raised(), result(unix.Write(fd, nil)))
	say("append", result(unix.Writev(log, [][]byte{b[:4], b[:6], b})), raised(), result(unix.Write(log, b)), raised())
	say("overwrite", result(unix.Pwrite(large, b, 7)), result(unix.Pwrite(large, b[:1], 20)), raised())
	say("truncate", unix.Ftruncate(large, 50), unix.Ftruncate(fd, 10), raised(), unix.Ftruncate(fd, 11), raised())
	say("allocate", unix.Fallocate(fd, 0, 0, 10), raised(), unix.Fallocate(fd, 0, 5, 6), raised())
	say("copy", result(unix.CopyFileRange(large, nil, open(0), nil, 50, 0)), raised())
}

// secondFile makes a second os.File for the descriptor of a connection, and then one for a reused descriptor.
func secondFile() {
	near, far := pair(listen())
	var second *os.File
	must(far.SyscallConn()).Control(func(fd uintptr) { second = os.NewFile(fd, "second") })
	time.AfterFunc(10*time.Millisecond, func() { near.Write([]byte{1}) })
	far.SetDeadline(time.Now().Add(patience))
	say("the first", result(far.Read(make([]byte, 1))))
	say("the second", second.SetDeadline(time.Now()), errorOf(second.Read(make([]byte, 1))))

	var pipe [2]int
	mustDo(unix.Pipe2(pipe[:], unix.O_NONBLOCK))
	mustDo(unix.Dup3(pipe[0], int(second.Fd()), 0))
	reused := os.NewFile(second.Fd(), "reused")
	time.AfterFunc(10*time.Millisecond, func() { unix.Write(pipe[1], []byte{1}) })
	say("reused", reused.SetDeadline(time.Now().Add(patience)), result(reused.Read(make([]byte, 1))))
	say("closed", far.Close(), second.Close())
}

func fullBuffers() {
	near, far := pair(listen())
	defer far.Close()
	near.SetDeadline(time.Now().Add(200 * time.Millisecond))
	n, err := near.Write(make([]byte, 64<<20))
	say("a peer that does not read takes megabytes", n > 2<<20, os.IsTimeout(err))
}
