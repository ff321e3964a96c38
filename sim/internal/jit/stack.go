package jit

import (
	"cmp"
	"runtime"
	"slices"
	"sync"
	"unsafe"

	"muster/sim/internal/wasm"
)

// The machine's stack holds return addresses and a few variables. It is empty between two runs, so instances share it.
const (
	stackSize = 512 << 20
	guardSize = 64 << 10
	// keptSize is how much of it stays in memory after a trap, which may have filled it.
	keptSize = 1 << 20
)

type stack struct{ memory []byte }

var stacks sync.Pool

func takeStack() (*stack, error) {
	if s, ok := stacks.Get().(*stack); ok {
		return s, nil
	}
	memory, err := reserve(stackSize)
	if err != nil {
		return nil, err
	}
	s := &stack{memory}
	runtime.AddCleanup(s, release, memory)
	return s, allowData(memory[guardSize:])
}

func (s *stack) top() uintptr { return addressOf(s.memory) + stackSize }

func (s *stack) bottom() uintptr { return addressOf(s.memory) + guardSize }

func (s *stack) word(address uintptr) *uintptr {
	return (*uintptr)(unsafe.Pointer(&s.memory[address-addressOf(s.memory)]))
}

func (s *stack) trim() { forget(s.memory[guardSize : stackSize-keptSize]) }

// span is the hot or the cold code of a function.
type span struct {
	code     []byte
	function int
}

// find returns the span with the instruction at an address, or nil.
func (m *Module) find(address uintptr) *span {
	for _, spans := range m.spans {
		i, _ := slices.BinarySearchFunc(spans, address, func(s span, address uintptr) int {
			return cmp.Compare(addressOf(s.code)+uintptr(len(s.code)), address+1)
		})
		if i < len(spans) && addressOf(spans[i].code) <= address {
			return &spans[i]
		}
	}
	return nil
}

// active returns up to limit of the functions that are running, from the innermost on.
func (i *Instance) active(limit int) (functions []int) {
	m, c := i.module, i.context
	m.mutex.Lock()
	defer m.mutex.Unlock()
	sp := uintptr(c.registers[rsp])
	if s := m.find(c.interrupted); c.signal != 0 && s != nil {
		functions = append(functions, s.function)
		f := &m.functions[s.function]
		entering := c.interrupted == f.callees[fresh].address || c.interrupted == f.callees[resuming].address
		if !entering && s.code[c.interrupted-addressOf(s.code)] != ret {
			sp += uintptr(f.frame)
		}
	}
	for len(functions) < limit && sp >= i.stack.bottom() && sp < i.stack.top() {
		s := m.find(*i.stack.word(sp) - 1) // a call may be the last instruction
		if s == nil {
			break
		}
		functions = append(functions, s.function)
		sp += 8 + uintptr(m.functions[s.function].frame)
	}
	return functions
}

// namedFrames is as many frames as wazero names.
const namedFrames = 30

func (i *Instance) names() (names []string) {
	for _, index := range i.active(namedFrames) {
		if f := &i.module.functions[index]; f.signature == wasm.GoSignature {
			names = append(names, string(f.name))
		}
	}
	return names
}
