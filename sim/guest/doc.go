// Package guest builds ordinary Go programs for simulated machines.
//
// A program is compiled for GOOS=wasip1 with the user's own Go. Some declarations of its standard library are replaced
// by ours (folder _library, package graft): net speaks to the simulated network, clocks are words that the simulator
// writes, and a program that has nothing to do returns to the simulator. Nothing in the program changes. Which releases
// of Go that fits is in releases.txt; docs/go-releases.md says how a new one is taken up. The package knows nothing of
// worlds; it runs the go command and leaves files.
package guest
