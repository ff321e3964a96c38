package main

import (
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
)

// endAtSecondSignal ends the process at the second Ctrl-C or SIGTERM, whatever it does then, until stop is called. The
// first one ends the command's context, which a guest that computes without a pause notices only when its limit of work
// is reached. It is for commands that start no processes: those would be left behind.
func endAtSecondSignal(stderr io.Writer) (stop func()) {
	signals, over := make(chan os.Signal, 2), make(chan struct{})
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go awaitSecond(signals, over, stderr, os.Exit)
	return func() {
		signal.Stop(signals)
		close(over)
	}
}

// outliveReaders keeps the process from being ended by a write that nobody reads any more, as in muster up etcd | head,
// until stop is called; the write fails. It is for commands that start processes: those would be left behind.
func outliveReaders() (stop func()) {
	unread := make(chan os.Signal, 1)
	signal.Notify(unread, syscall.SIGPIPE)
	return func() { signal.Stop(unread) }
}

// awaitSecond prints at the first signal what a second one will do. At the second it does that.
func awaitSecond(signals <-chan os.Signal, over <-chan struct{}, stderr io.Writer, exit func(int)) {
	for count := 1; ; count++ {
		select {
		case <-over:
			return
		case <-signals:
		}
		if count == 2 {
			fmt.Fprintln(stderr, "muster: interrupted twice: ended at once")
			exit(exitFailed)
			return
		}
		fmt.Fprintln(stderr, "muster: interrupted: coming to an end; once more ends it at once")
	}
}
