package jit

import (
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"muster/sim/internal/wasm"
)

// Import is a function of the host. call gets the host of the instance, and the arguments, of which it replaces the
// first by its result. The upper half of a 32-bit argument is undefined. It may panic with an error to stop the module.
type Import func(host any, stack []uint64)

// Resolver returns the function for an import, or nil if there is none of that type.
type Resolver func(module, name string, signature wasm.Signature) Import

// Module is a program whose functions are translated on demand. Its instances share the code, and may run concurrently.
type Module struct {
	types    []wasm.Signature
	imports  []imported
	globals  []wasm.Global
	elements []int32 // the function at each index of the table, or one of the values below
	start    int
	started  atomic.Uintptr // the address of start, once it has been translated
	cleanup  runtime.Cleanup
	stubs    stubs
	// tables holds the entries of the functions in elements. Running code reads them.
	tables [entries][]atomic.Uintptr

	// mutex guards the remaining fields.
	mutex     sync.Mutex
	functions []function
	code      *codeSpace
	spans     [2][]span // hot and cold, by address
	parser    parser
	generator generator
}

const (
	nullElement  = -1
	otherElement = -2 // a function without wasm.GoSignature
)

type imported struct {
	signature wasm.Signature
	call      Import
}

type function struct {
	signature  wasm.Signature
	name, body []byte
	callees    [entries]*callee // nil until something refers to them
	translated bool
	frame      int32
}

// callee is an entry of a function.
type callee struct {
	// address is that of the code, or of a stub that has the function translated.
	address uintptr
	// sites are the displacements of the calls of that stub.
	sites []*[4]byte
}

// maxElements limits the memory for the table. A Go program has one element for each function.
const maxElements = 1 << 22

// Load prepares a module. It does not look at the bodies of functions or at the data. It fails if the module is not
// from Go's linker, or if this computer is not supported.
func Load(source *wasm.Module, resolve Resolver) (*Module, error) {
	if err := Supported(); err != nil {
		return nil, err
	}
	if source.GoVersion() == "" || source.Section(wasm.StartSection) != nil {
		return nil, errors.New("the module is not from Go's linker")
	}
	m := &Module{types: source.Types}
	err := m.link(source, resolve)
	if err == nil {
		err = m.fillTable(source)
	}
	if err == nil {
		m.code, err = newCodeSpace()
	}
	if err != nil {
		return nil, err
	}
	m.cleanup = runtime.AddCleanup(m, (*codeSpace).free, m.code)
	if err := m.makeStubs(); err != nil {
		return nil, err
	}
	for e := range m.tables {
		m.tables[e] = make([]atomic.Uintptr, max(1, len(m.elements)))
		for i := range m.tables[e] {
			m.tables[e][i].Store(m.stubs.element[e])
		}
	}
	return m, nil
}

// link reads the types, imports, functions and globals, and finds _start.
func (m *Module) link(source *wasm.Module, resolve Resolver) error {
	for _, t := range m.types {
		notNumber := func(typ rune) bool { return typ < wasm.F64 || typ > wasm.I32 }
		if len(t.Parameters) > maxParameters || len(t.Results) > 1 ||
			strings.ContainsFunc(t.Parameters+t.Results, notNumber) {
			return fmt.Errorf("the function type %x is not supported", t)
		}
	}
	imports, err := source.Imports()
	if err != nil {
		return err
	}
	for _, i := range imports {
		call := resolve(i.Module, i.Name, m.types[i.Type])
		if call == nil {
			return fmt.Errorf("the host has no function %s.%s of that type", i.Module, i.Name)
		}
		m.imports = append(m.imports, imported{m.types[i.Type], call})
	}
	m.functions = make([]function, len(source.Bodies))
	for i, name := range source.Names(len(imports)) {
		m.functions[i] = function{signature: m.types[source.Functions[i]], name: name, body: source.Bodies[i]}
	}
	if m.globals, err = source.Globals(); err != nil {
		return err
	}
	notInteger := func(g wasm.Global) bool { return g.Type != wasm.I32 && g.Type != wasm.I64 }
	if len(m.globals) == 0 || len(m.globals) > maxGlobals || m.globals[0].Type != wasm.I32 ||
		slices.ContainsFunc(m.globals, notInteger) {
		return errors.New("the module's globals are not those of Go")
	}
	start, found := source.Export("_start", wasm.FunctionKind)
	if m.start = int(start) - len(imports); !found || m.start < 0 || m.start >= len(m.functions) ||
		m.functions[m.start].signature != (wasm.Signature{}) {
		return errors.New("the module does not export a function _start without parameters and results")
	}
	return nil
}

func (m *Module) fillTable(source *wasm.Module) error {
	size, err := source.TableSize()
	if err != nil {
		return err
	}
	if max(int(size), len(m.functions), len(m.imports)) > maxElements {
		return fmt.Errorf("the module has more than %d functions or elements", maxElements)
	}
	m.elements = slices.Repeat([]int32{nullElement}, int(size))
	return source.Elements(size, func(at, index uint32) {
		m.elements[at] = otherElement
		if f := int(index) - len(m.imports); f >= 0 && f < len(m.functions) &&
			m.functions[f].signature == wasm.GoSignature {
			m.elements[at] = int32(f)
		}
	})
}

// stubSize is the size of a stub that has a function translated.
const stubSize = 10

// target returns the address to call for a function's entry. If that will change, it also returns the callee.
func (m *Module) target(index int, e entry) (uintptr, *callee) {
	f := &m.functions[index]
	if f.translated {
		return f.callees[e].address, nil
	}
	if f.callees[e] == nil {
		f.callees[e] = &callee{}
		// If there is no room, linking the caller fails too.
		if code, err := m.code.cold.take(stubSize); err == nil {
			code[0], code[5] = 0xb8, 0xe9 // mov eax; jmp
			binary.LittleEndian.PutUint32(code[1:], uint32(missingExit.with(index*int(entries)+int(e))))
			binary.LittleEndian.PutUint32(code[6:], uint32(m.stubs.exit-addressOf(code)-stubSize))
			f.callees[e].address = addressOf(code)
		}
	}
	return f.callees[e].address, f.callees[e]
}

// entry returns the address of a function's entry. It translates the function first if necessary.
func (m *Module) entry(index int, e entry) (uintptr, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	f := &m.functions[index]
	if !f.translated {
		if err := m.translate(index); err != nil {
			return 0, fmt.Errorf("translating function %d (%s) to machine code: %w", index, f.name, err)
		}
	}
	return f.callees[e].address, nil
}

// element is like entry for an index into the table. It also puts the address there.
func (m *Module) element(at int, e entry) (uintptr, error) {
	switch m.elements[at] {
	case nullElement:
		return 0, invalidTableAccess
	case otherElement:
		return 0, typeMismatch
	}
	address, err := m.entry(int(m.elements[at]), e)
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
		m.spans[i] = append(m.spans[i], span{code, index})
		nameCode(code, f.name)
	}
	f.translated, f.frame = true, g.size
	for e, waiting := range f.callees {
		address := g.address(g.entries[e], p)
		f.callees[e] = &callee{address: address}
		if waiting != nil {
			for _, site := range waiting.sites {
				patch(site, uint32(address-addressOf(site[:])-4))
			}
		}
	}
	return nil
}
