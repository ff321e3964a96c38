package checker

import "muster/internal/base/verdict"

// Cause says why a verdict is Violated or Undecided. Programs decide by it, because a Reason may be reworded. A cause
// is read together with the property: different kinds of violation of one property have different causes.
type Cause = verdict.Cause

// The causes of violations.
const (
	// CauseMissing: an instance or a write is absent, or unhealthy, although it must be there.
	CauseMissing = verdict.CauseMissing
	// CauseLingering: an instance or a key is still there, although it must be gone.
	CauseLingering = verdict.CauseLingering
	// CauseRevived: something came back after it had ended.
	CauseRevived = verdict.CauseRevived
	// CauseStale: an answer shows an older state than it may.
	CauseStale = verdict.CauseStale
	// CauseWrongData: an answer contradicts what was written or what happened.
	CauseWrongData = verdict.CauseWrongData
	// CauseWrongScope: a whole namespace or store is missing or wrong, or shows the data of another.
	CauseWrongScope = verdict.CauseWrongScope
	// CauseDiverged: nodes disagree with each other.
	CauseDiverged = verdict.CauseDiverged
	// CauseNoOrder: no sequential order of the operations explains their results.
	CauseNoOrder = verdict.CauseNoOrder
	// CauseWrongRevision: a revision was used twice, or out of order.
	CauseWrongRevision = verdict.CauseWrongRevision
	// CauseLostUpdate: a swap replaced a write that it did not expect.
	CauseLostUpdate = verdict.CauseLostUpdate
	// CauseMistimed: an instance expired too early or too late.
	CauseMistimed = verdict.CauseMistimed
	// CauseRepeated: the same notification was sent again and again.
	CauseRepeated = verdict.CauseRepeated
	// CauseRefused: a node failed requests that it must serve.
	CauseRefused = verdict.CauseRefused
	// CauseExited: a program exited unexpectedly.
	CauseExited = verdict.CauseExited
	// CauseAssertion: an assertion of a program or a test failed.
	CauseAssertion = verdict.CauseAssertion
	// CauseDeadlock: goroutines wait for a lock for ever.
	CauseDeadlock = verdict.CauseDeadlock
	// CauseLeak: a node keeps goroutines or other resources that it no longer needs.
	CauseLeak = verdict.CauseLeak
	// CauseOverLimit: an impact exceeds the limit of its objective.
	CauseOverLimit = verdict.CauseOverLimit
)

// The causes of undecided verdicts.
const (
	// CauseTooShort: the run ended before the cluster had to have recovered.
	CauseTooShort = verdict.CauseTooShort
	// CauseLoadStopped: the clients stopped before the cluster had to have recovered.
	CauseLoadStopped = verdict.CauseLoadStopped
	// CauseFaultRemains: a fault is never undone, so a longer run would not help.
	CauseFaultRemains = verdict.CauseFaultRemains
	// CauseNoMajority: no majority of the nodes survives, so a longer run would not help.
	CauseNoMajority = verdict.CauseNoMajority
	// CauseUnobserved: a node was observed too little.
	CauseUnobserved = verdict.CauseUnobserved
	// CauseNothingToJudge: the run has too few of the operations or events that the property is about.
	CauseNothingToJudge = verdict.CauseNothingToJudge
	// CauseTooManyOrders: the search for a sequential order reached its limit.
	CauseTooManyOrders = verdict.CauseTooManyOrders
	// CauseUnsupported: the stage, the program or this build cannot provide what the property needs.
	CauseUnsupported = verdict.CauseUnsupported
	// CauseNotMeasurable: with this system and these clients, no run could miss the objective.
	CauseNotMeasurable = verdict.CauseNotMeasurable
	// CauseFaultSkipped: a fault of the plan was not injected.
	CauseFaultSkipped = verdict.CauseFaultSkipped
	// CauseFaultIdle: a fault was injected, but had no effect.
	CauseFaultIdle = verdict.CauseFaultIdle
	// CauseFaultUnmet: no client's call met a fault.
	CauseFaultUnmet = verdict.CauseFaultUnmet
	// CauseConditionMissed: a Condition that the scenario requires did not occur.
	CauseConditionMissed = verdict.CauseConditionMissed
	// CauseInterrupted: the run was interrupted.
	CauseInterrupted = verdict.CauseInterrupted
	// CauseCheckerFailed: the checker panicked.
	CauseCheckerFailed = verdict.CauseCheckerFailed
)
