// Package verdict declares a verdict and its parts, for the packages that checker imports. Package checker exports them
// under the same names.
package verdict

import (
	"time"

	"muster/model"
)

// Evidence points at an operation or event that supports a verdict. T and Text say when and what. Client, Op, Node,
// Service and Instance say where, as far as they apply. Orders, Stack and File show more of some violations.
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
	// Conflict holds the operations that contradict each other.
	Conflict *Conflict `json:"conflict,omitempty"`
	// Stack is the traceback of a blocked goroutine.
	Stack string `json:"stack,omitempty"`
}

// Property names what a checker judges. Its value is the name in scenario files and reports, such as "no-loss".
type Property string

// The properties.
const (
	// Linearizable: persistent writes and linearizable reads of each service behave as on one machine.
	Linearizable Property = "linearizable"
	// LocalReads: Linearizable including local reads. Nacos does not promise it, so a scenario that isolates a follower
	// expects a violation.
	LocalReads Property = "local-reads-linearizable"
	// MonotonicReads: a client never reads an older state of an instance than it has read before, at any node.
	MonotonicReads Property = "monotonic-reads"
	// Durable: every list shows each acknowledged persistent write from when it must be visible until it is
	// overwritten, and all nodes agree in the end.
	Durable Property = "durable"
	// Converged: the nodes of each stable group list the same ephemeral instances.
	Converged Property = "converged"
	// NoLoss: once it must know of it, every node lists an acknowledged registration whose client still sends
	// heartbeats.
	NoLoss Property = "no-loss"
	// Kept: a node lists the instances whose heartbeats it acknowledges, even during faults.
	Kept Property = "kept"
	// Spread: an ephemeral write reaches the rest of its group within Bounds.Sync, even while other nodes are down.
	Spread Property = "spread"
	// NoGhost: an instance whose client deregistered it, or died, is listed by no node after its deadline.
	NoGhost Property = "no-ghost"
	// Expiry: a silent client's instance turns unhealthy and is removed, neither early nor late.
	Expiry Property = "expiry"
	// Probed: a persistent instance is unhealthy while its server is down, and healthy while it is up.
	Probed Property = "probed"
	// AsWritten: lists show every field of an instance as it was written, and apply filters and the protect threshold.
	AsWritten Property = "as-written"
	// Scoped: no list or push ever shows what was written in another namespace, group, service or cluster.
	Scoped Property = "scoped"
	// Services: lists of services and namespaces, and the settings of each service, are what clients wrote.
	Services Property = "services"
	// Pushed: every subscriber holds the list that the nodes agree on. In a run with applications, the subscribers are
	// the consumers.
	Pushed Property = "pushed"
	// Listed: every running provider of a team's own applications is listed again after faults.
	Listed Property = "listed"
	// Served: the requests that muster sends to a team's consumers succeed, unless a fault excuses them for a time.
	Served Property = "served"
	// NoRepeat: a subscriber is not pushed the same list again and again while nothing changes.
	NoRepeat Property = "no-repeat"
	// Available: every node answers the reads and accepts the writes that its group can serve.
	Available Property = "available"
	// Steady: a calm cluster elects no leader, suspects no running member, and fails no valid request.
	Steady Property = "steady"
	// WellFormed: every answer that reports a success has the form that Nacos's API defines.
	WellFormed Property = "well-formed"
	// Answers: in a calm cluster, the requests that scripts send get the answers of a model of Nacos's API.
	Answers Property = "answers"
	// OneLeader: no two nodes log that they lead in the same term.
	OneLeader Property = "one-leader"
	// Stored: an acknowledged write to a store of keys or a stream is there in the end.
	Stored Property = "stored"
	// KeysLinearizable: writes and reads of each key behave as on one machine.
	KeysLinearizable Property = "keys-linearizable"
	// Fresh: a read of a key is at most Bounds.Sync stale.
	Fresh Property = "fresh"
	// Watched: watches deliver each change once and in order.
	Watched Property = "watched"
	// Leased: the keys of a lease exist while it is renewed, and are removed when it is not.
	Leased Property = "leased"
	// Alike: the replicas of a store are identical once faults have settled.
	Alike Property = "alike"
	// Asserted: no assertion fails that a simulated program makes with the Antithesis SDK.
	Asserted Property = "asserted"
	// Running: no server exits unexpectedly.
	Running Property = "running"
	// Released: once faults are over and clients are gone, the nodes' connections, goroutines and memory return to the
	// level of an idle cluster.
	Released Property = "released"
	// Unblocked: at the end of a run, no goroutine of a node is deadlocked or leaked.
	Unblocked Property = "unblocked"
	// Exercised: there was enough traffic, every fault that the stage supports had an effect, a client's call met a
	// fault, and every condition in Sometimes was met. If it does not hold, the run tested too little to mean anything.
	Exercised Property = "exercised"
)

// Cause says why a verdict is Violated or Undecided. Programs decide by it, because a Reason may be reworded. A cause
// is read together with the property: different kinds of violation of one property have different causes.
type Cause string

// The causes.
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
	// CauseLostUpdate: a swap replaced a write that it did not expect.
	CauseLostUpdate Cause = "lost-update"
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
	// CauseOverLimit: an impact exceeds the limit of its objective.
	CauseOverLimit Cause = "over-limit"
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
	// CauseNotMeasurable: with this system and these clients, no run could miss the objective.
	CauseNotMeasurable Cause = "not-measurable"
	// CauseFaultSkipped: a fault of the plan was not injected.
	CauseFaultSkipped Cause = "fault-skipped"
	// CauseFaultIdle: a fault was injected, but had no effect.
	CauseFaultIdle Cause = "fault-idle"
	// CauseNotApplicable: a fault of a built-in scenario disturbs something that this system does not use. The run
	// neither passes nor fails.
	CauseNotApplicable Cause = "not-applicable"
	// CauseFaultUnmet: no client's call met a fault.
	CauseFaultUnmet Cause = "fault-unmet"
	// CauseConditionMissed: a Condition that the scenario requires did not occur.
	CauseConditionMissed Cause = "condition-missed"
	// CauseOverloaded: a time limit was missed while the host of a live run was overloaded.
	CauseOverloaded Cause = "overloaded"
	// CauseInterrupted: the run was interrupted.
	CauseInterrupted Cause = "interrupted"
	// CauseCheckerFailed: the checker panicked.
	CauseCheckerFailed Cause = "checker-failed"
)

// Promisable lists the properties that a run is judged by if its system promises them, whatever it expects.
var Promisable = []Property{
	Linearizable, MonotonicReads, Durable, Converged, NoLoss, Kept, Spread, NoGhost, Expiry, Probed, AsWritten,
	Services, Pushed, NoRepeat, Available, Steady, Answers,
}

// Ignorable lists the properties that are judged by default, and that a scenario may ignore.
var Ignorable = append([]Property{Scoped, WellFormed, OneLeader}, Promisable...)

// OfSteadyCalls is the subject of CauseTooManyOrders if the operations are steady calls.
const OfSteadyCalls = "steady-calls"
