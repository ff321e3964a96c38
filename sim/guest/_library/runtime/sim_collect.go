//go:build wasip1

package runtime

import "unsafe"

// Go collects garbage in goroutines of its own, and blocks the others while they help. The order of a program's
// goroutines would then depend on how much it allocates. Here the goroutine that triggers a collection does all of it,
// and no other goroutine runs meanwhile. So guests need no write barriers, and are compiled without them.

//graft:keep gcStartOriginal
func gcStart(trigger gcTrigger) {
	gp := getg()
	if gp == gp.m.g0 || gp.m.locks != 0 || gp.m.preemptoff != "" {
		return // a later allocation triggers it again
	}
	bubble, reads := gp.bubble, machine.reads
	gp.bubble, machine.reads = nil, 1<<62 // the collector's clock reads take no time
	debug.gcstoptheworld = 0              // it would wait for a worker
	for gcStartOriginal(trigger); gcphase == _GCmark; gcMarkDone() {
		work.mode = gcForceBlockMode // sweep at once too
		machineMark(gp)
		machineCollected = machineAllocated
	}
	gp.bubble, machine.reads = bubble, reads
	if trigger.kind == gcTriggerCycle {
		// On Linux, runtime.GC blocks, and finalizers usually run meanwhile. The first switch only wakes them.
		mcall(gosched_m)
		mcall(gosched_m)
	}
}

// machineMark marks until there is no more work. The goroutine counts as waiting, so that its own stack can be scanned.
func machineMark(gp *g) {
	gcBeginWork()
	systemstack(func() {
		casGToWaitingForSuspendG(gp, _Grunning, waitReasonGCAssistMarking)
		gcDrain(&gp.m.p.ptr().gcw, 0)
		casgstatus(gp, _Gwaiting, _Grunning)
	})
	gcEndWork()
}

func gcBgMarkStartWorkers() {}

// machine_heapGoal returns the size of the heap at which to collect, given Go's own goal (sim/machine/memory.go).
//
//go:wasmimport schedule heap_goal
func machine_heapGoal(usual, live uint64, collections uint32) uint64

// commit leaves the heap goal to the simulator, unless the program has tuned its collector.
//
//graft:keep commitOriginal
func (c *gcControllerState) commit(isSweepDone bool) {
	c.commitOriginal(isSweepDone)
	if c.gcPercent.Load() == 100 && gogetenv("GOGC") == "" {
		c.gcPercentHeapGoal.Store(machine_heapGoal(c.gcPercentHeapGoal.Load(), c.heapMarked, work.cycles.Load()))
	}
}

// grow clears a span of small objects at once, which is faster than a call and a cache miss for each object.
//
//graft:keep growOriginal
func (c *mcentral) grow() *mspan {
	const maxCleared = 512 // larger objects are often buffers, which need no clearing
	s := c.growOriginal()
	if s != nil && s.needzero != 0 && s.elemsize <= maxCleared {
		memclrNoHeapPointers(unsafe.Pointer(s.base()), uintptr(s.nelems)*s.elemsize)
		s.needzero = 0
	}
	return s
}

// wake leaves the scavenger asleep. WebAssembly cannot return memory.
func (s *scavengerState) wake() {}

// gcPaceScavenger sets no goal, so that the allocator neither scavenges nor reads the clock to time that.
func gcPaceScavenger(int64, uint64, uint64) {
	scavenge.gcPercentGoal.Store(^uint64(0))
	scavenge.memoryLimitGoal.Store(^uint64(0))
}

func init() { gcPaceScavenger(0, 0, 0) }

// startTheWorldWithSema does not poll the network, which would let goroutines overtake others after a collection.
//
//graft:keep startTheWorldOriginal
func startTheWorldWithSema(now int64, w worldStop) int64 {
	ready := machine.ready
	machine.ready = 0
	now = startTheWorldOriginal(now, w)
	machine.ready = ready
	return now
}
