//go:build wasip1

package runtime

// Go collects garbage in goroutines of its own, and blocks the others while they help. The order of a program's
// goroutines would then depend on how much it allocates. Here the goroutine that triggers a collection does all of it,
// and no other goroutine runs meanwhile.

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
