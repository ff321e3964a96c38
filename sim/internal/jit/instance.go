package jit

import (
	"fmt"
	"math"
	"runtime"
	"unsafe"

	"muster/sim/internal/wasm"
)

// An instance needs a range of addresses that is inaccessible, except for its memory.
const (
	// Below is how many bytes of it lie before the memory.
	Below = wasm.PageSize
	// Reach is how many bytes code can touch from the start of the memory: 32 bits each of address and offset, and the
	// access itself.
	Reach = 8<<30 + wasm.PageSize
)

// Instance is a module's state. It must not be used concurrently.
type Instance struct {
	code     *translation
	runs     int
	context  *context
	memory   []byte // all that code can reach
	resize   func(size uint64) bool
	host     any
	stack    *stack // while it runs
	inImport bool
}

// Instantiate returns an instance in space, which must be Below+Reach bytes of reserved and inaccessible addresses. Its
// memory is empty. resize must make the given number of bytes after Below accessible, or report false. host is passed
// to imports. The instance needs no cleanup, and must not be used after space has been released.
// Another instance may take over the space once this one has run for the last time.
func (m *Module) Instantiate(space []byte, resize func(size uint64) bool, host any) (*Instance, error) {
	if uint64(len(space)) < Below+Reach {
		return nil, fmt.Errorf("an instance has %d bytes of addresses, but needs %d", len(space), uint64(Below+Reach))
	}
	if err := allowData(space[:Below]); err != nil {
		return nil, err
	}
	c := (*context)(unsafe.Pointer(&space[Below-contextSize]))
	*c = context{}
	for i, g := range m.globals {
		c.globals[i] = uint64(g.Value)
	}
	c.registers[guestSP] = uint64(uint32(m.globals[0].Value))
	i := &Instance{context: c, memory: space[Below:], resize: resize, host: host}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	i.use(m.current)
	return i, nil
}

// use sets the translation for the following runs.
func (i *Instance) use(t *translation) {
	c := i.context
	i.code, c.interruptible, c.interrupt = t, t.stubs.bulk[0], t.stubs.interrupt
	for e := range c.tables {
		c.tables[e] = uintptr(unsafe.Pointer(&t.tables[e][0]))
	}
}

// Grow adds pages to the memory, and reports whether it could.
func (i *Instance) Grow(pages uint32) bool {
	size := i.context.size + uint64(pages)*wasm.PageSize
	if size > math.MaxUint32 || !i.resize(size) {
		return false
	}
	i.context.size = size
	return true
}

// Run calls _start. Its error is an *Error if the module has stopped, and a *Failure if this package cannot run it.
// After either, the instance must not run again.
func (i *Instance) Run() (err error) {
	if i.stack, err = takeStack(); err != nil {
		return &Failure{fmt.Errorf("allocating a stack: %w", err)}
	}
	defer func() {
		if i.inImport { // any other panic is a bug of this package
			stopped := recover()
			var isError bool
			if err, isError = stopped.(error); !isError {
				err = fmt.Errorf("%v", stopped)
			}
		}
		if _, failed := err.(*Failure); err != nil && !failed {
			err = &Error{Err: err, Stack: i.names()}
			i.stack.trim()
		}
		stacks.Put(i.stack)
		i.stack = nil
	}()
	if i.runs++; i.runs%runsPerTurn == 0 {
		i.use(i.code.module.nextTurn())
	}
	t, c := i.code, i.context
	c.registers[rsp] = uint64(i.stack.top())
	i.push(t.stubs.done)
	if t.started.Load() == 0 {
		start, err := t.entry(t.module.start, fresh, 0)
		if err != nil {
			return err
		}
		t.started.Store(start)
	}
	i.push(t.started.Load())
	for {
		switchTo(addressOf(i.memory), t.stubs.resume)
		if c.signal != 0 {
			err = i.interrupted()
		} else if code := uint32(c.registers[rax]); reason(code>>indexBits) != doneExit {
			err = i.serve(reason(code>>indexBits), int(code&(1<<indexBits-1)))
		} else {
			runtime.KeepAlive(t)
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// push makes the code continue at an address, as if that had been called.
func (i *Instance) push(address uintptr) {
	i.context.registers[rsp] -= 8
	*i.stack.word(uintptr(i.context.registers[rsp])) = address
}

func (i *Instance) serve(why reason, index int) (err error) {
	t, r := i.code, &i.context.registers
	var address uintptr
	switch why {
	case hostExit:
		i.inImport = true
		t.module.imports[index].call(i.host, i.context.arguments[:])
		i.inImport = false
		r[rax] = i.context.arguments[0]
		return nil
	case floatExit:
		r[rax], err = computeFloat(index, r[rdx], r[rcx])
		return err
	case growExit:
		if r[rax] = i.context.size / wasm.PageSize; !i.Grow(uint32(r[rdx])) {
			r[rax] = math.MaxUint32
		}
		return nil
	case missingExit:
		address, err = t.entry(index/int(entries), entry(index%int(entries)), *i.stack.word(uintptr(r[rsp])))
	case elementExit:
		address, err = t.element(int(r[rdx]), entry(index))
	default:
		return trapKind(index)
	}
	if err == nil {
		err = i.makeRoom()
	}
	if err == nil {
		i.push(address)
	}
	return err
}

// makeRoom fails unless the host can push some words.
func (i *Instance) makeRoom() error {
	if uintptr(i.context.registers[rsp]) < i.stack.bottom()+64 {
		return stackOverflow
	}
	return nil
}

// interrupted handles a signal that has stopped the code.
func (i *Instance) interrupted() error {
	c := i.context
	if err := i.makeRoom(); err != nil {
		return err
	}
	if c.signal != sampleSignal {
		return outOfBounds
	}
	i.sample()
	c.signal = 0
	i.push(c.interrupted)
	i.push(uintptr(c.flags))
	i.push(i.code.stubs.restore)
	return nil
}
