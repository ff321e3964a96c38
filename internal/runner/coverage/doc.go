// Package coverage turns the probes that runs have reached into coverage of the programs' sources.
//
//	select.go   chooses the code that gets probes
//	set.go      stores the probes that a run has reached
//	source.go   splits a source file into blocks, as go tool cover does
//	blocks.go   assigns probes to these blocks, by their lines
//	profile.go  records all programs of a process, and writes a file for go tool cover
//	summary.go  prints the table by package, and the error branches that never ran
//	unrun.go    finds the largest parts that never ran
//
// Probes are in optimized code, which has one line for each basic block and call. So the result is approximate.
package coverage
