package checker

import "fmt"

// Cause says why a verdict is Violated or Undecided. Programs decide by it, because a Reason may be reworded. A cause
// is read together with the property: different kinds of violation of one property have different causes.
type Cause string

// The causes of violations.
const (
	// CauseMissing: an instance or a write is absent, or unhealthy, although it must be there.
	CauseMissing Cause = "missing"
	// CauseLingering: an instance or a key is still there, although it must be gone.
	CauseLingering Cause = "lingering"
	// CauseRevived: something came back after it had ended.
	CauseRevived Cause = "revived"
	// CauseStale: an answer shows an older state than it may.
	CauseStale Cause = "stale"
	// CauseWrongData: an answer contradicts what was written or what happened.
	CauseWrongData Cause = "wrong-data"
	// CauseWrongScope: a whole namespace or store is missing or wrong, or shows the data of another.
	CauseWrongScope Cause = "wrong-scope"
	// CauseDiverged: nodes disagree with each other.
	CauseDiverged Cause = "diverged"
	// CauseNoOrder: no sequential order of the operations explains their results.
	CauseNoOrder Cause = "no-order"
	// CauseWrongRevision: a revision was used twice, or out of order.
	CauseWrongRevision Cause = "wrong-revision"
	// CauseMistimed: an instance expired too early or too late.
	CauseMistimed Cause = "mistimed"
	// CauseRepeated: the same notification was sent again and again.
	CauseRepeated Cause = "repeated"
	// CauseRefused: a node failed requests that it must serve.
	CauseRefused Cause = "refused"
	// CauseExited: a program exited unexpectedly.
	CauseExited Cause = "exited"
	// CauseAssertion: an assertion of a program or a test failed.
	CauseAssertion Cause = "assertion"
	// CauseDeadlock: goroutines wait for a lock for ever.
	CauseDeadlock Cause = "deadlock"
	// CauseLeak: a node keeps goroutines or other resources that it no longer needs.
	CauseLeak Cause = "leak"
)

// The causes of undecided verdicts.
const (
	// CauseTooShort: the run ended before the cluster had to have recovered.
	CauseTooShort Cause = "too-short"
	// CauseLoadStopped: the clients stopped before the cluster had to have recovered.
	CauseLoadStopped Cause = "load-stopped"
	// CauseFaultRemains: a fault is never undone, so a longer run would not help.
	CauseFaultRemains Cause = "fault-remains"
	// CauseNoMajority: no majority of the nodes survives, so a longer run would not help.
	CauseNoMajority Cause = "no-majority"
	// CauseUnobserved: a node was observed too little.
	CauseUnobserved Cause = "unobserved"
	// CauseNothingToJudge: the run has too few of the operations or events that the property is about.
	CauseNothingToJudge Cause = "nothing-to-judge"
	// CauseTooManyOrders: the search for a sequential order reached its limit.
	CauseTooManyOrders Cause = "too-many-orders"
	// CauseUnsupported: the stage, the program or this build cannot provide what the property needs.
	CauseUnsupported Cause = "unsupported"
	// CauseFaultSkipped: a fault of the plan was not injected.
	CauseFaultSkipped Cause = "fault-skipped"
	// CauseFaultIdle: a fault was injected, but had no effect.
	CauseFaultIdle Cause = "fault-idle"
	// CauseFaultUnmet: no client's call met a fault.
	CauseFaultUnmet Cause = "fault-unmet"
	// CauseConditionMissed: a Condition that the scenario requires did not occur.
	CauseConditionMissed Cause = "condition-missed"
	// CauseInterrupted: the run was interrupted.
	CauseInterrupted Cause = "interrupted"
	// CauseCheckerFailed: the checker panicked.
	CauseCheckerFailed Cause = "checker-failed"
)

// doubt is why a verdict cannot be decided. The zero value means that nothing stands in the way.
type doubt struct {
	cause  Cause
	reason string
}

func doubtf(cause Cause, reason string, arguments ...any) doubt {
	return doubt{cause, fmt.Sprintf(reason, arguments...)}
}

func (d doubt) exists() bool { return d.cause != "" }

// undecidedBy concludes a verdict with a doubt.
func (v Verdict) undecidedBy(d doubt) Verdict { return v.undecided(d.cause, "%s", d.reason) }

// about sets the Subject of a verdict.
func (v Verdict) about(subject string) Verdict {
	v.Subject = subject
	return v
}
