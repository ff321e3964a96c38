// Package unchecked creates a copy of wazero that can compile WebAssembly without bounds checks, and a go.mod for
// building programs with it. The Makefile runs it through command prepare.
//
// The copy is the version that the module requires, with some declarations replaced by those in _wazero (see package
// graft). Without it everything behaves the same, but simulations take about twice as long.
//
// WithUncheckedMemory documents the main change and what it requires of a memory; package machine meets those
// requirements. The same option keeps hot code together. Guests spread their time over so many functions that the
// processor mostly waits for instruction fetches. Most of the code that Go generates for a function handles unwinding,
// resuming, panics and stack growth. That code is moved to the end of the function (findColdBlocks), jumps are
// shortened, and most functions check their stack with a single comparison (StackReserve). This cuts the CPU time of a
// loaded cluster by a quarter.
//
// There are three smaller changes. A comparison stays fused with a branch whose edge is split. Instantiation reads a
// table's references without the interpreter, which makes restoring a machine three times as fast. On Linux, compiled
// code uses huge pages.
//
// The package runs before a build. It must not know how the simulator uses the compiler.
package unchecked
