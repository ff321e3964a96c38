//go:build wasip1

package runtime

import _ "unsafe" // for go:linkname

// On a real machine, time passes between computing a deadline and setting a timer for it, and again before the woken
// goroutine reads the clock. Programs rely on that: net/http recognizes a timeout by time.Now().After(deadline).

// modify sets every timer a nanosecond late. That holds whatever wakes the machine and however its clock drifts, and
// also for the time that a timer sends on its channel. Tickers keep their period.
//
//graft:keep modifyExactly
func (t *timer) modify(when, period int64, f func(any, uintptr, int64), arg any, seq uintptr) bool {
	if !t.isFake && machine.mono <= when && when < maxWhen {
		if when == machine.mono {
			machinePass() // a timer without a duration stays due at once
		}
		when++
	}
	if !t.isFake {
		machineTimers++
		t.rand = machineTimers
		if t.state&timerHeaped != 0 {
			earliestMoved = min(earliestMoved, when)
		}
	}
	return t.modifyExactly(when, period, f, arg, seq)
}

// machineTimers numbers the timers as they are set. Of two that are due at the same time, the older fires first, as on
// Linux. Otherwise the shape of the heap would decide, which any other timer changes.
var machineTimers uint32

// machinePass moves the clocks past the present nanosecond.
//
//go:linkname machinePass time.machinePass
func machinePass() { machineTick(1) }
