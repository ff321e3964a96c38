// Package guest builds ordinary Go programs for simulated machines.
//
// A program is compiled unchanged for GOOS=wasip1 with the user's own Go, but from the files that each package has for
// Linux: a plan selects them, and an overlay presents them to the go command. Only Go's runtime is wasip1's. Package
// graft replaces some declarations of the standard library with declarations from _library. As a result, system calls
// reach the simulator, clocks read memory that the simulator writes, and an idle program returns to the simulator.
// docs/reference/machines.md has the rules of selection.
//
// A test binary is built in the same way, with the test files as part of the tested package. GoTest brings it closer to
// the binary of go test: its flags, and its files for the user's own packages.
//
// A receipt records the inputs of each build. While they stay the same, the go command is not run at all.
//
// releases.txt lists the supported Go releases, and CONTRIBUTING.md explains how to add one. The package knows
// nothing about worlds: it runs the go command and writes files.
package guest
