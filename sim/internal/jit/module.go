package jit

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"muster/sim/internal/wasm"
)

// Import is a function of the host. call gets the host of the instance, and the arguments, of which it replaces the
// first by its result. The upper half of a 32-bit argument is undefined. It may panic with an error to stop the module.
type Import func(host any, stack []uint64)

// Resolver returns the function for an import, or nil if there is none of that type.
type Resolver func(module, name string, signature wasm.Signature) Import

// Finisher returns the body to translate for a function, by its index among those that have one. It is never called
// concurrently.
type Finisher func(function int) ([]byte, error)

// Module is a program whose functions are translated on demand. Its instances share the code, and may run concurrently.
type Module struct {
	types    []wasm.Signature
	imports  []imported
	globals  []wasm.Global
	elements []int32 // the function at each index of the table, or one of the values below
	start    int
	finish   Finisher

	// mutex guards the remaining fields.
	mutex     sync.Mutex
	functions []function
	// current is the translation with which instances begin. counting is nil outside a measurement. It is never saved,
	// because it has the addresses of counters.
	current, counting *translation
	// turns is how many turns the instances have completed. The present or the next measurement begins at measureAt.
	turns, measureAt uint64
	parser           parser
	generator        generator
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
	// taken holds how often counting code has taken each edge. It is nil until there is such code.
	taken []uint64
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
	m := &Module{types: source.Types, measureAt: firstMeasurement}
	err := m.link(source, resolve)
	if err == nil {
		err = m.fillTable(source)
	}
	if err == nil {
		m.current, err = m.newTranslation(guessed)
	}
	if err != nil {
		return nil, err
	}
	return m, nil
}

// FinishWith makes the module take the bodies of functions from finish. It must come before Instantiate.
func (m *Module) FinishWith(finish Finisher) { m.finish = finish }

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
