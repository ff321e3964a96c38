// Package restructure rewrites a WebAssembly module from the Go compiler so that an engine can compile it to faster
// code. The module's behaviour and memory contents stay the same.
//
// WebAssembly has no goto, but a goroutine must be able to resume in the middle of a function. Go therefore compiles
// each function to a loop around a br_table. The parameter PC_B selects the entry point and is 0 for a fresh call. A
// jump sets PC_B and repeats the loop:
//
//	block                           there, if the function calls others: a callee that unwinds leaves by it
//	  loop                          there, if the function jumps
//	    block block block
//	      local.get 0  br_table 0 1 1 2
//	    end
//	    piece 0                     falls into piece 1, or jumps: i32.const PC_B  local.set 0  br loop
//	    end
//	    piece 1
//	    end
//	    piece 2
//	  end
//	  unreachable
//	end
//	i32.const 1                     "I unwind"
//
// To the engine every piece can follow every other, and every jump is indirect. But a goroutine resumes only after a
// call, or at the deferred calls after a panic. This package rebuilds each function with structured control flow, after
// N. Ramsey, "Beyond Relooper" (ICFP 2022). Dispatches remain at the start, where a fresh call costs one comparison,
// and in each loop with several entries.
//
//	rewrite.go     takes each function through the following steps, in parallel
//	simplify.go    applies peephole optimizations first
//	shape.go       takes a function's body apart into its pieces
//	flow.go        finds dominators, loops and merges
//	entries.go     adds the dispatches, which make all control flow reducible
//	structured.go  writes the new body
//	masks.go       avoids a pattern that the engine compiles wrongly
//	meter.go       counts the work of loops, at the places that paths.go chooses
//	deferred.go    postpones these steps for each function until an engine needs it
//	blocks.go      records where the basic blocks are, so that probes.go can add coverage probes later
//
// A function of any other form is left unchanged. The package knows only WebAssembly and the Go compiler's code
// patterns.
package restructure
