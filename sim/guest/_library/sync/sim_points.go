//go:build wasip1

package sync

import (
	"internal/runtime/sys"
	"unsafe"
)

// Every atomic operation is a preemption point, which covers most of this package. Cond uses none, and the ones
// inside a Map do not count, because their number depends on addresses.
//
//graft:begin machinePoint Cond.Wait Cond.Signal Cond.Broadcast
//graft:begin machinePoint Map.Load Map.Store Map.Clear Map.LoadOrStore Map.LoadAndDelete Map.Delete Map.Swap
//graft:begin machinePoint Map.CompareAndSwap Map.CompareAndDelete Map.Range

func machinePoint() { sys.Point() }

// The methods below read and write their atomic fields through plain pointers, which is safe in a guest's one thread.
// An atomic operation contains a point, and would make them too large to be inlined.
//
// RLock takes the slow path if readerCount < 0 || sys.Watched != 0: a writer is waiting, or the simulator wants to see
// points. It tests both with one branch, by or-ing the sign bit of readerCount into sys.Watched.

// toSignBit is the shift that turns a negative int32 into -1, and any other into 0.
const toSignBit = 31

//graft:keep rLockAtPoint
func (rw *RWMutex) RLock() {
	if (*(*int32)(unsafe.Pointer(&rw.readerCount))>>toSignBit)|sys.Watched != 0 {
		with(rw, (*RWMutex).rLockAtPoint)
	} else {
		*(*int32)(unsafe.Pointer(&rw.readerCount))++
	}
}

//graft:keep rUnlockAtPoint
func (rw *RWMutex) RUnlock() {
	if *(*int32)(unsafe.Pointer(&rw.readerCount)) <= 0 {
		with(rw, (*RWMutex).rUnlockAtPoint)
	} else {
		*(*int32)(unsafe.Pointer(&rw.readerCount))--
	}
}

// with keeps its callers inlinable; see sys.Point.
func with(rw *RWMutex, f func(*RWMutex)) { f(rw) }

func (o *Once) Do(f func()) {
	if *(*uint32)(unsafe.Pointer(&o.done)) == 0 {
		o.doSlow(f)
	}
}
