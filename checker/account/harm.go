package account

import (
	"cmp"
	"slices"
	"time"
)

// Harm is one kind of trouble that clients had on one path, at some places and for one stretch of time. Each failed or
// slow call belongs to one harm, and so does each list that was wrong for longer than its bound.
type Harm struct {
	Path Path `json:"path,omitempty"`
	// Kind is Stopped, Failed, Slow or one of Flaws.
	Kind string `json:"kind"`
	// Place names the nodes, subscribers or consumers at which it was seen. The unknown node is "".
	Place []string `json:"place"`
	// Zones is Place with the names of zones for their nodes. It is nil if Place has no whole zone.
	Zones []string `json:"zones,omitempty"`
	// AtAllNodes is set if Place has every member, and AtSubscribers if it has muster's subscribers.
	AtAllNodes    bool `json:"at_all_nodes,omitempty"`
	AtSubscribers bool `json:"at_subscribers,omitempty"`

	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	// ToTheEnd is set if the run ended before the harm did.
	ToTheEnd bool `json:"to_the_end,omitempty"`
	// Length is the time from From to To if calls failed. Otherwise it is that of the slowest call, or the longest time
	// for which one place had one instance wrong.
	Length time.Duration `json:"length_ns"`

	// Count counts the calls or instances.
	Count int `json:"count"`
	// Calls divides the calls by their rows, in the order of Rows.
	Calls []RowCount `json:"calls,omitempty"`

	Standing Standing `json:"standing"`
	// Reason follows the word "allowed", if it is known: "without a majority".
	Reason string `json:"reason,omitempty"`
	// WithinLease is set for dead instances that were listed for no longer than their leases.
	WithinLease bool `json:"within_lease,omitempty"`
	// InTable is set if the cells of the run's table show it.
	InTable bool `json:"in_table,omitempty"`
}

// The kinds of harm to calls.
const (
	// Stopped is an outage of one row at several nodes, or behind a load balancer.
	Stopped = "stopped"
	// Failed are calls that failed outside such an outage.
	Failed = "failed"
	// Slow are calls that succeeded after a second or more, outside such an outage.
	Slow = "slow"
)

// IsLike reports whether two harms are of one kind and on one path, and stop the same row if they stop any.
func (h Harm) IsLike(other Harm) bool {
	sameRows := slices.EqualFunc(h.Calls, other.Calls, func(a, b RowCount) bool { return a.Row == b.Row })
	sameKind := h.Kind == other.Kind && h.WithinLease == other.WithinLease
	return h.Path == other.Path && sameKind && (sameRows || h.Kind != Stopped)
}

// LongestOfEachKind returns the longest of those harms that are like each other, in the order of the first of them.
func LongestOfEachKind(harms []Harm) (longest []Harm) {
	for _, h := range harms {
		if at := slices.IndexFunc(longest, h.IsLike); at < 0 {
			longest = append(longest, h)
		} else if h.Length > longest[at].Length {
			longest[at] = h
		}
	}
	return longest
}

// WorstFirst orders harms: first those that violate a guarantee, then outages of the cluster, then the others, and last
// those that only take time. Within each class the longest comes first.
func WorstFirst(a, b Harm) int {
	return cmp.Or(a.class()-b.class(), cmp.Compare(b.Length, a.Length), cmp.Compare(a.From, b.From))
}

func (h Harm) class() int {
	return slices.Index([]bool{h.Standing == Violated, h.Kind == Stopped, h.Kind != Slow && !h.WithinLease, true}, true)
}
