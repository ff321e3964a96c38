package run

import "time"

// Timer is a time after which a system still acts on a fault.
type Timer struct {
	Length time.Duration
	// Effect says what happens then: "a node removes the clients of a lost peer".
	Effect string
	// Setting is the name of the setting that governs it, if there is one.
	Setting string
	// Shorter, if not empty, is a value of Setting that makes the timer much shorter.
	Shorter string

	// StartedBy has the disruptions that start it. OverGRPC has those that do so only if an instance depends on a
	// gRPC connection.
	StartedBy, OverGRPC Disruptions
	// MinFault is how long a fault that is undone must have lasted to start it.
	MinFault time.Duration
	// FromStart is set if it runs from the start of a fault. Otherwise the end of the fault may start it again.
	FromStart bool
	// Affects is what a run must have for the timer to matter.
	Affects TimerSubject
}

// Disruptions is a set of things that faults do.
type Disruptions uint

// The disruptions.
const (
	// NodeEnds: the program of a node ends, or may end.
	NodeEnds Disruptions = 1 << iota
	// NodeFallsSilent: a node stops answering, and does not close its connections.
	NodeFallsSilent
	// NodePauses: it does so with its memory intact.
	NodePauses
	// NodesCut: some nodes cannot reach each other.
	NodesCut
	// ClientsCut: some clients cannot reach a node that runs, or do not run themselves.
	ClientsCut
	// ClientsReset: the connections of clients are reset.
	ClientsReset
	// ClientEndsWithNode: a client dies together with its node, so that no other node notices.
	ClientEndsWithNode
	// LinksImpaired: links lose or delay so much that requests may fail.
	LinksImpaired

	// AnyOutage has the disruptions that keep machines from reaching each other for some time.
	AnyOutage = NodeEnds | NodeFallsSilent | NodesCut | ClientsCut | LinksImpaired
)

// TimerSubject is what a timer acts on.
type TimerSubject int

// The subjects of timers.
const (
	// AnyState is in every run.
	AnyState TimerSubject = iota
	// EphemeralInstances are in a run that registers some.
	EphemeralInstances
	// EphemeralCopies are the ephemeral instances that a node holds for another.
	EphemeralCopies
	// Overrides are an operator's changes of ephemeral instances, such as their weight.
	Overrides
)
