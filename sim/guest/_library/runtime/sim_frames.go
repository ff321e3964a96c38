//go:build wasip1

package runtime

import (
	"internal/abi"
	"internal/goarch"
	"structs"
)

// machine_describe fills in a frame, from the functions that were just passed to machine_frame. generated is true for a
// wrapper that the compiler has made.
//
//go:wasmimport schedule describe
//go:noescape
func machine_describe(frame *knownFrame, generated bool)

// knownFrame describes a frame by its return address (sim/machine/frames.go). Functions appear as hashes of their
// names, which do not change if lines move or a call is inlined.
type knownFrame struct {
	_      structs.HostLayout
	origin uint32
	// outer is the function that has the frame, and inner the innermost one that is inlined in it.
	outer, inner uint32
	pack         uint32 // the package of outer
	// site is the innermost function of the program, and line its line. callee and caller are the functions on either
	// side of it, or 0 if those have other frames.
	site, line, callee, caller uint32

	size uint32 // in bytes, with the return address
}

// The origins of code, in the simulator's encoding.
const (
	ofProgram = iota
	ofLibrary
	ofRuntime

	// These two are added to ofProgram or ofLibrary.
	ofCache      = 1 << 2
	ofIncidental = 1 << 3
)

// knownFrames makes walking a stack a hundred times faster than with the runtime's unwinder.
var knownFrames machineTable[knownFrame]

// machineFrame describes the frame of a return address, or of a function's entry. The result is valid until the next
// call.
func machineFrame(pc uintptr) *knownFrame {
	frame := knownFrames.at(uint64(pc))
	if frame.size == 0 {
		frame.learn(pc)
	}
	return frame
}

func (frame *knownFrame) learn(pc uintptr) {
	f := findfunc(pc)
	if !f.valid() || f.flag&(abi.FuncFlagTopFrame|abi.FuncFlagSPWrite) != 0 {
		frame.origin, frame.size = ofRuntime, goarch.PtrSize
		return
	}
	inlined, at := newInlineUnwinder(f, max(pc-1, f.entry()))
	for ; at.valid(); at = inlined.next(at) {
		file, line := inlined.fileLine(at)
		machine_frame(inlined.srcFunc(at).name(), file, int32(line))
	}
	machine_describe(frame, f.funcID == abi.FuncIDWrapper)
	frame.size = uint32(funcspdelta(f, pc)) + goarch.PtrSize
}
