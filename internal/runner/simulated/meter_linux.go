package simulated

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// meter measures the user and system time of the thread that runs a world. This includes the guests' garbage
// collection, but not muster's own, which runs on other threads.
type meter struct {
	running bool
	began   time.Duration
	spent   time.Duration
}

// start starts measuring, and locks the goroutine to its thread until stop.
func (m *meter) start() {
	if !m.running {
		runtime.LockOSThread()
		m.running, m.began = true, threadTime()
	}
}

// stop stops measuring and returns the total so far.
func (m *meter) stop() time.Duration {
	if m.running {
		m.running, m.spent = false, m.spent+threadTime()-m.began
		runtime.UnlockOSThread()
	}
	return m.spent
}

func threadTime() time.Duration {
	var usage unix.Rusage
	if unix.Getrusage(unix.RUSAGE_THREAD, &usage) != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
