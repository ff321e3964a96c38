package machine

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/tetratelabs/wazero/sys"

	"muster/sim/internal/wasm"
)

// arguments holds a system call's arguments. 32-bit values are zero-extended.
type arguments []uint64

func (a arguments) fd(i int) int32 { return int32(uint32(a[i])) }

type call func(p *Process, a arguments) errno

// function is a host function. parameters and result have a letter per value: i for 32 bits, I for 64.
type function struct {
	module, name, parameters, result string
	do                               func(p *Process, a arguments) uint64
}

// exporter collects the functions of one module.
type exporter struct {
	module string
	all    *[]function
}

func (e exporter) add(name, parameters string, f call) {
	e.export(name, parameters, "i", func(p *Process, a arguments) uint64 { return uint64(f(p, a)) })
}

// export adds a function whose result is not an errno.
func (e exporter) export(name, parameters, result string, f func(p *Process, a arguments) uint64) {
	*e.all = append(*e.all, function{e.module, name, parameters, result, f})
}

// call runs the function. stack holds the arguments and receives the result.
func (f function) call(p *Process, stack []uint64) {
	for i, letter := range f.parameters {
		if letter == 'i' {
			stack[i] = uint64(uint32(stack[i])) // wazero leaves garbage in the upper half
		}
	}
	if f.module != scheduleModule {
		p.spinning.calls++
		p.spendWork(callWork)
		if p.revision >= revision1 {
			p.timed -= callTime
		}
		p.takeTime()
	}
	value := f.do(p, stack[:len(f.parameters)])
	if f.result != "" {
		stack[0] = value
	}
}

// valueTypes translates the letters of parameters or results to WebAssembly's types.
var valueTypes = strings.NewReplacer("i", string(rune(wasm.I32)), "I", string(rune(wasm.I64))).Replace

// functions lists everything that guests import.
func functions() (all []function) {
	wasi := exporter{"wasi_snapshot_preview1", &all}
	exportProcessCalls(wasi)
	exportFileCalls(wasi)
	exportPathCalls(wasi)
	wasi.add("sock_accept", "iii", sockAccept)
	wasi.add("sock_shutdown", "ii", sockShutdown)
	// Calls that Go's os and syscall packages do not use return ENOSYS.
	missing := func(*Process, arguments) errno { return enosys }
	wasi.add("fd_allocate", "iII", missing)
	wasi.add("fd_renumber", "ii", missing)
	wasi.add("poll_oneoff", "iiii", missing)
	wasi.add("sock_recv", "iiiiii", missing)
	wasi.add("sock_send", "iiiii", missing)
	sim := exporter{"sim", &all}
	exportPollCalls(sim)
	exportSyncTime(sim)
	exportMappingCalls(sim)
	exportSocketCalls(sim)
	exportLinuxCall(sim)
	exportScheduleCalls(exporter{scheduleModule, &all})
	exportOverslept(exporter{scheduleModule, &all})
	return all
}

// scheduleModule holds the calls by which the simulator observes goroutines. They are not system calls, and cost no
// work.
const scheduleModule = "schedule"

// Clocks, as WASI numbers them.
const (
	wallClock      = 0
	monotonicClock = 1
)

func exportProcessCalls(e exporter) {
	exportStrings(e, "args", func(p *Process) []string { return p.arguments })
	exportStrings(e, "environ", func(p *Process) []string { return p.environment })
	e.add("random_get", "ii", func(p *Process, a arguments) errno {
		if p.inspection.aborting {
			return enosys
		}
		p.kernel.Random.Fill(p.bytes(a[0], a[1]))
		return ok
	})
	e.export("proc_exit", "i", "", func(p *Process, a arguments) uint64 {
		panic(sys.NewExitError(uint32(a[0])))
	})
	e.add("proc_raise", "i", func(p *Process, a arguments) errno {
		// Only Go's runtime handles signals here, and it does not know this one.
		panic(sys.NewExitError(128 + uint32(a[0])))
	})
	e.add("sched_yield", "", func(*Process, arguments) errno { return ok })
	e.add("clock_res_get", "ii", func(p *Process, a arguments) errno {
		if a[0] > monotonicClock {
			return einval
		}
		p.putUint64(a[1], 1)
		return ok
	})
	e.add("clock_time_get", "iIi", func(p *Process, a arguments) errno {
		switch a[0] {
		case wallClock:
			p.putUint64(a[2], uint64(p.wall()))
		case monotonicClock:
			p.putUint64(a[2], uint64(p.kernel.Clock.Mono(p.kernel.Queue.Now())))
		default:
			return einval
		}
		return ok
	})
}

// exportStrings exports the two calls by which a program gets a list of strings.
func exportStrings(e exporter, name string, list func(p *Process) []string) {
	e.add(name+"_sizes_get", "ii", func(p *Process, a arguments) errno {
		size := 0
		for _, s := range list(p) {
			size += len(s) + 1
		}
		p.putUint32(a[0], uint32(len(list(p))))
		p.putUint32(a[1], uint32(size))
		return ok
	})
	e.add(name+"_get", "ii", func(p *Process, a arguments) errno {
		pointer, at := a[0], a[1]
		for _, s := range list(p) {
			p.putUint32(pointer, uint32(at))
			end := at + uint64(len(s))
			copy(p.bytes(at, uint64(len(s))+1), s)
			p.memory.data[end] = 0
			pointer, at = pointer+4, end+1
		}
		return ok
	})
}

// fault is a system call argument that points outside the program's memory. Its message is part of the trace.
type fault struct{ at, size uint64 }

func (f fault) Error() string {
	return fmt.Sprintf("it gave a system call %d bytes at address %d, which are outside of its memory", f.size, f.at)
}

// bytes returns a slice of the program's memory. An out-of-range slice ends the program.
func (p *Process) bytes(at, size uint64) []byte {
	if end := at + size; end < at || end > uint64(len(p.memory.data)) {
		return p.aliasedBytes(at, size)
	}
	return p.memory.data[at : at+size : at+size]
}

func (p *Process) putUint32(at uint64, v uint32) { binary.LittleEndian.PutUint32(p.bytes(at, 4), v) }

func (p *Process) putUint64(at uint64, v uint64) { binary.LittleEndian.PutUint64(p.bytes(at, 8), v) }

func (p *Process) uint32(at uint64) uint32 { return binary.LittleEndian.Uint32(p.bytes(at, 4)) }

func (p *Process) int64(at uint64) int64 { return int64(binary.LittleEndian.Uint64(p.bytes(at, 8))) }

// vectors calls f for each of count WASI iovecs, until f is done or fails.
func (p *Process) vectors(at, count uint64, f func(piece []byte) (done bool, err errno)) errno {
	for ; count > 0; count-- {
		done, err := f(p.bytes(uint64(p.uint32(at)), uint64(p.uint32(at+4))))
		if done || err != ok {
			return err
		}
		at += 8
	}
	return ok
}
