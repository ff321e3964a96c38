//go:build wasip1

package runtime

import _ "unsafe" // for go:linkname

// Most of Go's scheduler shares work among threads and wakes them. A machine has one, m0, which never gives up its
// processor, and nothing preempts its goroutines.

// schedule runs the next goroutine. It leaves execution traces and deadlocks to Go's own scheduler.
//
//graft:keep scheduleOriginal
func schedule() {
	if m0.locks != 0 {
		throw("schedule: holding locks")
	}
	for !traceEnabled() && !traceShuttingDown() {
		if gp := machineNext(); gp != nil {
			execute(gp, false)
		}
		if _, woken := beforeIdle(0, 0); !woken {
			break
		}
	}
	scheduleOriginal()
}

// machineNext takes a goroutine that can run now, in the order of Go's findRunnable. It returns nil if there is none.
//
//go:yeswritebarrierrec
func machineNext() *g {
	m0.p.ptr().timers.check(0, nil)
	if fingStatus.Load()&(fingWait|fingWake) == fingWait|fingWake {
		ready(wakefing(), 0, true)
	}
	if gcCleanups.needsWake() {
		gcCleanups.wake()
	}
	if !runqempty(nil) {
		gp, _ := runqget(nil)
		return gp
	}
	if machine.ready == 0 || !netpollAnyWaiters() {
		return nil
	}
	list, delta := netpoll(0)
	gp := list.pop()
	if gp != nil {
		injectglist(&list)
		netpollAdjustWaiters(delta)
		casgstatus(gp, _Gwaiting, _Grunnable)
	}
	return gp
}

//go:linkname wakep
func wakep() {}

// goready needs no system stack, because no other thread can see the goroutine while the caller's stack moves.
//
//go:linkname goready
func goready(gp *g, skip int) { ready(gp, skip+1, true) }

// casgstatus does not time goroutines for Go's statistics either. In a test binary each clock read takes time.
//
//go:nosplit
func casgstatus(gp *g, from, to uint32) {
	if !gp.atomicstatus.CompareAndSwap(from, to) {
		systemstack(func() { throw("casgstatus: the goroutine has another status") })
	}
	if from == _Grunning && to == _Gwaiting { // Go notes the time only when it collects garbage
		gp.waitsince = machine.mono
	}
	if gp.bubble != nil {
		systemstack(func() { gp.bubble.changegstatus(gp, from, to) })
	}
}

// The following functions only count locks, because the runtime checks that count. Nothing blocks while it holds one.
// They are small enough to be inlined.

func lock2(*mutex) { m0.locks += mutexMLocksDelta }

func unlock2(*mutex) { m0.locks -= mutexMLocksDelta }

//go:nosplit
func acquirem() *m {
	m0.locks++
	return &m0
}

//go:nosplit
func releasem(*m) { m0.locks-- }

func publicationBarrier() {}
