package account

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/model/words"
)

// Account is what is true of a whole run.
type Account struct {
	// Lapses are sorted by their start. They are all those of calls, the worst of each impact, and the other harms of
	// lists, except each that lies within a longer one of the same sort at the same viewer.
	Lapses []*Lapse `json:"lapses,omitempty"`
	// Harms are sorted by WorstFirst.
	Harms []Harm `json:"harms,omitempty"`
	// Unjudged says in a clause what failed for some seconds while the system promised nothing, or is empty.
	Unjudged string `json:"not_checked,omitempty"`
	// Unobserved is sorted by its start.
	Unobserved []Unobserved `json:"unobserved,omitempty"`
	// Assumed names the faults of a user's commands of which nothing shows whether they took effect: "slow-disk of n1".
	Assumed []string `json:"assumed,omitempty"`
	// Waits has an element for the ephemeral writes and for the ephemeral reads, if clients made any.
	Waits []Waits `json:"waits,omitempty"`
}

// Unobserved is a time in which some nodes ran, but no client could list at them. Their lists may have been wrong.
type Unobserved struct {
	Nodes []string      `json:"nodes"`
	From  time.Duration `json:"from_ns"`
	To    time.Duration `json:"to_ns"`
}

// String describes it in a clause: "nobody could list at n1 and n2 for 120.0 s, from 30.0 s".
func (u Unobserved) String() string {
	return fmt.Sprintf("nobody could list at %s for %s, from %s", cmp.Or(words.SomeOf(u.Nodes), "any node"),
		words.Tenths(u.To-u.From), words.Tenths(u.From))
}

// Longest returns the longest of at least one.
func Longest(all []Unobserved) Unobserved {
	return slices.MaxFunc(all, func(a, b Unobserved) int { return cmp.Compare(a.To-a.From, b.To-b.From) })
}

// Waits has the longest outage of each client that made calls of a kind, as that client alone saw it.
type Waits struct {
	Kind facts.Kind `json:"kind"`
	// Spared counts the clients without an outage, and Stuck those whose last one never ended. Longest has the others,
	// in ascending order.
	Spared  int             `json:"spared_count"`
	Stuck   int             `json:"stuck_count,omitempty"`
	Longest []time.Duration `json:"longest_ns,omitempty"`
}

// WaitsOf returns the waits for a kind of calls. They are empty if no client made such a call.
func (a *Account) WaitsOf(kind facts.Kind) Waits {
	if at := slices.IndexFunc(a.Waits, func(w Waits) bool { return w.Kind == kind }); at >= 0 {
		return a.Waits[at]
	}
	return Waits{Kind: kind}
}
