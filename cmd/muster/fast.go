package main

import "slices"

// simulating lists the commands that benefit from the faster engine.
var simulating = []string{
	"simulate", "sweep", "worker", "run", "replay", "fork", "shrink", "explore", "timings", "conformance", "find",
	"registries", "diff",
}

// simulates reports whether a command line is worth building the faster engine for.
func simulates(arguments []string) bool {
	help := slices.Contains(arguments, "--help") || slices.Contains(arguments, "-h")
	onlyLists := slices.Equal(arguments, []string{"find"})
	return len(arguments) > 0 && slices.Contains(simulating, arguments[0]) && !help && !onlyLists
}
