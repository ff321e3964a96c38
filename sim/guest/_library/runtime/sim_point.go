//go:build wasip1

package runtime

import (
	"internal/goarch"
	"internal/runtime/sys"
	"unsafe"
)

// A preemption point is a place where the simulator may put the goroutine to sleep: to inject a delay, or because the
// goroutine spins. The simulator decides (sim/machine/preempt.go and spin.go). This file finds the call site, and
// filters out most points without leaving the program.
//
//graft:begin machinePoll chansend1 chanrecv1 chanrecv2 closechan chanlen selectnbsend selectnbrecv
//graft:begin machinePoll reflect_chansend reflect_chanrecv reflect_rselect newproc Gosched
//graft:begin machinePoll GC ReadMemStats NumGoroutine runtime_debug_freeOSMemory

// Package sync/atomic has its own versions of these, with a point before the write barrier.
//
//graft:drop sync_atomic_StorePointer sync_atomic_SwapPointer sync_atomic_CompareAndSwapPointer
//graft:drop sync_atomic_StoreUintptr sync_atomic_SwapUintptr sync_atomic_CompareAndSwapUintptr

// machine_watch passes the address of sys.Watched to the simulator.
//
//go:wasmimport schedule watch
//go:noescape
func machine_watch(watched *int32)

// machine_overtime is called by the work meter (restructure.Meter), which needs the import.
//
//go:wasmimport schedule overtime
func machine_overtime()

// machine_overdue reports a point of a program that has run for long without waiting. allocated changes with every
// allocation. It returns how long the goroutine must sleep, in nanoseconds.
//
//go:wasmimport schedule overdue
func machine_overdue(allocated int64) int64

// machine_visit reports a point at a site that may be slow. It returns how long the goroutine must sleep, in
// nanoseconds, or a negative number to ask for its stack first. It sets skip to the number of further hits to leave
// unreported. visit counts the points of that line at this instant.
//
//go:wasmimport schedule visit
//go:noescape
func machine_visit(key, pc, goroutine uint64, skip *int64, line, visit uint32, incidental bool) int64

func machinePoll() {
	if sys.Watched != 0 {
		machinePoint()
	}
}

// machineSkips holds, by site and line, how many more hits the simulator does not want to see in this epoch.
var machineSkips struct {
	machineTable[int64]
	epoch uint64
}

// machinePoint has write barriers only after it has found that the program, and not the runtime, called the operation.
//
//go:yeswritebarrierrec
//go:linkname machinePoint
//go:noinline
func machinePoint() {
	gp := getg()
	mp := gp.m
	if gp != mp.curg || mp.locks != 0 || mp.mallocing != 0 || mp.dying != 0 || mp.preemptoff != "" || gp.isPrinting() {
		return
	}
	// Walk up to the program's own code. Depths stay valid if the stack moves.
	pc, depth := sys.GetCallerPC(), gp.stack.hi-sys.GetCallerSP()
	var frame *knownFrame
	var callee, origins uint32
	for first := true; ; first = false {
		frame = machineFrame(pc)
		if frame.origin == ofRuntime && !first {
			return // the top of the stack, or the runtime's own synchronization, where sleeping is not safe
		}
		origins |= frame.origin
		if depth -= uintptr(frame.size); frame.site != 0 {
			break
		}
		callee, pc = frame.outer, gp.returnAddress(depth)
	}
	if origins&ofCache != 0 {
		return
	}
	site, line, caller := frame.site, frame.line, frame.caller
	if frame.callee != 0 {
		callee = frame.callee
	}
	if machine.overdue != 0 {
		cache := getMCache(mp)
		machineSleep(machine_overdue(cache.nextSample + int64(cache.tinyAllocs)))
	}
	if machine.slow == 0 || mp.lockedInt != 0 { // the latter while packages are initialized
		return
	}
	// The caller is part of the key, so that a rare caller of a shared helper gets its own chance.
	if caller == 0 {
		caller = machineFrame(gp.returnAddress(depth)).inner
	}
	key := machineMix(machine.salt^uint64(site)<<32^uint64(callee), uint64(caller)<<32|uint64(origins&ofIncidental))
	if visit := machineCount(subjectLine | uint64(line)); key>>32 < machine.slow {
		machineSleep(machineVisit(key, pc, line, visit, origins&ofIncidental != 0))
	}
}

// returnAddress returns the address at which the caller of a frame continues. depth is the distance of the caller's
// frame from the start of the stack.
func (gp *g) returnAddress(depth uintptr) uintptr {
	return *(*uintptr)(unsafe.Pointer(gp.stack.hi - depth - goarch.PtrSize))
}

// machineVisit returns the delay at a slow site, in nanoseconds.
func machineVisit(key uint64, pc uintptr, line, visit uint32, incidental bool) (ns int64) {
	if epoch := machine.salt + machine.changes; machineSkips.epoch != epoch {
		machineSkips.clear()
		machineSkips.epoch = epoch
	}
	skip := machineSkips.at(key + uint64(line))
	if *skip > 0 {
		*skip--
		return 0
	}
	gp, mp := getg(), acquirem() // no other goroutine may talk to the simulator in between
	if ns = machine_visit(key, uint64(pc), gp.goid, skip, line, visit, incidental); ns < 0 {
		machineStack(gp)
		ns = machine_visit(key, uint64(pc), gp.goid, skip, line, visit, incidental)
	}
	releasem(mp)
	return ns
}
