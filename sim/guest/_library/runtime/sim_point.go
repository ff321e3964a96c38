//go:build wasip1

package runtime

import (
	"internal/abi"
	"internal/goarch"
	"internal/runtime/sys"
	"unsafe"
)

// A preemption point is a place where the simulator may put the goroutine to sleep: to inject a delay, or because the
// goroutine spins. The simulator decides (sim/machine/preempt.go and spin.go). This file finds the call site, and
// filters out most points without leaving the program.
//
//graft:begin machinePoll chansend1 chanrecv1 chanrecv2 closechan chanlen selectgo selectnbsend selectnbrecv
//graft:begin machinePoll reflect_chansend reflect_chanrecv reflect_rselect newproc Gosched
//graft:begin machinePoll GC ReadMemStats NumGoroutine runtime_debug_freeOSMemory
//graft:begin machineShuffle runqget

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

// machine_hit reports a point at a site that may be slow. It returns how long the goroutine must sleep, in nanoseconds,
// or a negative number to ask for its stack first. It sets skip to the number of further hits to leave unreported.
//
//go:wasmimport schedule hit
//go:noescape
func machine_hit(key, pc, goroutine uint64, skip *int64) int64

// machine_origin returns the origin of a source file.
//
//go:wasmimport schedule origin
//go:noescape
func machine_origin(file string) uint32

// The origins of code, in the simulator's encoding.
const (
	ofProgram = iota
	ofLibrary
	ofRuntime
)

func machinePoll() {
	if sys.Watched != 0 {
		machinePoint()
	}
}

// knownFrames caches what the walk in machinePoint needs, by return address. The runtime's unwinder is a hundred times
// slower.
var knownFrames [1 << 13]knownFrame

type knownFrame struct {
	pc     uintptr
	size   uint32 // in bytes, with the return address
	origin uint32
}

// skips holds, by site, how many more hits the simulator does not want to see.
var skips [1 << 12]struct {
	key  uint64
	left int64
}

// spread is 2⁶⁴ divided by the golden ratio. The upper bits of a product with it depend on all bits of the other
// factor.
const spread = 0x9e3779b97f4a7c15

// machinePoint has write barriers only after it has found that the program, and not the runtime, called the operation.
//
//go:yeswritebarrierrec
//go:linkname machinePoint
//go:noinline
func machinePoint() {
	gp := getg()
	mp := gp.m
	if gp != mp.curg || mp.locks != 0 || mp.mallocing != 0 || mp.dying != 0 || mp.preemptoff != "" {
		return
	}
	if gp.bubble != nil && machine.overdue == 0 {
		return // testing/synctest would take a delay for blocking, and advance its clock
	}
	// Walk up to the program's own code. Depths stay valid if the stack moves.
	pc, depth := sys.GetCallerPC(), gp.stack.hi-sys.GetCallerSP()
	for first := true; ; first = false {
		frame := &knownFrames[uint64(pc)*spread>>(64-13)]
		if frame.pc != pc {
			*frame = learnFrame(pc)
		}
		if frame.origin == ofProgram {
			break
		}
		if frame.origin == ofRuntime && !first {
			return // the top of the stack, or the runtime's own synchronization, where sleeping is not safe
		}
		depth -= uintptr(frame.size)
		pc = *(*uintptr)(unsafe.Pointer(gp.stack.hi - depth - goarch.PtrSize))
	}
	if gp.bubble != nil { // it must not sleep, but may be polling for another goroutine
		machine.overdue = 0
		Gosched()
		return
	}
	if machine.overdue != 0 {
		cache := getMCache(mp)
		timeSleep(machine_overdue(cache.nextSample + int64(cache.tinyAllocs)))
	}
	// The depth tells the callers of a shared helper apart, so that a rare caller gets its own chance.
	key := (uint64(pc)<<20 ^ uint64(depth) ^ machine.salt) * spread
	key = (key ^ key>>32) * spread
	if key>>32 >= machine.slow || mp.lockedInt != 0 { // the latter while packages are initialized
		return
	}
	skip := &skips[key>>16%uint64(len(skips))]
	if skip.key == key+machine.changes && skip.left > 0 {
		skip.left--
		return
	}
	acquirem() // no other goroutine may talk to the simulator in between
	skip.key = key + machine.changes
	ns := machine_hit(key, uint64(pc), gp.goid, &skip.left)
	if ns < 0 {
		machineStack(gp)
		ns = machine_hit(key, uint64(pc), gp.goid, &skip.left)
	}
	releasem(mp)
	timeSleep(ns)
}

func learnFrame(pc uintptr) knownFrame {
	f := findfunc(pc)
	if !f.valid() || f.flag&(abi.FuncFlagTopFrame|abi.FuncFlagSPWrite) != 0 {
		return knownFrame{pc: pc, origin: ofRuntime}
	}
	frame := knownFrame{pc: pc, size: uint32(funcspdelta(f, pc)) + goarch.PtrSize, origin: ofLibrary}
	if f.funcID != abi.FuncIDWrapper {
		file, _ := funcline1(f, f.entry(), false)
		frame.origin = machine_origin(file)
	}
	return frame
}

func machineShuffle() {
	if machine.shuffle != 0 {
		machinePick()
	}
}

// machinePick moves a random goroutine to the head of the run queue.
func machinePick() {
	pp := getg().m.p.ptr()
	if pp == nil || pp.runqtail-pp.runqhead < 2 {
		return
	}
	machine.shuffle += 2 * spread & (1<<64 - 1) // it stays odd, and so not 0
	random := (machine.shuffle ^ machine.shuffle>>32) * spread >> 32
	const size = uint32(len(pp.runq))
	head, other := pp.runqhead%size, (pp.runqhead+uint32(random)%(pp.runqtail-pp.runqhead))%size
	pp.runq[head], pp.runq[other] = pp.runq[other], pp.runq[head]
}
