package wasm

import (
	"errors"
	"fmt"
)

// Header begins every module: the magic word and version 1.
const Header = "\x00asm\x01\x00\x00\x00"

// PageSize is the unit of a memory's size, in bytes.
const PageSize = 64 << 10

// The IDs of sections.
const (
	CustomSection   = 0
	TypeSection     = 1
	ImportSection   = 2
	FunctionSection = 3
	TableSection    = 4
	MemorySection   = 5
	GlobalSection   = 6
	ExportSection   = 7
	StartSection    = 8
	ElementSection  = 9
	CodeSection     = 10
	DataSection     = 11
	CountSection    = 12 // announces the number of data segments, for instructions that refer to them
)

// Kinds of imports and exports.
const (
	FunctionKind = 0
	GlobalKind   = 3
)

// Section is a part of a module.
type Section struct {
	ID   byte
	Data []byte
}

// Signature is the type of a function, with one byte for each value.
type Signature struct{ Parameters, Results string }

// GoSignature is the type of all functions that Go compiles. The parameter, PC_B, is 0 for a fresh call and otherwise
// says where to resume. The result is 1 if the goroutine's stack unwinds, and otherwise 0.
var GoSignature = Signature{"\x7f", "\x7f"}

// Module is a parsed module. It refers to the bytes that it was parsed from.
type Module struct {
	Sections []Section

	Types     []Signature
	Functions []uint32 // the type of each function that has a body
	Bodies    [][]byte
}

// Parse splits a module into sections and functions.
func Parse(module []byte) (*Module, error) {
	r := Reader{Data: module}
	if !r.Skip(Header) {
		return nil, errors.New("missing the header of a version 1 WebAssembly module")
	}
	m := &Module{}
	for r.More() {
		s := Section{ID: r.Byte(), Data: r.Sized()}
		if r.Err != nil {
			return nil, fmt.Errorf("after section %d: %w", len(m.Sections), r.Err)
		}
		if s.ID != CustomSection && m.Section(s.ID) != nil {
			return nil, fmt.Errorf("section %d occurs twice", s.ID)
		}
		m.Sections = append(m.Sections, s)
		content := &Reader{Data: s.Data}
		switch s.ID {
		case TypeSection:
			content.Vector(func() { m.readType(content) })
		case FunctionSection:
			content.Vector(func() { m.Functions = append(m.Functions, content.U32()) })
		case CodeSection:
			m.Bodies = make([][]byte, 0, len(m.Functions))
			content.Vector(func() { m.Bodies = append(m.Bodies, content.Sized()) })
		}
		if content.Err != nil {
			return nil, fmt.Errorf("section %d: %w", s.ID, content.Err)
		}
	}
	if len(m.Functions) != len(m.Bodies) {
		return nil, fmt.Errorf("the module declares %d functions but defines %d", len(m.Functions), len(m.Bodies))
	}
	for i, t := range m.Functions {
		if int(t) >= len(m.Types) {
			return nil, fmt.Errorf("function %d has type %d, but there are only %d types", i, t, len(m.Types))
		}
	}
	return m, nil
}

// DataOf returns the data section of a module, without reading the others. It returns nil if there is none.
func DataOf(module []byte) []byte {
	r := Reader{Data: module}
	for valid := r.Skip(Header); valid && r.More(); {
		if id, data := r.Byte(), r.Sized(); id == DataSection {
			return data
		}
	}
	return nil
}

func (m *Module) readType(r *Reader) {
	if form := r.Byte(); form != 0x60 {
		r.Fail(fmt.Errorf("type %d is not a function type (form 0x%02x)", len(m.Types), form))
	}
	m.Types = append(m.Types, Signature{string(r.Sized()), string(r.Sized())})
}

// Section returns the first section with an ID, or nil.
func (m *Module) Section(id byte) *Section {
	for i := range m.Sections {
		if m.Sections[i].ID == id {
			return &m.Sections[i]
		}
	}
	return nil
}

// StoreBodies writes Bodies into the code section.
func (m *Module) StoreBodies() {
	size := maxU32
	for _, body := range m.Bodies {
		size += maxU32 + len(body)
	}
	if section := m.Section(CodeSection); section != nil {
		section.Data = AppendU32(make([]byte, 0, size), len(m.Bodies))
		for _, body := range m.Bodies {
			section.Data = AppendSized(section.Data, body)
		}
	}
}

// Encode returns the module with its current Sections.
func (m *Module) Encode() []byte {
	size := len(Header)
	for _, s := range m.Sections {
		size += 1 + maxU32 + len(s.Data)
	}
	out := append(make([]byte, 0, size), Header...)
	for _, s := range m.Sections {
		out = AppendSized(append(out, s.ID), s.Data)
	}
	return out
}
