package jit

import (
	"encoding/binary"
	"fmt"
)

// requestSize is the size of a stub that has a function translated.
const requestSize = 10

// target returns the address to call for a function's entry, and whether that is a request to translate it.
func (m *Module) target(index int, e entry) (address uintptr, request bool) {
	f := &m.functions[index]
	if f.translated() {
		return m.code.address(f.entries[e]), false
	}
	if f.requests[e] == 0 {
		// If there is no room, linking the caller fails too.
		if code, err := m.code.cold.take(requestSize); err == nil {
			code[0], code[5] = 0xb8, 0xe9 // mov eax; jmp
			binary.LittleEndian.PutUint32(code[1:], uint32(missingExit.with(index*int(entries)+int(e))))
			binary.LittleEndian.PutUint32(code[6:], uint32(m.stubs.exit-addressOf(code)-requestSize))
			f.requests[e] = m.code.offset(addressOf(code))
		}
	}
	return m.code.address(f.requests[e]), true
}

// entry returns the address of a function's entry. It translates the function first if necessary. If returnTo is not 0,
// it is the end of a call of a request, which is changed to call the entry.
func (m *Module) entry(index int, e entry, returnTo uintptr) (uintptr, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	f := &m.functions[index]
	if !f.translated() {
		if err := m.translate(index); err != nil {
			return 0, &Failure{fmt.Errorf("translating function %d (%s) to machine code: %w", index, f.name, err)}
		}
	}
	address := m.code.address(f.entries[e])
	if returnTo != 0 {
		m.code.patch(m.code.offset(returnTo)-4, uint32(address-returnTo))
	}
	return address, nil
}

// element is like entry for an index into the table. It also puts the address there.
func (m *Module) element(at int, e entry) (uintptr, error) {
	switch m.elements[at] {
	case nullElement:
		return 0, invalidTableAccess
	case otherElement:
		return 0, typeMismatch
	}
	address, err := m.entry(int(m.elements[at]), e, 0)
	if err == nil {
		m.tables[e][at].Store(address)
	}
	return address, err
}

func (m *Module) translate(index int) error {
	f, g := &m.functions[index], &m.generator
	if err := m.parser.parse(m, f); err != nil {
		return err
	}
	g.generate(m, &m.parser.graph)
	m.code.hot.align()
	p, err := g.link(&m.code.hot, &m.code.cold)
	if err != nil {
		return err
	}
	for i, code := range [...][]byte{p.hot, p.cold} {
		begin := m.code.offset(addressOf(code))
		f.spans[i].begin, f.spans[i].end = begin, begin+uint32(len(code))
	}
	for e, block := range g.entries {
		f.entries[e] = m.code.offset(g.address(block, p))
	}
	f.frame = uint32(g.size)
	m.place(index)
	return nil
}

// place records that a function's code follows that of all others.
func (m *Module) place(index int) {
	m.order = append(m.order, int32(index))
	for _, span := range m.functions[index].spans {
		nameCode(m.code.whole[span.begin:span.end], m.functions[index].name)
	}
}
