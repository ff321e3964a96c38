package account

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model"
)

// Lapse is a period in which one track was failing or wrong. A track is how the calls of one row fared at one place, or
// what one viewer listed of one instance.
//
//	fault            |===================================
//	calls   [ok]      [-- failed --] [-- failed --]  [ok]
//	lapse            [==================================]
//
//	write          ^
//	lists   right      wrong     wrong     right     right
//	lapse          [=======================]
type Lapse struct {
	// Row has the use Lists for the lapses of an instance.
	Row
	Kind  Kind  `json:"kind"`
	Place Place `json:"place"`
	// Viewer names the node, subscriber or consumer. The unknown node is "". For the clients of one side it is a phrase
	// such as "in west", or "" if there is only one side.
	Viewer string `json:"viewer,omitempty"`
	Zone   string `json:"zone,omitempty"`
	// Nodes are those that were called, or the node from which a subscriber had its list.
	Nodes []string `json:"nodes,omitempty"`

	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	// ToTheEnd is set if the track was still failing or wrong when the run ended.
	ToTheEnd bool `json:"to_the_end,omitempty"`

	Calls   Calls   `json:"calls,omitzero"`
	Listing Listing `json:"listing,omitzero"`

	Standing Standing `json:"standing"`
	// Reason is a clause that follows the word "allowed": "because the node had no majority". For a violation, it is
	// the kind of the incident.
	Reason string `json:"reason,omitempty"`
	// Tolerance names the one that has excused the lapse, if any.
	Tolerance string `json:"tolerance,omitempty"`
	// Misses names the objectives that the lapse misses, whatever its Standing is.
	Misses []string `json:"misses,omitempty"`
}

// Calls is the part of a lapse that is about calls. Such a lapse begins with a call that failed or took a second, or
// with the fault that came within a second of that call. It ends with the next success, or with the last failure if
// nobody called for a second after that.
type Calls struct {
	// Failed and Slow count the calls. Slowest is the latency of the slowest that succeeded.
	Failed  int           `json:"failed_count,omitempty"`
	Slow    int           `json:"slow_count,omitempty"`
	Slowest time.Duration `json:"slowest_ns,omitempty"`
	// Kinds are those of the calls. IsPartial is set if there is one, and the row's other calls succeeded meanwhile.
	Kinds     []facts.Kind `json:"kinds,omitempty"`
	IsPartial bool         `json:"partial,omitempty"`
	// AreFew is set if the calls are too few to show that nothing was served: fewer than five over a second, and fewer
	// than three over five seconds.
	AreFew bool `json:"few,omitempty"`
	// ServedBefore and ServedAfter are when the successes around the lapse ended. ServedAfter is 0 if none ended it.
	ServedBefore time.Duration `json:"served_before_ns,omitempty"`
	ServedAfter  time.Duration `json:"served_after_ns,omitempty"`
	// IsOngoing is set if no later call succeeded. NeverRecovered is set if, besides, the calls had to succeed.
	IsOngoing      bool `json:"ongoing,omitempty"`
	NeverRecovered bool `json:"never_recovered,omitempty"`

	// Troubled holds the failed and the slow calls, in the order of invocation. It is not stored.
	Troubled []*model.Operation `json:"-"`
}

// Listing is the part of a lapse that is about an instance. Such a lapse begins with the write or the death that the
// lists failed to follow, or with the first wrong list if a right one came in between. It ends with the next right
// list, or with the last wrong one if nobody looked for a while.
type Listing struct {
	Service  model.Service `json:"service"`
	Instance string        `json:"instance"`
	// Since is when the listed state became wrong: the acknowledgement of a write, a death, or a cut.
	Since time.Duration `json:"since_ns"`
	// IsLate is set if the lapse outlasted the time that the registry may take to follow that, which ended at Due.
	Due    time.Duration `json:"due_ns"`
	IsLate bool          `json:"late,omitempty"`
	// AwaitsWrite is set if the viewer had not yet shown the write that was acknowledged at Since.
	AwaitsWrite bool `json:"awaits_write,omitempty"`
	// IsDeregistered is set for a dead instance that had been deregistered by the last wrong list.
	IsDeregistered bool `json:"deregistered,omitempty"`
	// EndsUnseen is set if the lapse ends only because nobody looked any more, or the subscriber left.
	EndsUnseen bool `json:"ends_unseen,omitempty"`
	// IsPinned is set for the instances and subscribers of the steady calls. Their clients never change their node.
	IsPinned bool `json:"pinned,omitempty"`

	// Last is the last wrong list, if that is known. It is not stored.
	Last *facts.View `json:"-"`
}

// Place says whose track a lapse is.
type Place string

// The places. The clients of a side are those of one zone that reach the same nodes, and may change their node.
const (
	AtNode       Place = "node"
	AtSubscriber Place = "subscriber"
	AtConsumer   Place = "consumer"
	AtClients    Place = "clients"
)

// Kind says what failed or was wrong.
type Kind string

// The kinds of lapses of calls. The clients of a side have only Stopped ones, in which no node served them.
const (
	Stopped Kind = "stopped"
	Failed  Kind = "failed"
	Slow    Kind = "slow"
)

// The kinds of lapses of lists.
const (
	// A live ephemeral instance is absent, is listed as unhealthy, or has several entries.
	Missing    Kind = "missing"
	Unhealthy  Kind = "unhealthy"
	Duplicated Kind = "duplicated"
	// Stale is an instance that lacks an acknowledged write.
	Stale Kind = "stale"
	// Dead is an ephemeral instance that is listed after its client's death or its deregistration.
	Dead Kind = "dead"
	// Wrong is any other entry that violates a property, such as an early expiry.
	Wrong Kind = "wrong"

	// These are listed as healthy, although consumers cannot call them: the instance or its server is dead, or a cut
	// separates it from the viewer. They are harms only if they miss an objective.
	DeadHealthy Kind = "dead and healthy"
	Unreachable Kind = "unreachable"
)

// Flaws are the kinds that the table and the pictures show of lists.
var Flaws = []Kind{Missing, Stale, Unhealthy, Duplicated, Dead, Wrong}

// IsOfCalls reports whether the lapse is one of calls or requests, and not of lists.
func (l *Lapse) IsOfCalls() bool { return l.Calls.Failed+l.Calls.Slow > 0 }

// Span returns the lapse's times.
func (l *Lapse) Span() facts.Span { return facts.Span{From: l.From, To: l.To} }

// Length returns for how long the lapse lasted. A dead instance counts from its end, even if the viewer was down or had
// dropped it in between.
func (l *Lapse) Length() time.Duration {
	if l.Kind == Dead || l.Kind == DeadHealthy {
		return l.To - l.Listing.Since
	}
	return l.To - l.From
}

// IsOutage reports whether enough calls were tried to show that none was served for a second or more.
func (l *Lapse) IsOutage() bool {
	return l.IsOfCalls() && !l.Calls.AreFew && l.Length() >= facts.Noticeable
}

// IsExpiry reports whether the lapse is only the time that a registry takes to notice a dead client.
func (l *Lapse) IsExpiry() bool {
	return l.Kind == Dead && !l.Listing.IsLate && !l.Listing.IsDeregistered && !l.IsRejected()
}

// IsRejected reports whether the lapse violates a property or misses an objective.
func (l *Lapse) IsRejected() bool { return l.Standing == Violated || len(l.Misses) > 0 }

// Has reports whether calls of a kind failed or were slow in the lapse.
func (l *Lapse) Has(kind facts.Kind) bool { return slices.Contains(l.Calls.Kinds, kind) }

// ByStart and ByLength order lapses.
func ByStart(a, b *Lapse) int  { return cmp.Compare(a.From, b.From) }
func ByLength(a, b *Lapse) int { return cmp.Compare(a.Length(), b.Length()) }

// Standing says how the properties have judged a lapse.
type Standing string

// The standings.
const (
	// ByDesign is for calls that a node cannot serve, as in a minority or while it is down.
	ByDesign Standing = "by design"
	// WithinBound is for what a fault, or the time to recover from it, explains, and for what was too brief to count.
	WithinBound Standing = "within its bound"
	// NotJudged is for what the system promises nothing about, or no check has judged.
	NotJudged Standing = "not judged"
	// Excused is for a violation that a tolerance or a known failure accepts.
	Excused  Standing = "excused"
	Violated Standing = "violated"
)

// IsWorseThan reports whether a standing is more serious than another.
func (s Standing) IsWorseThan(other Standing) bool {
	order := []Standing{ByDesign, WithinBound, NotJudged, Excused, Violated}
	return slices.Index(order, s) > slices.Index(order, other)
}
