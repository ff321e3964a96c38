// Package functab reads the table of functions that Go's linker puts into a WebAssembly program's memory, in the format
// of Go 1.20 and later (runtime.pcHeader). Package debug/gosym cannot read the sizes of frames.
package functab

import (
	"bytes"
	"encoding/binary"
)

// header is the magic number, two bytes of padding, the size of the smallest instruction, and that of a pointer.
const header = "\xf1\xff\xff\xff\x00\x00\x01\x08"

// The offsets of the header's fields.
const (
	countAt     = 8
	namesAt     = 32
	unitsAt     = 40
	filesAt     = 48
	valuesAt    = 56
	functionsAt = 64
)

// The offsets of fields in runtime._func.
const (
	nameAt      = 4
	frameSizeAt = 16
	fileAt      = 20
	unitAt      = 32
	lineAt      = 36
	flagsAt     = 41
)

// Table is a program's table. If it is damaged, its methods return nonsense, but do not fail.
type Table struct{ data []byte }

// Find returns the table in a program's initial memory, or false.
func Find(memory []byte) (Table, bool) {
	for {
		at := bytes.Index(memory, []byte(header))
		if at < 0 {
			return Table{}, false
		}
		// The names follow the header, give or take some padding. That tells it from other data.
		if t := (Table{memory[at:]}); t.number(namesAt) > functionsAt && t.number(namesAt) <= 2*functionsAt {
			return t, true
		}
		memory = memory[at+len(header):]
	}
}

func (t Table) from(at uint64) []byte { return t.data[min(at, uint64(len(t.data))):] }

// number reads 32 bits.
func (t Table) number(at uint64) uint64 {
	if data := t.from(at); len(data) >= 4 {
		return uint64(binary.LittleEndian.Uint32(data))
	}
	return 0
}

func (t Table) text(at uint64) string {
	text, _, _ := bytes.Cut(t.from(at), []byte{0})
	return string(text)
}

// field reads 32 bits of a function's record.
func (t Table) field(function int, at uint64) uint64 {
	functions := t.number(functionsAt)
	return t.number(functions + t.number(functions+8*uint64(function)+4) + at)
}

// value looks a PC_B up in one of a function's tables, which list changes of the value and distances to the next.
func (t Table) value(function int, at uint64, pcB uint16) int64 {
	changes := t.from(t.number(valuesAt) + t.field(function, at))
	value, end := int64(-1), uint64(0)
	for end <= uint64(pcB) {
		change, n := binary.Varint(changes)
		distance, m := binary.Uvarint(changes[max(n, 0):])
		if n <= 0 || m <= 0 || change == 0 && end > 0 {
			break
		}
		value, end, changes = value+change, end+distance, changes[n+m:]
	}
	return value
}

// Function returns a function's name, and the place where it begins. Functions are numbered like the module's bodies.
func (t Table) Function(function int) (name, file string, line int) {
	return t.text(t.number(namesAt) + t.field(function, nameAt)),
		t.fileName(function, t.value(function, fileAt, 0)), int(t.field(function, lineAt))
}

// firstFunction is the PC_F of function 0. A return address is PC_F<<16 | PC_B.
const firstFunction = 0x1000

// topFrame is the flag of a function that has no caller.
const topFrame = 1

// Callers returns up to limit functions that have called one, from the innermost on, given its PC_B and stack pointer.
func (t Table) Callers(memory []byte, function int, pcB uint16, sp uint64, limit int) (callers []int) {
	for len(callers) < limit && t.field(function, flagsAt)&topFrame == 0 {
		sp += uint64(max(0, t.value(function, frameSizeAt, pcB)))
		if sp >= uint64(len(memory)) || sp+8 > uint64(len(memory)) {
			break
		}
		address := binary.LittleEndian.Uint64(memory[sp:])
		if address>>16-firstFunction >= t.number(countAt) {
			break
		}
		function, pcB, sp = int(address>>16-firstFunction), uint16(address), sp+8
		callers = append(callers, function)
	}
	return callers
}
