package measure

import (
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model/run"
)

// impactKind defines one impact.
type impactKind struct {
	Name verdict.Property
	Unit string
	// meaning is a noun phrase that says what is measured.
	meaning string
	measure measureFunc
}

// measureFunc fills in an impact, or says why the run cannot show it.
type measureFunc func(history.Input, *verdict.Impact) conclude.Doubt

// writeKinds are the kinds of call that count as writes.
var writeKinds = []facts.Kind{facts.PersistentWrite, facts.MetadataUpdate, facts.EphemeralWrite, facts.StoreWrite}

// ImpactKinds are in the order in which reports show them.
var ImpactKinds = []impactKind{
	{"dead_listed", verdict.UnitTime,
		"the longest time for which a node or subscriber listed an ephemeral instance after " +
			"its client's last sign of life, or after its deregistration", deadListed},
	{"dead_healthy", verdict.UnitTime,
		"the longest time for which a dead or deregistered instance was listed as healthy, so " +
			"that consumers could call it", deadHealthy},
	{"unreachable_listed", verdict.UnitTime,
		"the longest time for which a node or subscriber listed a live instance as healthy, while a cut separated " +
			"it from the subscriber, or from the clients beside the node", unreachableListed},
	{"live_missing", verdict.UnitTime,
		"the longest time for which a node or subscriber lacked a live ephemeral instance",
		liveWith(facts.FlawMissing, "lacked the live instance")},
	{"live_unhealthy", verdict.UnitTime, "the longest time for which a live ephemeral instance was listed as unhealthy",
		unless(neverUnhealthy, liveWith(facts.FlawUnhealthy, "listed as unhealthy the live instance"))},
	{"listed_twice", verdict.UnitTime,
		"the longest time for which an ephemeral instance had several entries in one list",
		unless(neverTwice, liveWith(facts.FlawTwice, "listed twice the instance"))},
	{"empty_lists", verdict.UnitCount,
		"the number of look-ups and pushes that were empty while live instances were missing",
		emptyLists},
	{"change_delay", verdict.UnitTime, "the longest time for which a node or subscriber did not show an acknowledged " +
		"registration, change or deregistration", changeDelay},
	{"write_outage", verdict.UnitTime,
		"the longest time in which the clients on one side tried to write on one path, and none succeeded",
		ofOwnClients(outageOf("write", writeKinds...))},
	{"read_outage", verdict.UnitTime,
		"the longest time in which the clients on one side tried to read on one path, and none succeeded",
		ofOwnClients(outageOf("read", facts.Reads...))},
	{"write_latency", verdict.UnitTime,
		"the 99th percentile of the latency of successful writes, for the slowest kind and side",
		ofOwnClients(slowestOf("write", writeKinds...))},
	{"read_latency", verdict.UnitTime,
		"the 99th percentile of the latency of successful reads, for the slowest kind and side",
		ofOwnClients(slowestOf("read", facts.Reads...))},
	{"failed_calls", verdict.UnitCount,
		"the number of the clients' calls that failed or timed out, with heartbeats and " +
			"retries; with applications, the number of failed requests", failedCalls},
	{"request_outage", verdict.UnitTime, "the longest time for which some or all requests to one consumer failed",
		ofRequests(requestOutage)},
	{"request_latency", verdict.UnitTime, "the 99th percentile of the latency of successful requests to the consumers",
		ofRequests(requestLatency)},
	{"failed_heartbeats", verdict.UnitCount, "the number of heartbeats that failed or timed out",
		ofOwnClients(failuresOf("heartbeat", facts.Heartbeat))},
	{"clients_at_node", verdict.UnitCount,
		"the number of clients that send their heartbeats to the busiest node at the end",
		ofOwnClients(clientsAtNode)},
	{"elections", verdict.UnitCount, "the number of elections since the clients began, apart from the cluster's first",
		electionCount},
	{"leaderless", verdict.UnitTime, "the longest time from the loss of a leader to the next election", longestVacancy},
}

// evidence holds what an impact needs besides a value, for its objective to be met.
var evidence = map[verdict.Property]evidenceFunc{
	"dead_listed": deathsInEachFault, "dead_healthy": deathsInEachFault, "empty_lists": receiversOnEachSide,
	"write_outage": callersOnEachSide(writeKinds...), "write_latency": callersOnEachSide(writeKinds...),
	"read_outage": callersOnEachSide(facts.Reads...), "read_latency": callersOnEachSide(facts.Reads...),
	"failed_calls": callersOnEachSide(facts.Kinds...), "failed_heartbeats": callersOnEachSide(facts.Heartbeat),
}

// OfWholeCluster are the impacts that no zone has on its own.
var OfWholeCluster = []verdict.Property{
	"request_outage", "request_latency", "clients_at_node", "elections", "leaderless",
}

// ImpactNames returns the names of all impacts, in the order in which reports show them.
func ImpactNames() (names []verdict.Property) {
	for _, kind := range ImpactKinds {
		names = append(names, kind.Name)
	}
	return names
}

// ImpactMeaning says in a noun phrase what an impact measures. It returns "" for an unknown name.
func ImpactMeaning(name verdict.Property) string {
	figure, zone := name.Split()
	switch at := slices.Index(ImpactNames(), figure); {
	case at < 0:
		return ""
	case zone != "":
		return "in " + zone + ", " + ImpactKinds[at].meaning
	default:
		return ImpactKinds[at].meaning
	}
}

// of measures the impact. name is the kind's own, or that for one zone.
func (k impactKind) of(whole history.Input, name verdict.Property) (verdict.Impact, conclude.Doubt) {
	impact := verdict.Impact{Name: name, Unit: k.Unit}
	why := k.measure(whole.Roaming(), &impact)
	_, isUnobserved := k.unobserved(whole)
	impact.AtLeast = impact.AtLeast || isUnobserved
	return impact, why
}

// ofOutages are the impacts that outages show.
var ofOutages = []verdict.Property{"write_outage", "read_outage"}

// ofLists are the impacts that a node's lists show.
var ofLists = []verdict.Property{
	"dead_listed", "dead_healthy", "unreachable_listed", "live_missing", "live_unhealthy", "listed_twice",
	"empty_lists", "change_delay",
}

// unobserved returns the longest time in which the impact could have occurred unseen.
func (k impactKind) unobserved(whole history.Input) (longest account.Unobserved, found bool) {
	all := unobservedIn(whole)
	if len(all) == 0 || !slices.Contains(ofLists, k.Name) {
		return longest, false
	}
	return account.Longest(all), true
}

// impactsOf returns the impacts that a run shows. outages have their standings.
func impactsOf(whole history.Input, outages []account.Outage) (all []verdict.Impact) {
	isStuck := slices.ContainsFunc(outages, func(o account.Outage) bool { return o.NeverRecovered })
	add := func(kind impactKind, name verdict.Property) {
		if impact, why := kind.of(whole, name); !why.Exists() {
			isExcused := !isStuck && slices.Contains(ofOutages, kind.Name) // by a known failure
			impact.NeverRecovered = impact.NeverRecovered && !isExcused
			if needs := evidence[kind.Name]; needs != nil && name != kind.Name { // a review shows it without a verdict
				impact.AtLeast = impact.AtLeast || needs(whole.Roaming(), &impact).Exists()
			}
			all = append(all, impact)
		}
	}
	for _, kind := range ImpactKinds {
		add(kind, kind.Name)
	}
	for _, zone := range run.Zones(whole.Run.Machines) {
		for _, kind := range ImpactKinds {
			if !slices.Contains(OfWholeCluster, kind.Name) && !whole.HasApplications() {
				add(kind, kind.Name.In(zone))
			}
		}
	}
	return all
}

// raise takes a time as the value if it is the longest so far, and reports whether it is.
func raise(i *verdict.Impact, length time.Duration, worst func() verdict.Evidence) bool {
	ms := milliseconds(length)
	if ms <= i.Value {
		return false
	}
	i.Value = ms
	i.Worst = new(worst())
	i.Began = i.Worst.T
	return true
}
