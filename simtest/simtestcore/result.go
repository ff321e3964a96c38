package simtestcore

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"muster/checker/consistency"
	"muster/checker/history"
	"muster/checker/signature"
	"muster/checker/verdict"
	"muster/internal/runner/rerun"
	"muster/model/run"
	"muster/sim"
	"muster/sim/guest"
	"muster/sim/trace"
)

// The properties of a test's own checks.
const (
	// Test is violated by any failure that the test reports itself, such as with Errorf.
	Test       verdict.Property = "test"
	Always     verdict.Property = "always"
	Eventually verdict.Property = "eventually"
)

// Never is the time of a condition that was not met.
const Never = time.Duration(math.MaxInt64)

// Result is what one execution of a test has recorded.
type Result struct {
	// Actual has all phases and loads, whether they were given or drawn. FixedCalls is true if the loads were given.
	Actual     Case
	FixedCalls bool
	// Given is what replaced the seed's draws.
	Given Case
	// SkippedFaults counts the faults of Actual that could not be injected.
	SkippedFaults int
	// Programs holds the hashes of the programs that were booted.
	Programs []string
	// Built holds each of them once, and Names how the test has named them.
	Built []guest.Program
	Names []string
	// Dependencies are the machines of registries that are not under test themselves.
	Dependencies []string
	// Followed, if not nil, has replaced the delays that the seed would draw.
	Followed *sim.Recorded
	// Verdicts includes the verdicts that hold.
	Verdicts []verdict.Verdict
	// Sometimes maps the names of the test's conditions to when they were first met, or to Never.
	Sometimes map[string]time.Duration
	// Complete is true if the test's function has returned.
	Complete, Skipped bool

	// Closed is false if the world got stuck or never existed. The result then has only its verdicts.
	Closed     bool
	Lasted     time.Duration
	Machines   []run.Machine
	Injections []run.Injection
	Histories  []*consistency.History
	Lines      []sim.Line
	Delays     []run.Delay
	Assertions []run.Assertion
	Clocks     []run.ClockSample
	// Exits holds the exits that a tolerance has excused.
	Exits []history.Exit
	// Applications is zero unless the test has called Recovers.
	Applications Applications
	// Trace is in the compact format.
	Trace                   []byte
	TraceHash, TraceRecords uint64
	Fingerprint             trace.Fingerprint
}

// Record returns what repeats the execution on an edited program, apart from its delays.
func (r Result) Record(ctx context.Context) rerun.Record {
	ended := rerun.Run{Programs: r.Built, Lasted: r.Lasted, Fingerprint: r.Fingerprint, Followed: r.Followed}
	for _, site := range run.DelaysBySite(r.Delays) {
		ended.Sites = append(ended.Sites, site.Longest.Site())
	}
	for _, f := range r.Actual.Faults() {
		ended.Sites = append(ended.Sites, f.Sites()...)
	}
	record := ended.Record(ctx)
	record.Names = r.Names
	return record
}

// Case returns the case that repeats the execution. Clients that were running freely still do.
func (r Result) Case() Case {
	c := r.Actual
	if !r.FixedCalls {
		c.Load = nil
	}
	return c
}

// Misfit says why the execution of a case, which has passed, has not tested that case. It returns "" if it has.
func (r Result) Misfit(given Case) string {
	tested := Case{
		Phases: r.Actual.Phases[:min(len(r.Actual.Phases), len(given.Phases))],
		Load:   r.Actual.Load[:min(len(r.Actual.Load), len(given.Load))],
	}
	switch {
	case r.Skipped:
	case len(given.Faults()) > 0 && (len(tested.Faults()) == 0 || r.SkippedFaults == len(r.Actual.Faults())):
		return "none of its faults was injected"
	case given.Load.calls() > 0 && tested.Load.calls() == 0:
		return "none of its client calls was made"
	}
	return ""
}

// Failures returns the verdicts that fail the test, in order of time.
func (r Result) Failures() []verdict.Verdict {
	failures := slices.DeleteFunc(slices.Clone(r.Verdicts), verdict.Verdict.AsExpected)
	slices.SortStableFunc(failures, func(a, b verdict.Verdict) int { return cmp.Compare(r.timeOf(a), r.timeOf(b)) })
	return failures
}

// Failed reports whether the execution fails the test.
func (r Result) Failed() bool { return len(r.Failures()) > 0 }

// Signature returns that of the first failure, which must exist.
func (r Result) Signature() signature.Signature { return signature.Of(r.Failures()[0]) }

// timeOf returns when a failure showed.
func (r Result) timeOf(v verdict.Verdict) time.Duration {
	at, _ := signature.FirstEvidence(run.Run{Lasted: r.Lasted}, v)
	return at
}

// ops returns the operations of all histories, in the order of invocation.
func (r Result) ops() (all []*consistency.Op) {
	for _, h := range r.Histories {
		all = append(all, h.Ops...)
	}
	slices.SortFunc(all, func(a, b *consistency.Op) int { return cmp.Compare(a.From, b.From) })
	return all
}
