package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"

	"muster/registries/leftovers"
)

// confinement guards the clean-up of this process. Once the process is ending, its mutex stays locked.
var confinement struct {
	sync.Mutex
	release func() error
}

// confine makes cleanUp remove the temporary files, processes and networks that arise from now on.
func confine() {
	confinement.Lock()
	defer confinement.Unlock()
	confinement.release = leftovers.Confine()
}

// cleanUp removes what this process has left, and then calls end. A fatal error, a panic outside the main goroutine and
// a signal that is not handled bypass it, and leave the work to a later command.
func cleanUp(end func()) {
	confinement.Lock()
	defer confinement.Unlock()
	if release := confinement.release; release != nil {
		confinement.release = nil
		if err := release(); err != nil {
			fmt.Fprintf(os.Stderr, "muster: warning: the clean-up failed: %v\n", err)
		}
	}
	end()
}

// quit cleans up and exits.
func quit(code int) { cleanUp(func() { os.Exit(code) }) }

// outliveReaders turns SIGPIPE into a write error, so that muster up etcd | head does not orphan its nodes.
func outliveReaders() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }

// vitalStream is a standard stream without whose reader the process ends, as in muster trace RUN | head.
type vitalStream struct{ file *os.File }

func (s vitalStream) Write(text []byte) (n int, err error) {
	if n, err = s.file.Write(text); errors.Is(err, syscall.EPIPE) {
		cleanUp(func() {
			signal.Reset(syscall.SIGPIPE)
			_, _ = s.file.Write(text) // dies of the signal, which shells expect and do not report
		})
	}
	return n, err
}

// Unwrap lets package terminal see the file.
func (s vitalStream) Unwrap() io.Writer { return s.file }
