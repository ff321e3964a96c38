//go:build wasip1

package runtime

import "internal/runtime/sys"

// Go has a local and a global run queue, and serves the global one at every 61st switch. One more goroutine, such as
// the one that runs finalizers, would then reorder the others. Here there is one queue. It is first in, first out,
// unless the simulator has asked for a shuffle.

// machineQueue holds the runnable goroutines.
var machineQueue struct {
	arrived  gQueue   // in order of arrival
	shuffled guintptr // a skew heap by turn
	turn     uint64   // that of the running goroutine
}

// machineGoroutine holds the further fields of a g, which must stay within 512 bytes (sim/machine/usage.go).
//
//graft:embed g
type machineGoroutine struct {
	turn        uint64
	left, right guintptr // in machineQueue.shuffled
	pause       *timer   // for machineSleep
}

func runqput(_ *p, gp *g, _ bool) { machineQueue.arrived.pushBack(gp) }

func globrunqput(gp *g) { machineQueue.arrived.pushBack(gp) }

func runqputbatch(_ *p, q *gQueue) {
	machineQueue.arrived.pushBackAll(*q)
	*q = gQueue{}
}

func runqempty(*p) bool { return machineQueue.arrived.empty() && machineQueue.shuffled == 0 }

func runqget(*p) (gp *g, inheritTime bool) {
	q := &machineQueue
	if machine.shuffle != 0 {
		machineShuffle()
	}
	if gp = q.shuffled.ptr(); gp == nil {
		q.turn = 0
		return q.arrived.pop(), false
	}
	q.turn, q.shuffled = gp.turn, machineMerge(gp.left, gp.right)
	return gp, false
}

// machineShuffle gives each goroutine that has arrived a turn after that of the running one. The distance is roughly
// exponential, so every waiting goroutine is about equally likely to be next. Unlike with a random index into the
// queue, a goroutine of the runtime or of another package does not change the order of the others.
func machineShuffle() {
	q := &machineQueue
	for !q.arrived.empty() {
		gp := q.arrived.pop()
		// The name of its function would change if the go statement moved.
		subject := subjectGoroutine | uint64(machineFrame(gp.startpc).pack)<<1
		if gp.sched.pc == gp.startpc { // it is new
			subject |= 1
		}
		random := machineMix(machineDraw(subject), machine.shuffle)
		gp.turn = q.turn + uint64(sys.TrailingZeros32(uint32(random)))<<24 + random>>40
		gp.left, gp.right = 0, 0
		q.shuffled = machineMerge(q.shuffled, gp.guintptr())
	}
}

// machineMerge merges two skew heaps.
func machineMerge(a, b guintptr) (merged guintptr) {
	link := &merged
	for a != 0 && b != 0 {
		if b.ptr().turn < a.ptr().turn {
			a, b = b, a
		}
		top := a.ptr()
		*link, link = a, &top.left
		a, top.right = top.right, top.left
	}
	*link = a | b
	return merged
}
