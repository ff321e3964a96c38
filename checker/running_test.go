package checker

import "testing"

// The reason is spelled out as old run folders have it.
func TestRunning(t *testing.T) {
	ended := func(machine string) *story {
		s := persistentStory()
		s.in.Run.Interrupted = "the program on " + machine + " ended at 3s though no fault struck it: panic: no log"
		return s
	}
	checkChapters(t, Running, []chapter{
		{"the run comes to its end", persistentStory(), Holds, "none of 3 servers"},
		{"a server panics", ended("n2"), Violated, "panic: no log"},
		{"the clients do", ended("clients"), Undecided, "interrupted"},
	})
}
