// Package verdict declares a verdict and its parts, for the packages that checker imports. Package checker exports them
// under the same names.
package verdict

import (
	"time"

	"muster/model"
)

// Evidence points at an operation or event that supports a verdict.
type Evidence struct {
	T       time.Duration  `json:"t"`
	Text    string         `json:"text"`
	Client  string         `json:"client,omitempty"`
	Op      int64          `json:"op,omitempty"`
	Node    string         `json:"node,omitempty"`
	Service *model.Service `json:"service,omitempty"`
	// Instance is the affected instance, in the format of model.InstanceKey.String.
	Instance string `json:"instance,omitempty"`
	// Subject is the part of the verdict's subject that this shows, if that has several: one rule of watches.
	Subject string `json:"subject,omitempty"`
	// Orders explains, for a violation of linearizability, why each order of a minimal set of operations fails.
	Orders string `json:"orders,omitempty"`
	// Conflict holds the operations that contradict each other. Older builds wrote none.
	Conflict *Conflict `json:"conflict,omitempty"`
	// Stack is the traceback of a blocked goroutine.
	Stack string `json:"stack,omitempty"`
	// File names a file in the run folder that shows more, such as porcupine's visualization.
	File string `json:"file,omitempty"`
}

// Property names what a checker judges.
type Property string

// The properties.
const (
	Linearizable     Property = "linearizable"
	LocalReads       Property = "local-reads-linearizable"
	MonotonicReads   Property = "monotonic-reads"
	Durable          Property = "durable"
	Converged        Property = "converged"
	NoLoss           Property = "no-loss"
	Kept             Property = "kept"
	Spread           Property = "spread"
	NoGhost          Property = "no-ghost"
	Expiry           Property = "expiry"
	Probed           Property = "probed"
	AsWritten        Property = "as-written"
	Scoped           Property = "scoped"
	Services         Property = "services"
	Pushed           Property = "pushed"
	Listed           Property = "listed"
	Served           Property = "served"
	NoRepeat         Property = "no-repeat"
	Available        Property = "available"
	Steady           Property = "steady"
	WellFormed       Property = "well-formed"
	Answers          Property = "answers"
	OneLeader        Property = "one-leader"
	Stored           Property = "stored"
	KeysLinearizable Property = "keys-linearizable"
	Fresh            Property = "fresh"
	Watched          Property = "watched"
	Leased           Property = "leased"
	Alike            Property = "alike"
	Asserted         Property = "asserted"
	Running          Property = "running"
	Released         Property = "released"
	Unblocked        Property = "unblocked"
	Exercised        Property = "exercised"
)

// Cause says why a verdict is violated or undecided.
type Cause string

// The causes.
const (
	CauseMissing         Cause = "missing"
	CauseLingering       Cause = "lingering"
	CauseRevived         Cause = "revived"
	CauseStale           Cause = "stale"
	CauseWrongData       Cause = "wrong-data"
	CauseWrongScope      Cause = "wrong-scope"
	CauseDiverged        Cause = "diverged"
	CauseNoOrder         Cause = "no-order"
	CauseWrongRevision   Cause = "wrong-revision"
	CauseLostUpdate      Cause = "lost-update"
	CauseMistimed        Cause = "mistimed"
	CauseRepeated        Cause = "repeated"
	CauseRefused         Cause = "refused"
	CauseExited          Cause = "exited"
	CauseAssertion       Cause = "assertion"
	CauseDeadlock        Cause = "deadlock"
	CauseLeak            Cause = "leak"
	CauseOverLimit       Cause = "over-limit"
	CauseTooShort        Cause = "too-short"
	CauseLoadStopped     Cause = "load-stopped"
	CauseFaultRemains    Cause = "fault-remains"
	CauseNoMajority      Cause = "no-majority"
	CauseUnobserved      Cause = "unobserved"
	CauseNothingToJudge  Cause = "nothing-to-judge"
	CauseTooManyOrders   Cause = "too-many-orders"
	CauseUnsupported     Cause = "unsupported"
	CauseNotMeasurable   Cause = "not-measurable"
	CauseFaultSkipped    Cause = "fault-skipped"
	CauseFaultIdle       Cause = "fault-idle"
	CauseFaultUnmet      Cause = "fault-unmet"
	CauseConditionMissed Cause = "condition-missed"
	CauseInterrupted     Cause = "interrupted"
	CauseCheckerFailed   Cause = "checker-failed"
)

// Ignorable lists the safety properties that are judged by default, and that a scenario may ignore.
var Ignorable = []Property{Scoped, WellFormed, OneLeader}
