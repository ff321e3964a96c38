package wasm

import (
	"errors"
	"fmt"
	"slices"
)

// each calls element for each entry of a section, which may be missing.
func (m *Module) each(id byte, element func(r *Reader)) error {
	s := m.Section(id)
	if s == nil {
		return nil
	}
	r := &Reader{Data: s.Data}
	r.Vector(func() { element(r) })
	if r.Err != nil {
		return fmt.Errorf("section %d: %w", id, r.Err)
	}
	return nil
}

// Import is an imported function. Type is an index into Module.Types.
type Import struct {
	Module, Name string
	Type         uint32
}

// Imports returns the imported functions, whose indices are below the indices of all other functions. Other imports are
// an error.
func (m *Module) Imports() (all []Import, err error) {
	err = m.each(ImportSection, func(r *Reader) {
		i := Import{Module: string(r.Sized()), Name: string(r.Sized())}
		if r.Byte() != FunctionKind {
			r.Fail(fmt.Errorf("the import %s.%s is not a function", i.Module, i.Name))
		}
		if i.Type = r.U32(); int(i.Type) >= len(m.Types) {
			r.Fail(fmt.Errorf("the import %s.%s has the unknown type %d", i.Module, i.Name, i.Type))
		}
		all = append(all, i)
	})
	return all, err
}

// Export returns the index of what is exported under a name, if it is of that kind.
func (m *Module) Export(name string, kind byte) (index uint32, found bool) {
	err := m.each(ExportSection, func(r *Reader) {
		if n, k, i := r.Sized(), r.Byte(), r.U32(); string(n) == name && k == kind {
			index, found = i, true
		}
	})
	return index, found && err == nil
}

// Global is a global variable with its initial value.
type Global struct {
	Type  byte
	Value int64
}

// Globals returns the global variables. They must be integers.
func (m *Module) Globals() (all []Global, err error) {
	err = m.each(GlobalSection, func(r *Reader) {
		g := Global{Type: r.Byte()}
		r.Byte() // whether it is mutable
		g.Value = r.constant()
		all = append(all, g)
	})
	return all, err
}

// constant reads an expression that consists of one integer.
func (r *Reader) constant() int64 {
	in := r.Instruction()
	if in.Opcode != I32Const && in.Opcode != I64Const || r.Byte() != End {
		r.Fail(errors.New("an initial value or offset is not a plain integer"))
	}
	if in.Opcode == I32Const {
		return int64(uint32(in.Operand))
	}
	return in.Operand
}

// minimum returns the initial size of the only table or memory. prefix is what comes before its limits.
func (m *Module) minimum(id byte, prefix string) (size uint32, err error) {
	count := 0
	err = m.each(id, func(r *Reader) {
		count++
		const withMaximum = 1
		known, flags := r.Skip(prefix), r.Byte()
		if !known || flags > withMaximum {
			r.Fail(errors.New("unsupported kind of table or memory"))
		}
		if size = r.U32(); flags == withMaximum {
			r.U32()
		}
	})
	if err == nil && count != 1 {
		err = fmt.Errorf("section %d has %d entries, must have 1", id, count)
	}
	return size, err
}

// MemoryPages returns the initial size of the memory. There must be exactly one.
func (m *Module) MemoryPages() (uint32, error) { return m.minimum(MemorySection, "") }

// TableSize returns the initial size of the table of functions. There must be exactly one.
func (m *Module) TableSize() (uint32, error) { return m.minimum(TableSection, "\x70") }

// segments calls content with the offset of each segment. They must be active, for table or memory 0.
func (m *Module) segments(id byte, content func(r *Reader, offset uint64)) error {
	return m.each(id, func(r *Reader) {
		if r.U32() != 0 {
			r.Fail(errors.New("unsupported kind of segment"))
		}
		content(r, uint64(uint32(r.constant())))
	})
}

// Elements calls set for each initial entry of a table with the given size.
func (m *Module) Elements(size uint32, set func(at, function uint32)) error {
	return m.segments(ElementSection, func(r *Reader, at uint64) {
		r.Vector(func() {
			if function := r.U32(); at < uint64(size) {
				set(uint32(at), function)
			} else {
				r.Fail(errors.New("an element is outside the table"))
			}
			at++
		})
	})
}

// CopyData copies the data segments into a memory.
func (m *Module) CopyData(memory []byte) error {
	return m.segments(DataSection, func(r *Reader, at uint64) {
		if data := r.Sized(); at+uint64(len(data)) <= uint64(len(memory)) {
			copy(memory[at:], data)
		} else {
			r.Fail(errors.New("a segment is outside the memory"))
		}
	})
}

// custom returns a reader of the custom section with a name. It is empty if there is none.
func (m *Module) custom(name string) *Reader {
	for _, s := range m.Sections {
		if r := s.named(name); r != nil {
			return r
		}
	}
	return &Reader{}
}

// named returns a reader of the section if it is a custom one with the name, and otherwise nil.
func (s Section) named(name string) *Reader {
	if r := (&Reader{Data: s.Data}); s.ID == CustomSection && string(r.Sized()) == name && r.Err == nil {
		return r
	}
	return nil
}

// TakeCustom removes the custom section with a name, and returns a reader of it. That is empty if there is none.
func (m *Module) TakeCustom(name string) *Reader {
	r := m.custom(name)
	m.Sections = slices.DeleteFunc(m.Sections, func(s Section) bool { return s.named(name) != nil })
	return r
}

// Names returns the name of each function that has a body, or nil if the module does not name it. imports is the number
// of imported functions.
func (m *Module) Names(imports int) [][]byte {
	const functionsSubsection = 1
	names := make([][]byte, len(m.Bodies))
	for r := m.custom("name"); r.More(); {
		if id, content := r.Byte(), (&Reader{Data: r.Sized()}); id == functionsSubsection {
			content.Vector(func() {
				if i, name := content.U32()-uint32(imports), content.Sized(); i < uint32(len(names)) {
					names[i] = name
				}
			})
		}
	}
	return names
}

// GoVersion returns the version of Go that built the module, from its "producers" section, or "" if there is none.
func (m *Module) GoVersion() (version string) {
	r := m.custom("producers")
	r.Vector(func() {
		field := string(r.Sized())
		r.Vector(func() {
			if name, value := string(r.Sized()), string(r.Sized()); field == "language" && name == "Go" {
				version = value
			}
		})
	})
	return version
}
