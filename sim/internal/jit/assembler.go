package jit

import "encoding/binary"

// register is a general register, a vector register, or the extension of an opcode, by its number in instructions.
type register uint8

const (
	rax register = iota
	rcx
	rdx
	rbx
	rsp
	rbp
	rsi
	rdi
	r8
	r9
	r10
	r11
	r12
	r13
	r14
	r15
	noRegister
)

// The uses of the registers. A value of 32 bits in a register always has zeros in the upper half, so that it is safe as
// an address.
const (
	memoryBase = r15 // the context lies just below
	guestSP    = rbp
	zeroVector = register(15)
	scratch    = registers(1<<rax | 1<<rcx | 1<<rdx)
)

// variableRegisters begins with the registers that have the shortest encodings. A call overwrites all of them.
var variableRegisters = [...]register{rbx, rsi, rdi, r8, r9, r10, r11, r12, r13, r14}

// registers is a set.
type registers uint16

func (s registers) without(r register) registers { return s &^ (1 << r) }

// first returns one of the scratch registers in the set. The need of an expression guarantees that there is one.
func (s registers) first() register {
	for r := rax; r <= rdx; r++ {
		if s&(1<<r) != 0 {
			return r
		}
	}
	panic("jit: out of scratch registers")
}

// condition is a test of the flags, by its number in instructions.
type condition uint8

const (
	overflow       condition = 0x0
	below          condition = 0x2
	aboveOrEqual   condition = 0x3
	equal          condition = 0x4
	notEqual       condition = 0x5
	belowOrEqual   condition = 0x6
	above          condition = 0x7
	negative       condition = 0x8
	less           condition = 0xc
	greaterOrEqual condition = 0xd
	lessOrEqual    condition = 0xe
	greater        condition = 0xf
	always         condition = 0x10
)

func (c condition) inverse() condition { return c ^ 1 }

// operand is a register, a constant, or the memory at base + index<<shift + value. It has only four fields, so that
// Go keeps it in registers.
type operand struct {
	kind operandKind
	pair
	shift uint8
	value int32
}

type pair struct{ base, index register }

type operandKind uint8

const (
	inRegister operandKind = iota
	inMemory
	immediate
)

func in(r register) operand { return operand{kind: inRegister, pair: pair{r, noRegister}} }

func number(value int32) operand {
	return operand{kind: immediate, pair: pair{noRegister, noRegister}, value: value}
}

func at(base register, offset int32) operand { return indexed(base, noRegister, offset) }

func indexed(base, index register, offset int32) operand {
	return operand{kind: inMemory, pair: pair{base, index}, value: offset}
}

func inContext(offset int32) operand { return at(memoryBase, offset) }

// rest returns the registers of a set that the operand does not occupy.
func (o operand) rest(free registers) registers { return free.without(o.base).without(o.index) }

// Opcodes. An opcode of several bytes is written as one number. A mandatory prefix is in the highest byte.
const (
	movStore8    = 0x88
	movStore     = 0x89
	movLoad      = 0x8b
	movConstant8 = 0xc6
	movConstant  = 0xc7
	movzx8       = 0x0fb6
	movzx16      = 0x0fb7
	movsx8       = 0x0fbe
	movsx16      = 0x0fbf
	movsx32      = 0x63
	lea          = 0x8d
	testBits     = 0x85
	imul         = 0x0faf
	imulConstant = 0x69
	shiftBy      = 0xc1 // a constant
	shiftByCL    = 0xd3
	unary        = 0xf7
	indirect     = 0xff
	setIf        = 0x0f90
	moveIf       = 0x0f40
	lzcnt        = 0xf3000fbd
	tzcnt        = 0xf3000fbc
	popcnt       = 0xf3000fb8

	vectorLoad   = 0x0f10 // movups
	vectorStore  = 0x0f11
	vectorXor    = 0x0f57
	toVector     = 0x66000f6e // movd or movq
	fromVector   = 0x66000f7e
	shuffleBytes = 0x660f3800

	ret      = 0xc3
	popFlags = 0x9d
	signToDX = 0x99 // cdq or cqo
)

// Extensions of the opcodes unary and indirect.
const (
	extTest register = 0
	extNeg  register = 3
	extDiv  register = 6
	extIdiv register = 7
	extCall register = 2
	extJump register = 4
)

// arithmetic is one of the operations that share their encodings.
type arithmetic uint8

const (
	add     arithmetic = 0
	or      arithmetic = 1
	and     arithmetic = 4
	sub     arithmetic = 5
	xor     arithmetic = 6
	compare arithmetic = 7
)

// section is machine code whose jumps and calls are not encoded yet.
type section struct {
	code   []byte
	fixups []fixup
}

// assembler encodes instructions into the current one of two sections.
type assembler struct {
	section
	cold   bool    // whether the current section is the cold one
	other  section // the one that is not current
	labels []position
}

func (a *assembler) reset(labels int) {
	a.use(false)
	a.section, a.other = section{a.code[:0], a.fixups[:0]}, section{a.other.code[:0], a.other.fixups[:0]}
	a.labels = append(a.labels[:0], make([]position, labels)...)
}

// use selects a section.
func (a *assembler) use(cold bool) {
	if a.cold != cold {
		a.section, a.other, a.cold = a.other, a.section, cold
	}
}

func (a *assembler) bytes(b ...byte) { a.code = append(a.code, b...) }

func (a *assembler) int32(value int32) {
	a.code = binary.LittleEndian.AppendUint32(a.code, uint32(value))
}

func fits8(value int32) bool { return value >= -128 && value <= 127 }

// upperBits returns the bits R, X and B of a prefix, which extend the numbers of registers.
func upperBits(r register, o operand) byte { return byte(r&8>>1 | o.index&8>>2 | o.base&8>>3) }

// op encodes an instruction with a register, or an extension, and an operand that is not a constant. size is the width
// of the operation in bytes.
func (a *assembler) op(size int, opcode uint32, r register, o operand) {
	if size == 2 {
		a.bytes(0x66)
	}
	if prefix := byte(opcode >> 24); prefix != 0 {
		a.bytes(prefix)
	}
	rex := upperBits(r, o)
	if size == 8 {
		rex |= 8
	}
	if rex != 0 || size == 1 && (r >= rsp || o.kind == inRegister && o.base >= rsp) {
		a.bytes(0x40 | rex)
	}
	switch {
	case opcode&0xff0000 != 0:
		a.bytes(byte(opcode>>16), byte(opcode>>8), byte(opcode))
	case opcode&0xff00 != 0:
		a.bytes(byte(opcode>>8), byte(opcode))
	default:
		a.bytes(byte(opcode))
	}
	a.operands(r, o)
}

// operands encodes the ModRM byte and what follows it.
func (a *assembler) operands(r register, o operand) {
	field, base := byte(r&7<<3), byte(o.base&7)
	if o.kind == inRegister {
		a.bytes(0xc0 | field | base)
		return
	}
	short := fits8(o.value) && (o.value != 0 || base == byte(rbp))
	switch {
	case short:
		field |= 0x40
	case o.value != 0:
		field |= 0x80
	}
	switch {
	case o.index != noRegister:
		a.bytes(field|byte(rsp), o.shift<<6|byte(o.index&7<<3)|base)
	case base == byte(rsp):
		a.bytes(field|base, 0x24)
	default:
		a.bytes(field | base)
	}
	if short {
		a.bytes(byte(o.value))
	} else if o.value != 0 {
		a.int32(o.value)
	}
}

// shiftByRegister encodes shlx, sarx or shrx, which kind selects as 1, 2 or 3.
func (a *assembler) shiftByRegister(size int, kind byte, to register, from operand, count register) {
	a.bytes(0xc4, ^upperBits(to, from)<<5|2, byte(size/8)<<7|byte(^count&15)<<3|kind, 0xf7)
	a.operands(to, from)
}

// constant loads a number. It does not change the flags.
func (a *assembler) constant(to register, value int64) {
	switch {
	case value>>32 == 0:
		if to >= r8 {
			a.bytes(0x41)
		}
		a.bytes(0xb8 | byte(to&7))
		a.int32(int32(value))
	case fits32(value):
		a.op(8, movConstant, 0, in(to))
		a.int32(int32(value))
	default:
		a.bytes(0x48|byte(to>>3), 0xb8|byte(to&7))
		a.code = binary.LittleEndian.AppendUint64(a.code, uint64(value))
	}
}

// move copies size bytes. At most one operand may be in memory, and a constant can only be copied to memory.
func (a *assembler) move(size int, to, from operand) {
	switch {
	case to.kind == inRegister:
		a.op(size, movLoad, to.base, from)
	case from.kind == inRegister && size == 1:
		a.op(size, movStore8, from.base, to)
	case from.kind == inRegister:
		a.op(size, movStore, from.base, to)
	case size == 1:
		a.op(size, movConstant8, 0, to)
		a.bytes(byte(from.value))
	case size == 2:
		a.op(size, movConstant, 0, to)
		a.bytes(byte(from.value), byte(from.value>>8))
	default:
		a.op(size, movConstant, 0, to)
		a.int32(from.value)
	}
}

// apply encodes an operation on 4 or 8 bytes. At most one operand may be in memory.
func (a *assembler) apply(size int, op arithmetic, to, from operand) {
	switch {
	case from.kind == immediate && fits8(from.value):
		a.op(size, 0x83, register(op), to)
		a.bytes(byte(from.value))
	case from.kind == immediate:
		a.op(size, 0x81, register(op), to)
		a.int32(from.value)
	case to.kind == inRegister:
		a.op(size, uint32(op)<<3|3, to.base, from)
	default:
		a.op(size, uint32(op)<<3|1, from.base, to)
	}
}

func (a *assembler) clear(r register) { a.apply(4, xor, in(r), in(r)) }
