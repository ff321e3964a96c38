package jit

import (
	"runtime"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"unsafe"

	"muster/sim/internal/wasm"
)

// The machine's stack holds return addresses and a few variables. It is empty between two runs, so instances share it.
const (
	// stackSize holds about as many frames as wazero allows. With more, an endless recursion would first exhaust the
	// program's memory, and Go would take minutes to print its stack.
	stackSize = 16 << 20
	guardSize = 64 << 10
	// keptSize is how much of it stays in memory after a trap, which may have filled it.
	keptSize = 1 << 20
)

type stack struct{ memory []byte }

var stacks sync.Pool

// stacksMade counts the stacks that were not in the pool.
var stacksMade atomic.Int64

func takeStack() (*stack, error) {
	if s, ok := stacks.Get().(*stack); ok {
		return s, nil
	}
	// The race detector makes a pool drop items, and only a collection unmaps those. A process that allocates little
	// would first exceed the kernel's limit on mappings.
	const stacksPerCollection = 4096
	if stacksMade.Add(1)%stacksPerCollection == 0 {
		runtime.GC()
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

// find returns the function with the instruction at an address.
func (t *translation) find(address uintptr) (index int, found bool) {
	if address < t.code.address(0) || address >= t.code.address(spaceSize) {
		return 0, false
	}
	offset := t.code.offset(address)
	area := offset / (spaceSize / 2)
	i := sort.Search(len(t.order), func(i int) bool { return t.functions[t.order[i]].spans[area].end > offset })
	if i == len(t.order) || t.functions[t.order[i]].spans[area].begin > offset {
		return 0, false
	}
	return int(t.order[i]), true
}

// active returns up to limit of the functions that are running, from the innermost on.
func (i *Instance) active(limit int) (functions []int) {
	t, c := i.code, i.context
	t.module.mutex.Lock()
	defer t.module.mutex.Unlock()
	sp := uintptr(c.registers[rsp])
	if index, found := t.find(c.interrupted); found && c.signal != 0 {
		functions = append(functions, index)
		f, at := &t.functions[index], t.code.offset(c.interrupted)
		if !slices.Contains(f.entries[:], at) && t.code.whole[at] != ret { // the frame is allocated
			sp += uintptr(f.frame)
		}
	}
	for len(functions) < limit && sp >= i.stack.bottom() && sp < i.stack.top() {
		index, found := t.find(*i.stack.word(sp) - 1) // a call may be the last instruction
		if !found {
			break
		}
		functions = append(functions, index)
		sp += 8 + uintptr(t.functions[index].frame)
	}
	return functions
}

// namedFrames is as many frames as wazero names.
const namedFrames = 30

func (i *Instance) names() (names []string) {
	for _, index := range i.active(namedFrames) {
		if f := &i.code.module.functions[index]; f.signature == wasm.GoSignature {
			names = append(names, string(f.name))
		}
	}
	return names
}
