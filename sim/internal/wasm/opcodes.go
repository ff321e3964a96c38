package wasm

// Types of values and blocks.
const (
	I32    = 0x7f
	I64    = 0x7e
	F32    = 0x7d
	F64    = 0x7c
	V128   = 0x7b
	NoType = 0x40 // of a block without parameters and results
)

// Opcodes. The unnamed opcodes of a group lie between its named ones.
const (
	Unreachable  = 0x00
	Nop          = 0x01
	Block        = 0x02
	Loop         = 0x03
	If           = 0x04
	Else         = 0x05
	End          = 0x0b
	Br           = 0x0c
	BrIf         = 0x0d
	BrTable      = 0x0e
	Return       = 0x0f
	Call         = 0x10
	CallIndirect = 0x11
	Drop         = 0x1a
	Select       = 0x1b

	LocalGet  = 0x20
	LocalSet  = 0x21
	LocalTee  = 0x22
	GlobalGet = 0x23
	GlobalSet = 0x24

	I32Load    = 0x28
	I64Load    = 0x29
	I32Load8U  = 0x2d
	I32Load16U = 0x2f
	I32Store   = 0x36
	I64Store   = 0x37
	I32Store8  = 0x3a
	I32Store16 = 0x3b
	I64Store32 = 0x3e
	MemorySize = 0x3f
	MemoryGrow = 0x40

	I32Const = 0x41
	I64Const = 0x42
	F32Const = 0x43
	F64Const = 0x44

	I32Eqz = 0x45
	I32Eq  = 0x46
	I32LtS = 0x48
	I32GtS = 0x4a
	I32GeU = 0x4f
	I64Eqz = 0x50
	I64Eq  = 0x51
	I64Ne  = 0x52
	I64LtS = 0x53
	I64GeU = 0x5a
	F32Eq  = 0x5b
	F64Eq  = 0x61

	I32Clz  = 0x67
	I32Add  = 0x6a
	I32Sub  = 0x6b
	I32And  = 0x71
	I32ShrU = 0x76
	I64Clz  = 0x79
	I64Add  = 0x7c
	I64Sub  = 0x7d
	I64And  = 0x83
	F32Abs  = 0x8b
	F64Abs  = 0x99

	I32WrapI64     = 0xa7
	I64ExtendI32S  = 0xac
	I64ExtendI32U  = 0xad
	I32Reinterpret = 0xbc
	F64Reinterpret = 0xbf
	I32Extend8S    = 0xc0
	I64Extend32S   = 0xc4
)

// Bulk is a prefix. The numbers below BulkTruncations after it are saturating conversions.
const (
	Bulk            = 0xfc
	BulkTruncations = 8
	BulkCopy        = 10
	BulkFill        = 11
)

// Vector is a prefix. Go emits no vector instructions, but package restructure does.
const (
	Vector      = 0xfd
	VectorLoad  = 0
	VectorStore = 11
	VectorConst = 12
	VectorSize  = 16 // in bytes
)
