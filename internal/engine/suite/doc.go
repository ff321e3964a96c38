// Package suite runs the existing tests of a Go package on a simulated machine, for muster test.
//
//	binary.go  runs a test binary once
//	files.go   copies a module's files to the machine
//	output.go  parses the binary's output into tests
//	seeds.go   runs all tests under several seeds, without delays
//	search.go  searches for delays under which one test fails
//	shrink.go  reduces them
//	delays.go  the delays of a case, and their text
package suite
