package account

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/words"
)

// Account is what is true of a whole run.
type Account struct {
	// Harms are sorted by WorstFirst.
	Harms []Harm `json:"harms,omitempty"`
	// Outages are the Notable ones of the cluster and of each node, sorted by their start.
	Outages []Outage `json:"outages,omitempty"`
	// Unjudged is nil unless the system failed its clients for some seconds while it promised nothing.
	Unjudged *Unjudged `json:"not_judged,omitempty"`
	// Unobserved is sorted by its start.
	Unobserved []Unobserved `json:"unobserved,omitempty"`
	// Assumed names the faults of a user's commands of which nothing shows whether they took effect: "slow-disk of n1".
	Assumed []string `json:"assumed,omitempty"`
	// Clocks is nil unless a fault has changed a clock.
	Clocks *Clocks `json:"clocks,omitempty"`
	// Waits has an element for the ephemeral writes and for the ephemeral reads, if clients made any.
	Waits []Waits `json:"waits,omitempty"`
	// Uncounted are the calls with a row that say nothing about the registry, by client and in order.
	Uncounted map[string][]Calls `json:"uncounted,omitempty"`
}

// Calls are the operations of one client that were sent from From to To, and have the numbers from First to Last. Times
// alone do not tell concurrent calls apart, and a client that restarts may repeat its numbers.
type Calls struct {
	From  time.Duration `json:"from_ns"`
	To    time.Duration `json:"to_ns"`
	First int64         `json:"first"`
	Last  int64         `json:"last"`
}

// Counts reports whether a call that has a row says something about the registry. It is false for the calls to a node
// before its first start, those of a client that was itself stopped, those that the end of the run cut short, and the
// heartbeats that found no instance. The account may be nil.
func (a *Account) Counts(o *model.Operation) bool {
	if facts.FoundNoInstance(o) {
		return false
	}
	if a == nil {
		return true
	}
	all := a.Uncounted[o.Invoked.Client]
	at := sort.Search(len(all), func(i int) bool { return all[i].To >= o.Invoked.T })
	for ; at < len(all) && all[at].From <= o.Invoked.T; at++ {
		if all[at].First <= o.Invoked.Op && o.Invoked.Op <= all[at].Last {
			return false
		}
	}
	return true
}

// Unjudged describes what went wrong while the system promised nothing.
type Unjudged struct {
	// Failed counts the failed calls, in the order of Rows. Flaws are those of the lists, in the order of Flaws.
	Failed []RowCount `json:"failed,omitempty"`
	Flaws  []string   `json:"flaws,omitempty"`
	Nodes  []string   `json:"nodes"`
	// From is when that began. Length is the total time in which it went on.
	From   time.Duration `json:"from_ns"`
	Length time.Duration `json:"length_ns"`
	// ShortTimeout is the load's timeout, if that is too short for the fault and all the failed calls ran into it.
	ShortTimeout time.Duration `json:"short_timeout_ns,omitempty"`
}

// String describes it in a clause: "Raft reads failed at n3". The harms have the counts and the times.
func (u *Unjudged) String() string {
	var calls, clauses []string
	for _, failed := range u.Failed {
		calls = append(calls, failed.Title())
	}
	if len(calls) > 0 {
		clauses = append(clauses, words.ListOf(calls)+" failed")
	}
	if len(u.Flaws) > 0 {
		clauses = append(clauses, "instances were "+words.Either(u.Flaws))
	}
	where := ""
	if len(u.Nodes) > 0 {
		where = " at " + words.ListOf(u.Nodes)
	}
	text := strings.Join(clauses, ", and ") + where
	if u.ShortTimeout > 0 {
		text += ", with a load.timeout of only " + words.Bound(u.ShortTimeout)
	}
	return text
}

// RowCount counts some calls of a row. The zero Row stands for the calls without one.
type RowCount struct {
	Row
	Count int `json:"count"`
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

// Clocks says what went wrong while clocks were wrong. It does not show that they were the cause, so only readers of
// figures.json use it.
type Clocks struct {
	// Alone is for how long only clocks were wrong. Beside is for how long other faults, or the recovery from them,
	// came on top of that.
	Alone  time.Duration `json:"alone_ns"`
	Beside time.Duration `json:"beside_ns"`
	// Paths has an element for each path that the run uses.
	Paths []ClockEffect `json:"paths"`
	// ExceededAlone and ExceededBeside are set if a bound may have been exceeded in these times, excused or not.
	ExceededAlone  bool `json:"exceeded_alone,omitempty"`
	ExceededBeside bool `json:"exceeded_beside,omitempty"`
}

// ClockEffect is what went wrong on one path while only clocks were wrong.
type ClockEffect struct {
	Path Path `json:"path,omitempty"`
	// Troubled counts the calls that failed or took a second.
	Troubled  int     `json:"troubled_count,omitempty"`
	Elections int     `json:"elections_count,omitempty"`
	Flawed    *Flawed `json:"flawed,omitempty"`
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
