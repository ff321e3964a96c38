package machine

import (
	"bytes"
	_ "embed"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Guests make the system calls of Linux, with the numbers, constants and structures that it has on riscv64, arm64 and
// loong64. All of them arrive through one import (guest/_library/runtime/sim_syscall.go).

// request is a system call in progress.
type request struct {
	address   uint64 // in the program's memory
	arguments [6]uint64
	// state is 0 in a new call. In a resumed call it is what the call passed to sleep or wait.
	state int64

	next   int64 // what the program must do before it resumes the call; 0 if the call has finished
	amount int64

	flags uint16      // those that the call adds to its descriptor's
	sync  pendingSync // what the call has ordered to be durable before it returns
}

// The layout of a request in the program's memory: the call's number, its arguments, state and amount.
const (
	requestArguments = 8
	requestState     = 56
	requestAmount    = 64
)

// What a program may have to do before it resumes a call. No error has these numbers.
const (
	nextSleep   = -5000 - iota // sleep for amount nanoseconds
	nextWait                   // wait for wakeCallers, or for amount nanoseconds unless that is 0
	nextStack                  // pass the calling goroutine's stack
	nextReserve                // allocate amount bytes outside the heap, and pass their address as state
)

// at returns an argument that is an address, a size or another 64-bit value.
func (r *request) at(i int) uint64 { return r.arguments[i] }

// int returns an argument that is a C int, such as a descriptor or flags.
func (r *request) int(i int) int32 { return int32(r.arguments[i]) }

// sleep suspends the calling goroutine for d while others run. The call is then made again with state, which must not
// be 0.
func (r *request) sleep(d time.Duration, state int64) (int64, errno) {
	r.next, r.amount, r.state = nextSleep, int64(d), state
	return 0, ok
}

// wait suspends the calling goroutine until wakeCallers is called, or until timeout has passed unless it is 0. The call
// is then made again with state, and must check its condition again.
func (p *Process) wait(r *request, timeout time.Duration, state int64) (int64, errno) {
	p.callers.waiting = true
	r.next, r.amount, r.state = nextWait, int64(timeout), state
	return 0, ok
}

// callers is what a process remembers between system calls.
type callers struct {
	waiting   bool     // a goroutine may be in wait
	reported  []string // what was reported as not implemented
	reserving uint64   // the size of the region that the program is allocating
}

// allCallers stands in tables.ready for all goroutines that are in wait.
const allCallers = -1

// wakeCallers resumes all calls that are in wait, and reports whether there may be any. Go's own packages wait through
// the poller instead, so there are few.
func (p *Process) wakeCallers() bool {
	if !p.callers.waiting {
		return false
	}
	p.callers.waiting = false
	p.ready = append(p.ready, allCallers)
	p.putUint64(p.words+wordReady, uint64(len(p.ready)))
	return true
}

// maxReported limits the lines about unimplemented calls that one process prints.
const maxReported = 100

// unimplemented fails a call with err. The first time for each what, such as "ioctl 0x5413", it prints a line with the
// caller. Nothing may have been changed before, since the call may be made again.
func (p *Process) unimplemented(r *request, what string, err errno) (int64, errno) {
	p.probe.missing(what)
	if slices.Contains(p.callers.reported, what) || len(p.callers.reported) == maxReported {
		return 0, err
	}
	stack := p.takeStack()
	if len(stack) == 0 {
		r.next = nextStack
		return 0, ok
	}
	p.callers.reported = append(p.callers.reported, what)
	caller := callerIn(stack)
	p.kernel.Print(stderr, fmt.Appendf(nil, "muster: not implemented on simulated machines: %s, called by %s at %s",
		what, caller.Function, caller.Site()))
	return 0, err
}

// callerIn returns the innermost frame of the program's own code. If there is none, it returns the function that the
// goroutine, or its test, was started with.
func callerIn(stack []Frame) Frame {
	if at := slices.IndexFunc(stack, func(f Frame) bool { return !f.wrapsCalls() }); at >= 0 {
		return stack[at]
	}
	for _, f := range slices.Backward(stack) {
		pack, _, _ := strings.Cut(f.Function, ".")
		if pack != "runtime" && pack != "testing" {
			return f
		}
	}
	return stack[0]
}

// linuxCall implements a system call. The result is ignored unless the error is ok.
type linuxCall func(p *Process, r *request) (int64, errno)

// linuxTable holds the system calls by name.
type linuxTable map[string]linuxCall

// linuxNumbers lists Linux's system calls as NUMBER:NAME.
//
//go:embed linux_calls.txt
var linuxNumbers string

// linuxCalls returns the system calls by number. Numbers that Linux does not use are nil.
var linuxCalls = sync.OnceValue(func() (calls []linuxCall) {
	table := linuxTable{}
	defineProcessCalls(table)
	defineMemoryCalls(table)
	defineDescriptorCalls(table)
	defineFileCalls(table)

	for field := range strings.FieldsSeq(linuxNumbers) {
		digits, name, _ := strings.Cut(field, ":")
		number, _ := strconv.Atoi(digits)
		calls = append(calls, make([]linuxCall, number+1-len(calls))...)
		calls[number] = intercepted(name, table[name])
		if table[name] == nil {
			calls[number] = func(p *Process, r *request) (int64, errno) { return p.unimplemented(r, name, enosys) }
		}
		delete(table, name)
	}
	if len(table) > 0 {
		panic(fmt.Sprint("Linux has no such system calls: ", table))
	}
	return calls
})

func exportLinuxCall(e exporter) {
	calls := linuxCalls()
	e.export("syscall", "i", "I", func(p *Process, a arguments) uint64 {
		at, r := a[0], &p.request
		fields := p.bytes(at, requestAmount)
		number := binary.LittleEndian.Uint64(fields)
		*r = request{address: at, state: int64(binary.LittleEndian.Uint64(fields[requestState:]))}
		for i := range r.arguments {
			r.arguments[i] = binary.LittleEndian.Uint64(fields[requestArguments+8*i:])
		}
		var result int64
		var err errno
		if number < uint64(len(calls)) && calls[number] != nil {
			result, err = calls[number](p, r)
		} else {
			result, err = p.unimplemented(r, "system call "+strconv.FormatUint(number, 10), enosys)
		}
		if p.probe != nil {
			p.probe.called(number, r, err)
		}
		if p.kernel.Disk.HasChanges() {
			p.DiskChanged()
		}
		switch {
		case r.next != 0:
			p.putUint64(at+requestState, uint64(r.state))
			p.putUint64(at+requestAmount, uint64(r.amount))
			result = r.next
		case err != ok:
			result = -linuxErrnos[err]
		}
		return uint64(result)
	})
}

// text returns the string that starts at an address and ends with a zero byte.
func (p *Process) text(at uint64) (string, errno) {
	if at == 0 || at >= uint64(len(p.memory.data)) {
		return "", efault
	}
	text, _, ended := bytes.Cut(p.memory.data[at:min(at+longestPath, uint64(len(p.memory.data)))], []byte{0})
	if !ended {
		return "", enametoolong
	}
	return string(text), ok
}

// duration reads a struct timespec as a duration, which is capped at a century.
func (p *Process) duration(at uint64) (time.Duration, errno) {
	const century = 100 * 365 * 24 * 3600
	seconds, nanoseconds := p.int64(at), p.int64(at+8)
	if seconds < 0 || nanoseconds < 0 || nanoseconds >= 1e9 {
		return 0, einval
	}
	return time.Duration(min(seconds, century)*1e9 + nanoseconds), ok
}

// putTime writes a struct timespec.
func (p *Process) putTime(at uint64, nanoseconds int64) {
	seconds, rest := nanoseconds/1e9, nanoseconds%1e9
	if rest < 0 {
		seconds, rest = seconds-1, rest+1e9
	}
	p.putUint64(at, uint64(seconds))
	p.putUint64(at+8, uint64(rest))
}
