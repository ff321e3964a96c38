//go:build wasip1

package runtime

import (
	"structs"
	"unsafe"
)

// Linux stands for GOOS in the packages that are built from their Linux files.
const Linux = "linux"

// machineRequest is a Linux system call (sim/machine/linux.go).
type machineRequest struct {
	_         structs.HostLayout
	number    uint64
	arguments [6]uint64
	state     int64 // the simulator's, from one attempt to the next
	amount    int64
}

// The simulator never blocks. It answers with one of these instead, and the call is made again.
const (
	nextSleep   = -5000 - iota // sleep for amount nanoseconds
	nextWait                   // wait for the simulator, or for amount nanoseconds unless that is 0
	nextStack                  // pass the goroutine's stack
	nextReserve                // allocate amount bytes outside the heap, and pass their address, or -1, as state
)

// machine_syscall returns a result, a negated error number, or what to do next.
//
//go:wasmimport sim syscall
//go:noescape
func machine_syscall(r *machineRequest) int64

// machineSyscall does not move the stack unless the call blocks, since arguments may point into it.
//
//go:linkname machineSyscall syscall.machineSyscall
//go:nosplit
func machineSyscall(number, a1, a2, a3, a4, a5, a6 uintptr) int64 {
	r := machineRequest{
		number:    uint64(number),
		arguments: [6]uint64{uint64(a1), uint64(a2), uint64(a3), uint64(a4), uint64(a5), uint64(a6)},
	}
	result := machine_syscall(&r)
	for nextReserve <= result && result <= nextSleep {
		machineBlock(&r, result)
		result = machine_syscall(&r)
	}
	if machine.signals != 0 { // the call has raised one
		machineSignals()
	}
	return result
}

func machineBlock(r *machineRequest, next int64) {
	switch next {
	case nextSleep:
		machineSleep(r.amount)
	case nextWait:
		machineWait(r.amount)
	case nextStack:
		mp := acquirem()
		machineStack(getg())
		releasem(mp)
	case nextReserve:
		lock(&memlock)
		r.state = int64(uintptr(sbrk(uintptr(r.amount))))
		unlock(&memlock)
		if r.state == 0 {
			r.state = -1
		}
	}
}

// machineCaller is a goroutine that is blocked in a system call.
type machineCaller struct {
	g       guintptr // 0 once it has been woken
	timeout timer
}

// machineCallers holds the blocked callers, oldest first.
var machineCallers []*machineCaller

func machineWait(timeout int64) {
	c, grows := new(machineCaller), len(machineCallers) == cap(machineCallers)
	machineOwns(unsafe.Pointer(c))
	if machineCallers = append(machineCallers, c); grows {
		machineOwns(unsafe.Pointer(&machineCallers[0]))
	}
	if timeout > 0 {
		c.timeout.init(machineTimeout, c)
		c.timeout.reset(nanotime()+timeout, 0)
	}
	c.g.set(getg())
	netpollAdjustWaiters(1)
	gopark(nil, nil, waitReasonIOWait, traceBlockNet, 1)
	if timeout > 0 {
		c.timeout.stop()
	}
	for i, other := range machineCallers {
		if other == c {
			machineCallers = append(machineCallers[:i], machineCallers[i+1:]...)
			break
		}
	}
}

func machineTimeout(caller any, _ uintptr, _ int64) {
	if c := caller.(*machineCaller); c.g != 0 {
		gp := c.g.ptr()
		c.g = 0
		netpollAdjustWaiters(-1)
		goready(gp, 0)
	}
}

// machineWakeCallers adds all blocked callers to a list, and returns the change in the number of waiters.
func machineWakeCallers(toRun *gList) (delta int32) {
	for i := len(machineCallers) - 1; i >= 0; i-- {
		if c := machineCallers[i]; c.g != 0 {
			toRun.push(c.g.ptr())
			c.g = 0
			delta--
		}
	}
	return delta
}
