//go:build wasip1

package runtime

// A machine that sleeps past a timer would make a correct program fail. So each pause is checked against the timers
// themselves, without the summaries from which the runtime computes its wake-up.
//
// The heap is ordered by the times that its timers had when they were sorted in. A timer can be due before the first of
// those only if it has been moved since. So the heap is searched only when a pause would last beyond a moved timer's
// time, which is about as often as the runtime sorts it again.

// earliestMoved is not later than any timer that is due before its place in the heap says.
var earliestMoved int64 = maxWhen

// machine_overslept ends the run at the next pause. until is 0 if the pause has no end.
//
//go:wasmimport schedule overslept
func machine_overslept(due, until int64)

// machineCheckPause reports a timer that is due before machine.until.
func machineCheckPause() {
	heap, until := getg().m.p.ptr().timers.heap, machine.until
	if len(heap) == 0 || until != 0 && until <= min(heap[0].when, earliestMoved) {
		return
	}
	due := int64(maxWhen)
	earliestMoved = maxWhen
	for _, place := range heap {
		t := place.timer
		if t.when > 0 && t.when < place.when {
			earliestMoved = min(earliestMoved, t.when)
		}
		if t.state&timerZombie == 0 { // it is not stopped, and something waits for it
			due = min(due, t.when)
		}
	}
	if due != maxWhen && (until == 0 || due < until) {
		machine_overslept(due, until)
	}
}
