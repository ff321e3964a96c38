package restructure

import (
	"bytes"
	"errors"
	"fmt"
)

// The sections that matter here.
const (
	sectionCustom   = 0
	sectionType     = 1
	sectionImport   = 2
	sectionFunction = 3
	sectionGlobal   = 6
	sectionExport   = 7
	sectionCode     = 10
)

// header begins every module: the magic word and version 1.
const header = "\x00asm\x01\x00\x00\x00"

// exportGlobal is the export kind of a global.
const exportGlobal = 3

type section struct {
	id   byte
	data []byte
}

// module is a WebAssembly module, parsed as far as this package needs.
type module struct {
	sections []section

	enterable  map[uint32]bool // the types that are func(i32) i32, which are those of all functions that take PC_B
	parameters []int           // the number of parameters of each type
	types      []uint32        // the type of each function
	bodies     [][]byte        // the body of each function
}

func parse(wasm []byte) (*module, error) {
	if !bytes.HasPrefix(wasm, []byte(header)) {
		return nil, errors.New("missing the header of a version 1 WebAssembly module")
	}
	m := &module{enterable: map[uint32]bool{}}
	r := reader{data: wasm, at: len(header)}
	for r.more() {
		s := section{id: r.byte(), data: r.sized()}
		if r.err != nil {
			break
		}
		m.sections = append(m.sections, s)
		content := &reader{data: s.data}
		switch s.id {
		case sectionType:
			m.readTypes(content)
		case sectionFunction:
			for n := content.u32(); n > 0 && content.err == nil; n-- {
				m.types = append(m.types, content.u32())
			}
		case sectionCode:
			for n := content.u32(); n > 0 && content.err == nil; n-- {
				m.bodies = append(m.bodies, content.sized())
			}
		}
		if content.err != nil {
			return nil, fmt.Errorf("section %d: %w", s.id, content.err)
		}
	}
	if r.err != nil {
		return nil, fmt.Errorf("after section %d: %w", len(m.sections), r.err)
	}
	if len(m.types) != len(m.bodies) {
		return nil, fmt.Errorf("the module declares %d functions but defines %d", len(m.types), len(m.bodies))
	}
	for i, t := range m.types {
		if int(t) >= len(m.parameters) {
			return nil, fmt.Errorf("function %d has type %d, but there are only %d types", i, t, len(m.parameters))
		}
	}
	return m, nil
}

func (m *module) readTypes(r *reader) {
	for n, i := r.u32(), uint32(0); i < n && r.err == nil; i++ {
		start := r.at
		if form := r.byte(); form != 0x60 {
			r.fail(fmt.Errorf("type %d is not a function type (form 0x%02x)", i, form))
			return
		}
		m.parameters = append(m.parameters, len(r.sized())) // a byte each
		r.sized()                                           // results
		if r.err == nil && string(r.data[start:r.at]) == "\x60\x01\x7f\x01\x7f" {
			m.enterable[i] = true
		}
	}
}

// importedFunction returns the index of an imported function. Go's modules import nothing but functions.
func (m *module) importedFunction(from, name string) (int, bool) {
	imports := m.section(sectionImport)
	if imports == nil {
		return 0, false
	}
	r := reader{data: imports.data}
	for n, i := int(r.u32()), 0; i < n && r.err == nil; i++ {
		module, field, kind := string(r.sized()), string(r.sized()), r.byte()
		if r.u32(); kind != 0 || r.err != nil {
			break
		}
		if module == from && field == name {
			return i, true
		}
	}
	return 0, false
}

// functionNames returns the name of each function that has a body, or "" if the module does not name it.
func (m *module) functionNames() []string {
	const functionsSubsection = 1
	names, imported := make([]string, len(m.bodies)), uint32(0)
	if imports := m.section(sectionImport); imports != nil {
		imported = (&reader{data: imports.data}).u32()
	}
	for r, _ := m.custom("name"); r.more(); {
		id, content := r.byte(), reader{data: r.sized()}
		if id != functionsSubsection {
			continue
		}
		for n := content.u32(); n > 0 && content.err == nil; n-- {
			if i, name := content.u32()-imported, content.sized(); i < uint32(len(names)) {
				names[i] = string(name)
			}
		}
	}
	return names
}

// custom returns the content of the custom section of that name.
func (m *module) custom(name string) (reader, bool) {
	for _, s := range m.sections {
		if s.id == sectionCustom {
			r := reader{data: s.data}
			if string(r.sized()) == name && r.err == nil {
				return r, true
			}
		}
	}
	return reader{}, false
}

// goVersion returns the version of Go that built the module, from its "producers" section, or "" if there is none.
func (m *module) goVersion() string {
	r, _ := m.custom("producers")
	for fields := r.u32(); fields > 0 && r.err == nil; fields-- {
		field := string(r.sized())
		for values := r.u32(); values > 0 && r.err == nil; values-- {
			name, version := string(r.sized()), string(r.sized())
			if field == "language" && name == "Go" && r.err == nil {
				return version
			}
		}
	}
	return ""
}

// section returns the section with that number; nil if there is none.
func (m *module) section(id byte) *section {
	for i := range m.sections {
		if m.sections[i].id == id {
			return &m.sections[i]
		}
	}
	return nil
}

func (m *module) encode() []byte {
	size := len(header)
	for _, s := range m.sections {
		size += 6 + len(s.data)
	}
	out := append(make([]byte, 0, size), header...)
	for _, s := range m.sections {
		out = appendSized(append(out, s.id), s.data)
	}
	return out
}
