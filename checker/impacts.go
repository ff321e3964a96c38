package checker

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"muster/internal/base/facts"
)

// Impact is a figure of what clients experienced in a run, as an operator counts it. No bound or tolerance is
// subtracted, and no fault excuses any of it. [Objectives] set limits on impacts.
type Impact struct {
	// Name is its key in Objectives, such as "dead_listed".
	Name  Property `json:"name"`
	Value float64  `json:"value"`
	// Unit is "ms" or "count".
	Unit string `json:"unit"`
	// AtLeast is set if the value was still growing when the run or the load ended, or if no call met some fault.
	AtLeast bool `json:"at_least,omitempty"`
	// AtNodes and AtSubscribers are the values in the lists of nodes and of subscribers alone. Each is nil if the
	// impact is not about lists, or the run has no such lists.
	AtNodes       *float64 `json:"at_nodes,omitempty"`
	AtSubscribers *float64 `json:"at_subscribers,omitempty"`
	// Worst describes the worst or the first case. It is nil if there is none.
	Worst *Evidence `json:"worst,omitempty"`
}

// The units of impacts.
const (
	unitTime  = "ms"
	unitCount = "count"
)

// String returns the value with its unit: "181.0 s", "at least 45.0 s", "3".
func (i Impact) String() string {
	if i.AtLeast {
		return "at least " + FormatImpact(i.Value, i.Unit)
	}
	return FormatImpact(i.Value, i.Unit)
}

// FormatImpact formats a value or a limit in the unit of an Impact. Times below a second are in milliseconds.
func FormatImpact(value float64, unit string) string {
	switch {
	case unit != unitTime:
		return strconv.FormatFloat(value, 'f', -1, 64)
	case value == 0:
		return "0 s"
	case value < 999.5:
		return fmt.Sprintf("%.3g ms", value)
	}
	return fmt.Sprintf("%.1f s", value/1000)
}

// impactKind defines one impact.
type impactKind struct {
	name Property
	unit string
	// meaning is a noun phrase that says what is measured.
	meaning string
	// measure fills in an impact, or says why the run cannot show it.
	measure func(runInput, *Impact) doubt
}

// impactKinds are in the order in which reports show them.
var impactKinds = []impactKind{
	{"dead_listed", unitTime, "the longest time for which a node or subscriber listed an ephemeral instance after " +
		"its client's last sign of life, or after its deregistration", deadListed},
	{"dead_healthy", unitTime, "the longest time for which a dead or deregistered instance was listed as healthy, so " +
		"that consumers could call it", deadHealthy},
	{"live_missing", unitTime, "the longest time for which a node or subscriber lacked a live ephemeral instance",
		liveWith(facts.FlawMissing, "lacked the live instance")},
	{"live_unhealthy", unitTime, "the longest time for which a live ephemeral instance was listed as unhealthy",
		liveWith(facts.FlawUnhealthy, "listed as unhealthy the live instance")},
	{"listed_twice", unitTime, "the longest time for which an ephemeral instance had several entries in one list",
		liveWith(facts.FlawTwice, "listed twice the instance")},
	{"empty_lists", unitCount, "the number of look-ups and pushes that were empty while live instances were missing",
		emptyLists},
	{"change_delay", unitTime, "the longest time for which a node or subscriber did not show an acknowledged " +
		"registration, change or deregistration", changeDelay},
	{"write_outage", unitTime, "the longest time in which clients tried one kind of write, and none succeeded",
		outageOf("write", PersistentWrite, EphemeralWrite, StoreWrite)},
	{"read_outage", unitTime, "the longest time in which clients tried one kind of read, and none succeeded",
		outageOf("read", LinearizableRead, LocalRead, EphemeralRead, StoreRead)},
	{"write_latency", unitTime, "the 99th percentile of the latency of successful writes, for the slowest kind",
		slowestOf("write", PersistentWrite, EphemeralWrite, StoreWrite)},
	{"read_latency", unitTime, "the 99th percentile of the latency of successful reads, for the slowest kind",
		slowestOf("read", LinearizableRead, LocalRead, EphemeralRead, StoreRead)},
	{"failed_calls", unitCount, "the number of the clients' calls that failed or timed out, with heartbeats and " +
		"retries", failuresOf("call", Kinds...)},
	{"failed_heartbeats", unitCount, "the number of heartbeats that failed or timed out",
		failuresOf("heartbeat", Heartbeat)},
	{"clients_at_node", unitCount, "the number of clients that send their heartbeats to the busiest node at the end",
		clientsAtNode},
	{"elections", unitCount, "the number of elections since the clients began, apart from the cluster's first",
		electionCount},
	{"leaderless", unitTime, "the longest time from the loss of a leader to the next election", longestVacancy},
}

// ImpactNames returns the names of all impacts, in the order in which reports show them.
func ImpactNames() (names []Property) {
	for _, kind := range impactKinds {
		names = append(names, kind.name)
	}
	return names
}

// ImpactMeaning says in a noun phrase what an impact measures. It returns "" for an unknown name.
func ImpactMeaning(name Property) string {
	if at := slices.Index(ImpactNames(), name); at >= 0 {
		return impactKinds[at].meaning
	}
	return ""
}

func (k impactKind) of(in runInput) (Impact, doubt) {
	impact := Impact{Name: k.name, Unit: k.unit}
	why := k.measure(in, &impact)
	return impact, why
}

// impactsOf returns the impacts that a run shows.
func impactsOf(in runInput) (all []Impact) {
	for _, kind := range impactKinds {
		if impact, why := kind.of(in); !why.exists() {
			all = append(all, impact)
		}
	}
	return all
}

// raise takes a time as the value if it is the longest so far.
func (i *Impact) raise(length time.Duration, worst func() Evidence) {
	if ms := milliseconds(length); ms > i.Value {
		i.Value, i.Worst = ms, new(worst())
	}
}
