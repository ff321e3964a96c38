package jit

import (
	"encoding/binary"
	"fmt"
	"runtime"
	"sync/atomic"
)

// translation is the machine code of a module, in one layout.
type translation struct {
	module  *Module
	layout  layout         // of the functions that are translated from now on
	started atomic.Uintptr // the address of the module's start, once it has been translated
	cleanup runtime.Cleanup
	stubs   stubs
	// tables holds the entries of the module's elements. Running code reads them.
	tables [entries][]atomic.Uintptr

	// The module's mutex guards the remaining fields.
	functions []placement
	code      *codeSpace
	order     []int32 // the translated functions, by address
	saved     int     // how many of them Restore has read or Save has written
}

// placement says where a function's code is, in offsets from the start of the translation. The stubs are there, so 0
// can mean none.
type placement struct {
	// entries is set once the function has been translated. Until then, calls go to requests.
	entries, requests [entries]uint32
	// spans holds where the hot and the cold code begin and end.
	spans [2]struct{ begin, end uint32 }
	frame uint32
}

func (p *placement) translated() bool { return p.entries[fresh] != 0 }

// newTranslation returns a translation that has only the stubs.
func (m *Module) newTranslation(l layout) (*translation, error) {
	code, err := newCodeSpace()
	if err != nil {
		return nil, err
	}
	t := &translation{module: m, layout: l, code: code, functions: make([]placement, len(m.functions))}
	t.cleanup = runtime.AddCleanup(t, (*codeSpace).free, code)
	if err := t.makeStubs(); err != nil {
		return nil, err
	}
	for e := range t.tables {
		t.tables[e] = make([]atomic.Uintptr, max(1, len(m.elements)))
		for i := range t.tables[e] {
			t.tables[e][i].Store(t.stubs.element[e])
		}
	}
	return t, nil
}

// requestSize is the size of a stub that has a function translated.
const requestSize = 10

// target returns the address to call for a function's entry, and whether that is a request to translate it.
func (t *translation) target(index int, e entry) (address uintptr, request bool) {
	f := &t.functions[index]
	if f.translated() {
		return t.code.address(f.entries[e]), false
	}
	if f.requests[e] == 0 {
		// If there is no room, linking the caller fails too.
		if code, err := t.code.cold.take(requestSize); err == nil {
			code[0], code[5] = 0xb8, 0xe9 // mov eax; jmp
			binary.LittleEndian.PutUint32(code[1:], uint32(missingExit.with(index*int(entries)+int(e))))
			binary.LittleEndian.PutUint32(code[6:], uint32(t.stubs.exit-addressOf(code)-requestSize))
			f.requests[e] = t.code.offset(addressOf(code))
		}
	}
	return t.code.address(f.requests[e]), true
}

// entry returns the address of a function's entry. It translates the function first if necessary. If returnTo is not 0,
// it is the end of a call of a request, which is changed to call the entry.
func (t *translation) entry(index int, e entry, returnTo uintptr) (uintptr, error) {
	t.module.mutex.Lock()
	defer t.module.mutex.Unlock()
	f := &t.functions[index]
	if !f.translated() {
		if err := t.translate(index); err != nil {
			return 0, &Failure{fmt.Errorf("translating function %d (%s) to machine code: %w",
				index, t.module.functions[index].name, err)}
		}
	}
	address := t.code.address(f.entries[e])
	if returnTo != 0 {
		t.code.patch(t.code.offset(returnTo)-4, uint32(address-returnTo))
	}
	return address, nil
}

// element is like entry for an index into the table. It also puts the address there.
func (t *translation) element(at int, e entry) (uintptr, error) {
	switch t.module.elements[at] {
	case nullElement:
		return 0, invalidTableAccess
	case otherElement:
		return 0, typeMismatch
	}
	address, err := t.entry(int(t.module.elements[at]), e, 0)
	if err == nil {
		t.tables[e][at].Store(address)
	}
	return address, err
}

func (t *translation) translate(index int) error {
	m := t.module
	f, g := &t.functions[index], &m.generator
	if m.finish != nil {
		var err error
		if m.functions[index].body, err = m.finish(index); err != nil {
			return err
		}
	}
	if err := m.parser.parse(m, &m.functions[index]); err != nil {
		return err
	}
	g.generate(t, &m.functions[index], &m.parser)
	t.code.hot.align()
	p, err := g.link(&t.code.hot, &t.code.cold)
	if err != nil {
		return err
	}
	for i, code := range [...][]byte{p.hot, p.cold} {
		begin := t.code.offset(addressOf(code))
		f.spans[i].begin, f.spans[i].end = begin, begin+uint32(len(code))
	}
	for e, block := range g.entries {
		f.entries[e] = t.code.offset(g.address(block, p))
	}
	f.frame = uint32(g.size)
	t.place(index)
	return nil
}

// place records that a function's code follows that of all others.
func (t *translation) place(index int) {
	t.order = append(t.order, int32(index))
	for _, span := range t.functions[index].spans {
		nameCode(t.code.whole[span.begin:span.end], t.module.functions[index].name)
	}
}
