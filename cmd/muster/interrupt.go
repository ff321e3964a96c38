package main

import (
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"muster/checker/exit"
)

// endAtSecondSignal makes a second Ctrl-C or SIGTERM exit the process, until stop is called. The first signal
// cancels the command's context. That stops all guests at once, but the command still reports what has finished.
// Commands that start processes must not use it: they must stop them in order.
func endAtSecondSignal(stderr io.Writer) (stop func()) {
	signals, over := make(chan os.Signal, 2), make(chan struct{})
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go awaitSecond(signals, over, stderr, quit)
	return func() {
		signal.Stop(signals)
		close(over)
	}
}

// secondSignal returns a channel that the second Ctrl-C or SIGTERM closes, until stop is called.
func secondSignal() (second <-chan struct{}, stop func()) {
	signals, twice, over := make(chan os.Signal, 2), make(chan struct{}), make(chan struct{})
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		var first time.Time
		for {
			select {
			case <-over:
				return
			case <-signals:
			}
			if first.IsZero() {
				first = time.Now()
			} else if time.Since(first) > sameSignal {
				close(twice)
				return
			}
		}
	}()
	return twice, func() {
		signal.Stop(signals)
		close(over)
	}
}

// sameSignal is the time within which two signals count as one. Programs such as timeout send theirs twice.
const sameSignal = 100 * time.Millisecond

// awaitSecond prints a notice at the first signal and calls quit at the second.
func awaitSecond(signals <-chan os.Signal, over <-chan struct{}, stderr io.Writer, quit func(int)) {
	for count := 1; ; count++ {
		select {
		case <-over:
			return
		case <-signals:
		}
		if count == 2 {
			fmt.Fprintln(stderr, "muster: interrupted twice: exiting at once")
			quit(exit.Failed)
			return
		}
		fmt.Fprintln(stderr, "muster: interrupted: shutting down; interrupt again to exit at once")
	}
}

// startProcesses names the commands that must stop their processes and undo their faults, however long that takes.
var startProcesses = []string{"live", "up", "registries"}

// shutdownLimit is how long any other command may take to end after SIGTERM or SIGHUP. Docker kills after 10 s.
const shutdownLimit = 8 * time.Second

// notifyTermination relays the signals apart from Ctrl-C, whose sender can press it again.
func notifyTermination(ending []os.Signal) <-chan os.Signal {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals,
		slices.DeleteFunc(slices.Clone(ending), func(s os.Signal) bool { return s == os.Interrupt })...)
	return signals
}

// awaitDeadline calls quit shutdownLimit after a signal. Compiling and reading do not watch for cancellation.
func awaitDeadline(signals <-chan os.Signal, stderr io.Writer, quit func(int)) {
	<-signals
	time.Sleep(shutdownLimit)
	go fmt.Fprintf(stderr, "muster: interrupted: still busy after %v; exiting at once\n", shutdownLimit)
	time.Sleep(100 * time.Millisecond) // the write may block on a full pipe
	quit(exit.Failed)
}
