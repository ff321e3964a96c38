// Package guest builds ordinary Go programs for simulated machines.
//
// A program is compiled unchanged for GOOS=wasip1 with the user's own Go. Package graft replaces some declarations of
// the standard library with those in _library. As a result, net uses the simulated network, clocks read memory that the
// simulator writes, and an idle program returns to the simulator.
//
// releases.txt lists the supported Go releases, and docs/go-releases.md explains how to add one. The package knows
// nothing about worlds: it runs the go command and writes files.
package guest
