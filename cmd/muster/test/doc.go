// Package test implements muster test. It runs the existing tests of Go packages on simulated machines, and prints
// their results as go test does. [Command] builds the tests and prints. These files run them:
//
//	binary.go  runs a test binary once
//	files.go   copies a module's files to the machine
//	output.go  parses the binary's output into tests
//	seeds.go   runs all tests under several seeds, without delays
//	flakes.go  searches for delays under which one test fails
//	shrink.go  reduces those delays
//	delays.go  the delays of a case, and their text
package test
