// Package jit runs WebAssembly modules from Go's linker on linux/amd64. It translates each function to machine code
// when it is first called, so there is nothing to compile ahead, and the code that runs lies close together.
//
// A general engine spends seconds on a module to find out what Go's compiler already knew. Go has optimized the code
// and allocated its variables to a few locals, none of which survives a call. This package therefore gives each local
// one register for the whole function, and selects instructions from expression trees. It also knows Go's conventions:
//
//   - The stack pointer, global 0, stays in a register, and so does each function's copy of it.
//   - A function has two entries. A fresh call skips the test of where to resume.
//   - A function that unwinds its goroutine jumps straight to the nearest caller that handles this. Ordinary calls
//     neither pass an argument nor test a result. So the result of such a function is only ever 0 or 1.
//   - Locals of 64 bits are zero after a call at which the function can be resumed, even if it was not.
//
// Once a module has run for a while, some of its runs count their branches. It is then translated again, so that the
// frequent paths need no jumps.
//
// Floating-point numbers are kept in integer registers. That is slower for numerical code, and much simpler.
//
// Loads and stores have no bounds checks. A memory reserves all addresses that they can reach, and a signal handler
// turns a fault in translated code into a trap. It passes all other signals on to Go.
//
//	module.go       loads a module; translate.go adds functions, and save.go keeps them for other processes
//	parse.go        turns a body into basic blocks, with control.go, calls.go and operators.go
//	tree.go         builds and simplifies expressions
//	flow.go         finds cold blocks and live variables, and allocates registers
//	layout.go       orders blocks by how often they ran; tuning.go decides when to measure that
//	generate.go     selects instructions, with values.go and floats.go
//	assembler.go    encodes them; link.go shortens jumps and places the code
//	stubs.go        the code that all functions share, with bulk.go
//	instance.go     runs a module and serves its exits
//	stack.go        lists the active functions for traps and samples
//
// wazero runs the same modules elsewhere, and is the reference: tests compare both on each operator, on random
// functions and on whole simulations. The cases of the WebAssembly specification run on this compiler too.
package jit
