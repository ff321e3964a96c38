//go:build wasip1

package runtime

import "unsafe"

// _NSIG is one more than the highest signal that the simulator sends.
const _NSIG = 32

// The key of a note is one of these, or the g that waits for it.
const (
	noteCleared = 0
	noteWoken   = 1
)

func noteclear(n *note) { n.key = noteCleared }

func notewakeup(n *note) {
	waiting := n.key
	if waiting == noteWoken {
		throw("a note was woken twice")
	}
	n.key = noteWoken
	if waiting != noteCleared {
		netpollAdjustWaiters(-1)
		goready((*g)(unsafe.Pointer(waiting)), 1)
	}
}

// notetsleepg waits without a timeout (ns < 0), for signal handling and profiling. The goroutine counts as waiting for
// I/O, so that a program that only waits for a signal is not reported as deadlocked.
func notetsleepg(n *note, ns int64) bool {
	if ns >= 0 {
		throw("simulated machines have no notes with a timeout")
	}
	if n.key == noteCleared {
		n.key = uintptr(unsafe.Pointer(getg()))
		netpollAdjustWaiters(1)
		gopark(nil, nil, waitReasonZero, traceBlockGeneric, 1)
	}
	return true
}

// machinePause yields to the simulator. It returns when the simulator calls _start again.
func machinePause()

// beforeIdle is called by the scheduler when no goroutine can run. It pauses the program until the next timer is due or
// a file descriptor that a goroutine waits for is ready. If there is nothing to wait for, it returns so that the
// scheduler detects the deadlock.
//
// The time that the scheduler passes is ignored. It overlooks timers that were moved forward, and the scheduler
// corrects that only after this call.
//
//go:yeswritebarrierrec
func beforeIdle(_, _ int64) (gp *g, otherReady bool) {
	pollUntil := getg().m.p.ptr().timers.wakeTime()
	for {
		if machineWake() {
			return nil, true
		}
		if pollUntil == 0 && !netpollAnyWaiters() {
			return nil, false
		}
		machine.until = pollUntil
		machineCheckPause()
		machinePause()
		if machine.inspect == inspectAll { // before any goroutine wakes
			machine.inspect = 0
			machineInspect(inspectAll)
		}
		if machine.reseed != 0 {
			machine.reseed = 0
			machineReseed()
		}
		// Timers usually come before sockets. With both in the run queue, the shuffle decides.
		woken := machine.shuffle != 0 && machineWake()
		if machine.inspect == inspectStuck {
			machine.inspect, woken = 0, true
			go machineInspectStuck()
		}
		if machine.signals != 0 {
			machineSignals()
			return nil, true
		}
		if woken || pollUntil != 0 && nanotime() >= pollUntil {
			return nil, true
		}
	}
}

// machineWake queues the goroutines whose file descriptors are ready, and reports whether there were any.
func machineWake() bool {
	if machine.ready == 0 {
		return false
	}
	list, delta := netpoll(0)
	if list.empty() {
		return false
	}
	injectglist(&list)
	netpollAdjustWaiters(delta)
	return true
}

// Signals that end a Go program unless it handles or ignores them, by Linux's numbers. It discards the others.
const (
	// HUP, INT and TERM
	killingSignals = 1<<1 | 1<<2 | 1<<15
	// QUIT, ILL, TRAP, ABRT, BUS, FPE, SEGV, STKFLT and SYS
	throwingSignals = 1<<3 | 1<<4 | 1<<5 | 1<<6 | 1<<7 | 1<<8 | 1<<11 | 1<<16 | 1<<31
)

// machineSignals passes signals to os/signal.
func machineSignals() {
	for signal := uint32(1); signal < _NSIG; signal++ {
		switch bit := int64(1) << signal; {
		case machine.signals&bit == 0 || sigsend(signal) || signal_ignored(signal):
		case bit&killingSignals != 0:
			exit(128 + int32(signal)) // as a shell reports it
		case bit&throwingSignals != 0:
			print("fatal error: unhandled signal ", signal, "\n")
			exit(2)
		}
	}
	machine.signals = 0
}

// os_sigpipe is called after a write to standard output or error has failed with EPIPE.
//
//go:linkname os_sigpipe os.sigpipe
func os_sigpipe() {
	const signal = 13
	if !signal_ignored(signal) && !sigsend(signal) {
		exit(128 + signal)
	}
}
