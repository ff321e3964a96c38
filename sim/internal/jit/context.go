package jit

import "unsafe"

// Limits of a module.
const (
	maxGlobals    = 10
	maxParameters = 32
)

// context is an instance's state outside its memory. It ends where the memory begins, so that code reaches it through
// the same register, and its last fields with the shortest instructions.
type context struct {
	// These are saved while the host runs.
	registers [16]uint64
	vectors   [4][2]uint64 // only after a signal
	hostSP    uint64       // saved while the guest runs

	// The signal handler sends code from interruptible on to interrupt, and notes where it was.
	interruptible, interrupt uintptr
	signal                   uint64
	interrupted              uintptr
	flags                    uint64

	arguments [maxParameters]uint64

	// resumeAt is the argument of the last call of a resuming entry, and resumedSP the guest's stack pointer then.
	resumeAt, resumedSP uint32
	// handler is the stack pointer before the innermost call that catches.
	handler uintptr
	tables  [entries]uintptr
	size    uint64 // of the memory, in bytes
	globals [maxGlobals]uint64
}

const contextSize = int32(unsafe.Sizeof(context{}))

// The offsets of fields from the memory.
const (
	registersAt = int32(unsafe.Offsetof(context{}.registers)) - contextSize
	vectorsAt   = int32(unsafe.Offsetof(context{}.vectors)) - contextSize
	hostSPAt    = int32(unsafe.Offsetof(context{}.hostSP)) - contextSize
	argumentsAt = int32(unsafe.Offsetof(context{}.arguments)) - contextSize
	resumeAtAt  = int32(unsafe.Offsetof(context{}.resumeAt)) - contextSize
	resumedSPAt = int32(unsafe.Offsetof(context{}.resumedSP)) - contextSize
	handlerAt   = int32(unsafe.Offsetof(context{}.handler)) - contextSize
	tablesAt    = int32(unsafe.Offsetof(context{}.tables)) - contextSize
	sizeAt      = int32(unsafe.Offsetof(context{}.size)) - contextSize
	globalsAt   = int32(unsafe.Offsetof(context{}.globals)) - contextSize
)

// reason says why code has returned to the host. It is passed in rax, together with an index.
type reason uint32

const (
	doneExit    reason = iota
	trappedExit        // the index is the trapKind
	hostExit           // the index is that of the import
	floatExit          // the index is the operation; the operands are in rdx and rcx
	growExit           // the number of pages is in rdx
	missingExit        // the index is twice that of the function to translate, plus the entry
	elementExit        // the index is the entry; the index into the table is in rdx
)

const indexBits = 28

func (r reason) with(index int) int64 { return int64(r)<<indexBits | int64(index) }
