package machine

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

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
func (f *function) call(p *Process, stack []uint64) {
	for i, letter := range []byte(f.parameters) {
		if letter == 'i' {
			stack[i] = uint64(uint32(stack[i])) // wazero leaves garbage in the upper half
		}
	}
	if f.module != scheduleModule && f.module != intrinsicModule {
		p.spinning.calls++
		p.spendWork(callWork)
		if p.watched != 0 { // the calls that precede the runtime's first clock read take no further time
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
	exportRuntimeCalls(exporter{"wasi_snapshot_preview1", &all})
	sim := exporter{"sim", &all}
	exportPollCalls(sim)
	exportLinuxCall(sim)
	exportScheduleCalls(exporter{scheduleModule, &all})
	exportOverslept(exporter{scheduleModule, &all})
	exportIntrinsics(exporter{intrinsicModule, &all})
	return all
}

var allFunctions = sync.OnceValue(functions)

// ErrUnknownCall means that a program imports a function that machines lack. All programs do that were built by a
// release of muster whose machines behaved differently.
var ErrUnknownCall = errors.New("simulated machines lack a call that the program imports")

// checkImports returns an error that wraps ErrUnknownCall, unless machines have all functions that a module imports.
func checkImports(m *wasm.Module) error {
	imports, _ := m.Imports() // an invalid module fails when it is compiled
	for _, i := range imports {
		isImported := func(f function) bool { return f.module == i.Module && f.name == i.Name }
		if !slices.ContainsFunc(allFunctions(), isImported) {
			return fmt.Errorf("%w: %s.%s", ErrUnknownCall, i.Module, i.Name)
		}
	}
	return nil
}

// scheduleModule holds the calls by which the simulator observes goroutines. They are not system calls, and cost no
// work.
const scheduleModule = "schedule"

// exportRuntimeCalls exports the WASI calls that Go's runtime makes. All other code makes Linux's system calls.
func exportRuntimeCalls(e exporter) {
	exportStrings(e, "args", func(p *Process) []string { return p.arguments })
	exportStrings(e, "environ", func(p *Process) []string { return p.environment })
	e.add("random_get", "ii", func(p *Process, a arguments) errno {
		p.kernel.Random.Fill(p.bytes(a[0], a[1]))
		return ok
	})
	e.export("proc_exit", "i", "", func(p *Process, a arguments) uint64 {
		panic(sys.NewExitError(uint32(a[0])))
	})
	e.add("fd_write", "iiii", fdWrite)
}

// fdWrite writes the runtime's own messages, such as a traceback. Its arguments are a descriptor, the address and the
// number of the buffers, and the address for the number of bytes written.
func fdWrite(p *Process, a arguments) errno {
	fd := a.fd(0)
	d := p.get(fd)
	if d == nil {
		return ebadf
	}
	total := 0
	err := p.vectors(a[1], a[2], func(piece []byte) (bool, errno) {
		n, err := len(piece), ok
		switch d.kind {
		case file:
			n, err = p.writeFile(d, piece, &d.offset, d.flags&flagAppend != 0)
		case directory:
			return true, ebadf // it is never open for writing
		case virtual: // standard error may lead to /dev/null
		default:
			n, err = p.sendOnce(fd, d, piece, &envelope{})
		}
		total += n
		return n < len(piece), err
	})
	if total > 0 && err == eagain {
		err = ok // a short write
	}
	p.putUint32(a[3], uint32(total))
	return err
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
