package measure

import (
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/lapse"
	"muster/checker/verdict"
	"muster/model"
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
type measureFunc func(history.Input, *measurement) conclude.Doubt

// measurement is an impact with the lapses and the calls that it was taken from.
type measurement struct {
	verdict.Impact
	lapses []*account.Lapse
	calls  []*model.Operation
}

// Subscribers is the name under which all subscribers have impacts and objectives, as if they were a zone.
const Subscribers = "subscribers"

// covers reports whether a viewer or a client in a zone counts for the impact.
func (i *measurement) covers(zone string, isSubscriber bool) bool {
	_, own := i.Name.Split()
	return own == "" || own == zone || own == Subscribers && isSubscriber
}

// writeKinds are the kinds of call that count as writes.
var writeKinds = []facts.Kind{facts.PersistentWrite, facts.MetadataUpdate, facts.EphemeralWrite, facts.StoreWrite}

// ImpactKinds are in the order in which reports show them.
var ImpactKinds = []impactKind{
	{"dead_listed", verdict.UnitTime,
		"the longest time for which a node or subscriber listed an ephemeral instance after " +
			"its client's death, or after its deregistration", deadListed},
	{"dead_healthy", verdict.UnitTime,
		"the longest time for which a dead or deregistered instance was listed as healthy, so " +
			"that consumers could call it", deadHealthy},
	{"unreachable_listed", verdict.UnitTime,
		"the longest time for which a node or subscriber listed a live instance as healthy, while a cut separated " +
			"it from the subscriber, or from the clients beside the node", unreachableListed},
	{"live_missing", verdict.UnitTime,
		"the longest time for which a node or subscriber lacked a live ephemeral instance",
		liveWith(account.Missing, "lacked the live instance")},
	{"live_unhealthy", verdict.UnitTime, "the longest time for which a live ephemeral instance was listed as unhealthy",
		unless(neverUnhealthy, liveWith(account.Unhealthy, "listed as unhealthy the live instance"))},
	{"listed_twice", verdict.UnitTime,
		"the longest time for which an ephemeral instance had several entries in one list",
		unless(neverTwice, liveWith(account.Duplicated, "listed twice the instance"))},
	{"empty_lists", verdict.UnitCount,
		"the number of lists and pushes that were empty while live instances were missing",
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
	case zone == Subscribers:
		return "at subscribers, " + ImpactKinds[at].meaning
	case zone != "":
		return "in " + zone + ", " + ImpactKinds[at].meaning
	default:
		return ImpactKinds[at].meaning
	}
}

// of measures the impact. name is the kind's own, or that for one zone.
func (k impactKind) of(in history.Input, name verdict.Property) (*measurement, conclude.Doubt) {
	i := &measurement{Impact: verdict.Impact{Name: name, Unit: k.Unit}}
	why := k.measure(in, i)
	_, isUnobserved := k.unobserved(in, name)
	i.AtLeast = i.AtLeast || isUnobserved
	return i, why
}

// ofOutages are the impacts that outages show.
var ofOutages = []verdict.Property{"write_outage", "read_outage"}

// OfLists are the impacts that lists show. The subscribers have them on their own too.
var OfLists = []verdict.Property{
	"dead_listed", "dead_healthy", "unreachable_listed", "live_missing", "live_unhealthy", "listed_twice",
	"empty_lists", "change_delay",
}

// unobserved returns the longest time in which the impact could have occurred unseen.
func (k impactKind) unobserved(in history.Input, name verdict.Property) (longest account.Unobserved, found bool) {
	all := unobservedIn(in)
	if len(all) == 0 || !slices.Contains(OfLists, k.Name) || name == k.Name.In(Subscribers) {
		return longest, false
	}
	return account.Longest(all), true
}

// impactsOf returns the impacts that a run shows.
func impactsOf(in history.Input) (all []*measurement) {
	for _, zone := range append([]string{"", Subscribers}, run.Zones(in.Run.Machines)...) {
		for _, kind := range ImpactKinds {
			name := kind.Name.In(zone)
			switch {
			case zone == "":
				name = kind.Name
			case in.HasApplications(), slices.Contains(OfWholeCluster, kind.Name):
				continue
			case zone == Subscribers && !slices.Contains(OfLists, kind.Name):
				continue
			}
			if i, why := kind.of(in, name); !why.Exists() {
				isOfZone := zone != "" && zone != Subscribers
				if needs := evidence[kind.Name]; needs != nil && isOfZone { // a review shows it without a verdict
					i.AtLeast = i.AtLeast || needs(in, i).Exists()
				}
				all = append(all, i)
			}
		}
	}
	return all
}

// markMisses notes in each lapse which objectives it misses. A node's lapse that shares calls with such a lapse is the
// same event, and misses them too. So is the lapse of a dead instance that was healthy for too long.
func markMisses(in history.Input, verdicts []verdict.Verdict) {
	type track struct {
		instance
		viewer string
	}
	for _, v := range verdicts {
		if v.Objective == nil || v.Outcome != verdict.Violated {
			continue
		}
		figure, _ := v.Property.Split()
		i, _ := ImpactKinds[slices.Index(ImpactNames(), figure)].of(in, v.Property)
		exceeds := func(d time.Duration) bool {
			return i.Unit == verdict.UnitCount || milliseconds(d) > v.Objective.Limit
		}
		isMissed, spans := map[*model.Operation]bool{}, map[track][]facts.Span{}
		for _, o := range i.calls {
			isMissed[o] = exceeds(facts.Took(o).Length())
		}
		mark := func(l *account.Lapse) {
			if !slices.Contains(l.Misses, string(v.Property)) {
				l.Misses = append(l.Misses, string(v.Property))
			}
		}
		for _, l := range where(i.lapses, func(l *account.Lapse) bool { return exceeds(l.Length()) }) {
			mark(l)
			for _, o := range l.Calls.Troubled {
				isMissed[o] = true
			}
			if key := (track{instanceOf(l), l.Viewer}); l.Kind == account.DeadHealthy {
				spans[key] = append(spans[key], l.Span())
			}
		}
		for _, l := range where(lapse.All(in), isHarm) {
			overlaps := func(s facts.Span) bool { return s.Clipped(l.Span()).Length() > 0 }
			sharesCall := slices.ContainsFunc(l.Calls.Troubled, func(o *model.Operation) bool { return isMissed[o] })
			sharesList := l.Kind == account.Dead && slices.ContainsFunc(spans[track{instanceOf(l), l.Viewer}], overlaps)
			if sharesCall || sharesList {
				mark(l)
			}
		}
	}
}

// raise takes the length of a period as the value if it is the longest so far, and reports whether it is.
func (i *measurement) raise(period facts.Span, worst func() verdict.Evidence) bool {
	ms := milliseconds(period.Length())
	if ms <= i.Value {
		return false
	}
	i.Value = ms
	i.Worst = new(worst())
	i.Began, i.Ended = period.From, period.To
	return true
}
