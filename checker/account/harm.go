package account

import (
	"cmp"
	"slices"
	"time"
)

// Harm joins the lapses of one sort that came together, at one place or at several. It is what people read as one
// sentence.
type Harm struct {
	Path Path `json:"path,omitempty"`
	Kind Kind `json:"kind"`
	// Place names the nodes, subscribers or consumers at which it was seen. The unknown node is "".
	Place []string `json:"place"`
	// Zones is Place with the names of zones for their nodes. It is nil if Place has no whole zone.
	Zones []string `json:"zones,omitempty"`
	// AtAllNodes is set if Place has every member.
	AtAllNodes bool `json:"at_all_nodes,omitempty"`

	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	// ToTheEnd is set if the run ended before the harm did.
	ToTheEnd bool `json:"to_the_end,omitempty"`
	// Length is the time from From to To if calls failed, the latency of the slowest call if they were slow, and
	// otherwise the length of Worst.
	Length time.Duration `json:"length_ns"`

	// Count counts the calls or instances.
	Count int `json:"count"`
	// Calls divides the calls by their rows, in the order of Rows.
	Calls []RowCount `json:"calls,omitempty"`

	// Worst is the longest of its lapses. All have its Place, Standing, Reason and Misses.
	Worst    Lapse    `json:"worst"`
	Standing Standing `json:"standing"`
	// InTable is set if the cells of the run's table show it.
	InTable bool `json:"in_table,omitempty"`
}

// RowCount counts some calls of a row.
type RowCount struct {
	Row
	Count int `json:"count"`
}

// IsLike reports whether two harms are of one kind and on one path.
func (h Harm) IsLike(other Harm) bool {
	sameInstances := h.Worst.IsExpiry() == other.Worst.IsExpiry() &&
		h.Worst.Listing.IsPinned == other.Worst.Listing.IsPinned
	return h.Path == other.Path && h.Kind == other.Kind && sameInstances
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

// WorstFirst orders harms: first those that violate a property or miss an objective, then the others, and last the
// minor ones. Within each class, the outages of clients come first, and then the longest.
func WorstFirst(a, b Harm) int {
	return cmp.Or(a.class()-b.class(), cmp.Compare(b.Length, a.Length), cmp.Compare(a.From, b.From))
}

func (h Harm) class() int {
	isRejected, isOutage := h.Worst.IsRejected(), h.Kind == Stopped
	return slices.Index([]bool{isRejected && isOutage, isRejected, isOutage, !h.IsMinor(), true}, true)
}

// IsMinor reports whether a harm is allowed, and is only slow calls, an ordinary expiry, or the fate of a client that
// never changes its node.
func (h Harm) IsMinor() bool {
	isOrdinary := h.Kind == Slow || h.Worst.IsExpiry() || h.Worst.Listing.IsPinned
	return isOrdinary && !h.Worst.IsRejected()
}
