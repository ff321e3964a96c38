package simtest

import (
	"slices"
	"sync"
	"testing"

	"muster/internal/runner/assertions"
	"muster/model/run"
)

// coverage collects which assertions the programs of a test have, and which its runs have reached. It is safe for
// concurrent use.
type coverage struct {
	mutex    sync.Mutex
	declared []assertions.Call
	reached  assertions.Coverage
}

// declare adds the calls in the sources of a program that a run has booted.
func (c *coverage) declare(calls []assertions.Call) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, call := range calls {
		if !slices.Contains(c.declared, call) {
			c.declared = append(c.declared, call)
		}
	}
}

// calls returns the declared calls.
func (c *coverage) calls() []assertions.Call {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return slices.Clone(c.declared)
}

// add adds the assertions of a run.
func (c *coverage) add(records []run.Assertion) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.reached.Add(records...)
}

// log logs the assertions that no run has reached. They do not fail the test: unlike a condition of World.Sometimes,
// they belong to the program, and another test may be the one that reaches them.
func (c *coverage) log(t *testing.T) {
	t.Helper()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if report := c.reached.Report(c.declared); report != "" {
		t.Log(report)
	}
}
