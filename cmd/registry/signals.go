package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// signals are the requests that the node takes from outside. Each waits until the node is ready for it.
type signals struct {
	// stop ends at SIGTERM or SIGINT.
	stop context.Context
	// members and failpoints both receive SIGHUP. usage receives SIGUSR1.
	members, failpoints, usage chan os.Signal
}

// catchSignals installs the handlers. Without a handler, a signal kills the process or is lost. So this must come
// before anything that can take time, such as reading a file, and the handlers stay until the process exits.
func catchSignals() signals {
	catch := func(wanted os.Signal) chan os.Signal {
		received := make(chan os.Signal, 1)
		signal.Notify(received, wanted)
		return received
	}
	s := signals{members: catch(syscall.SIGHUP), failpoints: catch(syscall.SIGHUP), usage: catch(syscall.SIGUSR1)}
	s.stop, _ = signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	return s
}

// releaseHangup restores the default effect of SIGHUP, so that a node with nothing to reload ends with its terminal.
func (s signals) releaseHangup() {
	signal.Stop(s.members)
	signal.Stop(s.failpoints)
}
