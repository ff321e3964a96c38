// Package assertions finds the assertions of the Antithesis SDK that no run has reached. Such an assertion writes
// nothing, so [Declared] reads the calls from a program's sources, and a [Coverage] collects what runs reported.
//
// checker.Asserted judges the failed assertions of each run.
package assertions

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"muster/model/run"
	"muster/sim"
)

// Record returns an assertion as a run folder holds it.
func Record(a sim.Assertion) run.Assertion {
	return run.Assertion{
		T: a.At, Machine: a.Machine, Kind: string(a.Kind), Message: a.Message, Condition: a.Condition,
		Failed: a.Failed(), File: a.File, Line: a.Line, Details: a.Details, Margin: a.Margin,
	}
}

// Feature returns what an assertion has reached, for a search. A comparison yields a new feature each time its margin
// halves, so that the search keeps the runs that came closer to the other outcome.
func Feature(a run.Assertion) string {
	switch _, exponent := math.Frexp(a.Margin); {
	case a.Kind != string(sim.Guidance):
		return fmt.Sprintf("%s is %t", a.Name(), a.Condition)
	case a.Margin > 0:
		return fmt.Sprintf("%q has a margin below %g", a.Message, math.Ldexp(1, exponent))
	}
	return fmt.Sprintf("%q has no margin", a.Message)
}

// Call is an assertion that some run must reach: an Always, a Sometimes or a Reachable.
type Call struct {
	Kind sim.AssertionKind `json:"kind"`
	// Message is empty for a declared call whose message is computed.
	Message string `json:"message"`
	File    string `json:"file"`
	Line    int    `json:"line"`
}

// mustBeReached lists the kinds of a Call.
var mustBeReached = []sim.AssertionKind{sim.Always, sim.Sometimes, sim.Reachable}

func (c Call) compare(other Call) int {
	return cmp.Or(cmp.Compare(c.File, other.File), cmp.Compare(c.Line, other.Line),
		cmp.Compare(c.Message, other.Message), cmp.Compare(c.Kind, other.Kind))
}

// is reports whether a declared call is one that a run reported. As in the SDK, calls with one message are one
// assertion.
func (c Call) is(reported Call) bool {
	if c.Message == "" {
		return c.File == reported.File && c.Line == reported.Line
	}
	return c.Message == reported.Message
}

// Visit is a call that runs have reached. Met is false for a Sometimes whose condition was never true.
type Visit struct {
	Call
	Met bool `json:"met,omitempty"`
}

// Coverage holds the calls that runs have reached, sorted by location. The zero value has none.
type Coverage []Visit

// Add adds the assertions of a run.
func (c *Coverage) Add(records ...run.Assertion) {
	for _, a := range records {
		if kind := sim.AssertionKind(a.Kind); slices.Contains(mustBeReached, kind) {
			c.Merge(Coverage{{Call{kind, a.Message, a.File, a.Line}, a.Condition || kind != sim.Sometimes}})
		}
	}
}

// AddFolder adds the assertions in a run folder.
func (c *Coverage) AddFolder(folder run.Folder) error {
	records, err := folder.Assertions()
	c.Add(records...)
	return err
}

// Merge adds what other runs have reached.
func (c *Coverage) Merge(other Coverage) {
	for _, visit := range other {
		at, known := slices.BinarySearchFunc(*c, visit.Call, Visit.compare)
		if !known {
			*c = slices.Insert(*c, at, visit)
		}
		(*c)[at].Met = (*c)[at].Met || visit.Met
	}
}

// Report returns lines of text about the calls that the runs have not reached or met. It returns "" if there is no call
// to reach.
func (c Coverage) Report(declared []Call) string {
	// A run may report calls that the sources do not show, such as calls of assert.AssertRaw.
	calls := slices.Clone(declared)
	for _, visit := range c {
		calls = append(calls, visit.Call)
	}
	var distinct []Call
	for _, call := range calls {
		if !slices.ContainsFunc(distinct, func(earlier Call) bool { return earlier.is(call) }) {
			distinct = append(distinct, call)
		}
	}
	slices.SortFunc(distinct, Call.compare)
	var missed []string
	for _, call := range distinct {
		never := "reached"
		if slices.ContainsFunc(c, func(v Visit) bool { return call.is(v.Call) }) {
			never = "true"
		}
		if slices.ContainsFunc(c, func(v Visit) bool { return call.is(v.Call) && v.Met }) {
			continue
		}
		name := string(call.Kind)
		if call.Message != "" {
			name += fmt.Sprintf(" %q", call.Message)
		}
		missed = append(missed, fmt.Sprintf("  never %s: %s at %s:%d\n", never, name, call.File, call.Line))
	}
	if len(distinct) == 0 {
		return ""
	}
	return fmt.Sprintf("assertions: the runs reached %d of the %d that must be reached\n%s",
		len(distinct)-len(missed), len(distinct), strings.Join(missed, ""))
}
