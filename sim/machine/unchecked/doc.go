// Package unchecked makes a copy of wazero that can compile WebAssembly without bounds checks, and a go.mod by which
// programs are built with it. Command prepare does so for the Makefile.
//
// The copy is of the version that the module requires, with some declarations replaced by ours (folder _wazero, package
// graft). Without it everything works alike, but simulations take about twice as long.
//
// What it does above all, and what a memory must be like for it, is said at WithUncheckedMemory; package machine keeps
// to it. For such memories it also brings together the code that does run. What guests spend is spread over so many
// functions that the processor mostly waits for their instructions. In what the Go compiler makes, most code of a
// function is for goroutines that leave it or come back into its middle, for panics and for stacks that are too small.
// All that is put behind the rest of the function (findColdBlocks), jumps are made short, and most functions compare
// their stack without computing (StackReserve). A loaded cluster costs a quarter less for it.
//
// Three small things beside: a comparison before a branch whose edge is split stays one with it; making an instance
// reads the references of its table without an interpreter, which makes restoring a machine three times as fast; and on
// Linux, compiled code asks for huge pages.
//
// Its place in the house: it works before a build. It must not know what the simulator does with the compiler.
package unchecked
