package wasm

import (
	"cmp"
	"encoding/binary"
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzNumbers checks that numbers are read as they were written, and that unsigned ones are the standard library's.
func FuzzNumbers(f *testing.F) {
	for _, n := range []int64{0, 63, 64, -64, -65, 127, 128, math.MaxUint32, math.MinInt64, math.MaxInt64} {
		f.Add(n)
	}
	f.Fuzz(func(t *testing.T, n int64) {
		unsigned := AppendU32(nil, uint32(n))
		require.Equal(t, binary.AppendUvarint(nil, uint64(uint32(n))), unsigned)
		r := Reader{Data: AppendSigned(unsigned, n)}
		require.Equal(t, uint32(n), r.U32())
		require.Equal(t, n, r.Signed())
		require.NoError(t, r.Err)
		require.False(t, r.More())
	})
}

// instructions has one of each form, and the operands on both sides of each limit of Reader.Instructions.
var instructions = []struct {
	code    string
	sub     byte
	operand int64
}{
	{code: "\x0b"},
	{code: "\x45"},
	{code: "\xc4"},
	{code: "\x02\x40", operand: NoType},
	{code: "\x20\x7f", operand: 127},
	{code: "\x24\x80\x01", operand: 128},
	{code: "\x41\x3f", operand: 63},
	{code: "\x42\x40", operand: -64},
	{code: "\x28\x02\x7f", operand: 127},
	{code: "\x3e\x02\x80\x01", operand: 128},
	{code: "\x29\x83\x00\x08", operand: 8},
	{code: "\x0e\x02\x00\x01\x02"},
	{code: "\x11\x05\x00", operand: 5},
	{code: "\x43\x00\x00\x80\x3f", operand: 0x3f800000},
	{code: "\x44\x00\x00\x00\x00\x00\x00\xf0\x3f", operand: 0x3ff0000000000000},
	{code: "\x40\x00"},
	{code: "\xfc\x07", sub: 7},
	{code: "\xfc\x0a\x00\x00", sub: BulkCopy},
	{code: "\xfd\x0b\x00\x10", sub: VectorStore, operand: 16},
	{code: "\xfd\x0c0123456789abcdef", sub: VectorConst},
}

func TestInstruction(t *testing.T) {
	for _, test := range instructions {
		r := Reader{Data: []byte(test.code)}
		want := Instruction{Opcode: test.code[0], Sub: test.sub, Operand: test.operand, End: len(test.code)}
		require.Equal(t, want, r.Instruction(), "% x", test.code)
		require.NoError(t, r.Err, "% x", test.code)

		r = Reader{Data: []byte(test.code[:len(test.code)-1])}
		r.Instruction()
		require.ErrorContains(t, r.Err, "unexpected end of data", "% x", test.code)
	}
	for code, want := range map[string]string{
		"\xd0":                     "unsupported instruction 0xd0",
		"\xfc\x8a\x02":             "unsupported instruction 0xfc 266",
		"\xfd\x0d":                 "unsupported instruction 0xfd 13",
		"\x02\x01":                 "unsupported block type 1",
		"\x11\x00\x01":             "unsupported call through table 1",
		"\x10\xff\xff\xff\xff\x1f": "a number is too long",
		"\x0e\xff\xff\xff\xff\x0f": "unexpected end of data",
	} {
		r := Reader{Data: []byte(code)}
		r.Instruction()
		require.EqualError(t, r.Err, want)
	}
}

// FuzzInstructions checks that reading instructions at once and one by one give the same.
func FuzzInstructions(f *testing.F) {
	for _, test := range instructions {
		f.Add([]byte(test.code + "\x01\x01\x0b"))
		f.Add([]byte(test.code + "\xff\xff"))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		single, whole := Reader{Data: body}, Reader{Data: body}
		var want []Instruction
		for single.More() {
			want = append(want, single.Instruction())
		}
		require.Equal(t, want, whole.Instructions(nil))
		require.Equal(t, single, whole)
	})
}

// sample returns a module with each section that the package reads, after replacing some of them.
func sample(replaced ...Section) []byte {
	m := Module{Sections: []Section{
		{TypeSection, []byte("\x02\x60\x01\x7f\x01\x7f\x60\x00\x00")},
		{ImportSection, []byte("\x01\x04host\x04call\x00\x01")},
		{FunctionSection, []byte("\x01\x00")},
		{TableSection, []byte("\x01\x70\x00\x03")},
		{MemorySection, []byte("\x01\x01\x02\x05")},
		{GlobalSection, []byte("\x02\x7f\x01\x41\x7f\x0b\x7e\x01\x42\x7f\x0b")},
		{ExportSection, []byte("\x01\x03run\x00\x01")},
		{ElementSection, []byte("\x01\x00\x41\x01\x0b\x02\x01\x00")},
		{CodeSection, []byte("\x01\x04\x00\x20\x00\x0b")},
		{DataSection, []byte("\x01\x00\x41\x02\x0b\x02hi")},
		{CustomSection, []byte("\x04name\x01\x07\x01\x01\x04main")},
		{CustomSection, []byte("\x09producers\x01\x08language\x01\x02Go\x06go1.26")},
	}}
	for _, s := range replaced {
		*m.Section(s.ID) = s
	}
	return m.Encode()
}

// description is all that the package reads from a module, for a memory of four bytes.
type description struct {
	Imports      []Import
	Globals      []Global
	Pages, Run   uint32
	Table        map[uint32]uint32
	Memory       [4]byte
	Names        [][]byte
	GoVersion    string
	RunIsAGlobal bool
}

// describe returns the first error, but reads all sections.
func describe(m *Module) (d description, first error) {
	var errs [6]error
	var size uint32
	d.Imports, errs[0] = m.Imports()
	d.Globals, errs[1] = m.Globals()
	d.Pages, errs[2] = m.MemoryPages()
	size, errs[3] = m.TableSize()
	d.Table = map[uint32]uint32{}
	errs[4] = m.Elements(size, func(at, function uint32) { d.Table[at] = function })
	errs[5] = m.CopyData(d.Memory[:])
	d.Run, _ = m.Export("run", FunctionKind)
	_, d.RunIsAGlobal = m.Export("run", GlobalKind)
	d.Names, d.GoVersion = m.Names(len(d.Imports)), m.GoVersion()
	return d, cmp.Or(errs[:]...)
}

func TestSections(t *testing.T) {
	m, err := Parse(sample())
	require.NoError(t, err)
	require.Equal(t, []Signature{GoSignature, {}}, m.Types)
	require.Equal(t, [][]byte{{0, LocalGet, 0, End}}, m.Bodies)
	got, err := describe(m)
	require.NoError(t, err)
	require.Equal(t, description{
		Imports: []Import{{"host", "call", 1}}, Globals: []Global{{I32, math.MaxUint32}, {I64, -1}},
		Pages: 2, Run: 1, Table: map[uint32]uint32{1: 1, 2: 0}, Memory: [4]byte{2: 'h', 3: 'i'},
		Names: [][]byte{[]byte("main")}, GoVersion: "go1.26",
	}, got)
}

var malformed = []struct {
	id         byte
	data, want string
}{
	{TypeSection, "\x01\x5f", "type 0 is not a function type"},
	{FunctionSection, "\x00", "declares 0 functions but defines 1"},
	{FunctionSection, "\x01\x02", "function 0 has type 2, but there are only 2 types"},
	{CodeSection, "\xff\xff\xff\xff\x0f", "section 10: unexpected end of data"},
	{ImportSection, "\x01\x01a\x01b\x03\x7f\x00", "the import a.b is not a function"},
	{ImportSection, "\x01\x01a\x01b\x00\x02", "the import a.b has the unknown type 2"},
	{GlobalSection, "\x01\x7f\x00\x23\x00\x0b", "not a plain integer"},
	{MemorySection, "\x00", "section 5 has 0 entries, must have 1"},
	{TableSection, "\x01\x6f\x00\x03", "unsupported kind of table or memory"},
	{TableSection, "\x01\x70\x00\x02", "an element is outside the table"},
	{DataSection, "\x01\x01\x00", "unsupported kind of segment"},
	{DataSection, "\x01\x00\x41\x7f\x0b\x02hi", "a segment is outside the memory"},
}

func TestMalformedSections(t *testing.T) {
	for _, test := range malformed {
		m, err := Parse(sample(Section{ID: test.id, Data: []byte(test.data)}))
		if err == nil {
			_, err = describe(m)
		}
		require.ErrorContains(t, err, test.want)
	}
}

// FuzzModule checks that no module makes a method panic, and that writing one changes nothing that is read from it.
func FuzzModule(f *testing.F) {
	f.Add(sample())
	for _, test := range malformed {
		f.Add(sample(Section{ID: test.id, Data: []byte(test.data)}))
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		m, err := Parse(content)
		if err != nil {
			return
		}
		want, wantErr := describe(m)
		m.StoreBodies()
		again, err := Parse(m.Encode())
		require.NoError(t, err)
		require.Equal(t, m, again)
		got, gotErr := describe(again)
		require.Equal(t, want, got)
		require.Equal(t, wantErr, gotErr)
	})
}
