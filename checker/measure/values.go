package measure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/lapse"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
)

// This file has the figures that comparisons use. checker/regression/metrics.go words them.

// Figure is one number of a run, for comparing it with others. An outage that never ended has the value 1e12 ms.
type Figure struct {
	// Name is stable and ends in the unit: "persistent_write_latency_p99_ms".
	Name string `json:"name"`
	// Value is 1e12 for an outage that never ended, which is worse than any time.
	Value float64 `json:"value"`
	// Unit is "ms", "operations" or "instance-seconds".
	Unit          string `json:"unit"`
	LowerIsBetter bool   `json:"lower_is_better"`
}

// values collects Figures.Values.
type values []Figure

func (v *values) add(name string, value float64, unit string) {
	*v = append(*v, Figure{Name: name, Value: value, Unit: unit, LowerIsBetter: !strings.HasSuffix(name, "_ok_count")})
}

func (v *values) addTime(name string, d time.Duration) { v.add(name+"_ms", milliseconds(d), "ms") }

// addPercentiles adds some percentiles of times, if there are any. 100 is named max.
func (v *values) addPercentiles(name string, times []time.Duration, percents ...int) {
	slices.Sort(times)
	for _, percent := range percents {
		if len(times) > 0 {
			suffix := strings.Replace(fmt.Sprint("_p", percent), "p100", "max", 1)
			v.addTime(name+suffix, facts.Percentile(times, percent))
		}
	}
}

// addTotal adds up the times of some lapses at each place. A sum, because the seed decides which node a fault hits.
func (v *values) addTotal(name string, lapses []*account.Lapse) {
	spans := map[string][]facts.Span{}
	for _, l := range lapses {
		spans[l.Viewer] = append(spans[l.Viewer], l.Span())
	}
	var total time.Duration
	for _, own := range spans {
		total += facts.TotalLength(facts.Joined(own))
	}
	v.add(name+"_ms", verdict.OrNever(milliseconds(total), slices.ContainsFunc(lapses, neverEnded)), "ms")
}

func (v *values) addLongest(name string, lapses []*account.Lapse) {
	length := cmp.Or(longest(lapses), &account.Lapse{}).Length()
	v.add(name+"_ms", verdict.OrNever(milliseconds(length), slices.ContainsFunc(lapses, neverEnded)), "ms")
}

func neverEnded(l *account.Lapse) bool {
	return l.Calls.NeverRecovered || l.Row == account.RequestsRow && l.ToTheEnd
}

// valuesOf returns Figures.Values, given the other figures.
func valuesOf(in history.Input, f Figures) []Figure {
	var v values
	v.ofCalls(in)
	v.ofElections(in, f.Failovers)
	v.ofLists(in, f.Paths)
	v.ofRequests(lapse.OfRequests(in))
	return v
}

func (v *values) ofCalls(in history.Input) {
	at := func(place account.Place, kind facts.Kind) []*account.Lapse {
		return where(lapse.OfCalls(in), func(l *account.Lapse) bool { return l.Place == place && l.Has(kind) })
	}
	byKind := callsByKind(in)
	for _, kind := range facts.Kinds {
		if len(byKind[kind]) == 0 {
			continue
		}
		var latencies []time.Duration
		for _, o := range facts.Selected(byKind[kind], account.Succeeded) {
			latencies = append(latencies, facts.Took(o).Length())
		}
		name := string(kind)
		v.addPercentiles(name+"_latency", latencies, 50, 95, 99, 100)
		v.add(name+"_ok_count", float64(len(latencies)), "operations")
		v.add(name+"_refused_count", float64(len(byKind[kind])-len(latencies)), "operations")
		v.addTotal(name+"_unavailable_total", at(account.AtClients, kind))
		v.addLongest(name+"_unavailable_longest", at(account.AtClients, kind))
		v.addTotal(name+"_unavailable_nodes", at(account.AtNode, kind))
	}
	if len(byKind[account.Probe]) > 0 {
		v.addLongest("probe_outage_longest", at(account.AtClients, account.Probe))
		v.addTotal("probe_outage_nodes", at(account.AtNode, account.Probe))
	}
	if len(byKind[account.Poll]) > 0 {
		v.addTotal("silent_nodes", where(at(account.AtNode, account.Poll), (*account.Lapse).IsOutage))
	}
}

func (v *values) ofElections(in history.Input, failovers []Failover) {
	var elected, written []float64
	for _, failover := range failovers {
		elected = append(elected, failover.Elected)
		if failover.Write != nil {
			written = append(written, *failover.Write)
		}
	}
	for fault := range faultsOnLeaders(in) {
		if slices.ContainsFunc(lapse.Unrecovered(in), func(l *account.Lapse) bool {
			return l.Place == account.AtClients && needsLeader(l) && l.Calls.ServedBefore <= fault.At+facts.Noticeable
		}) {
			written = append(written, verdict.Never)
		}
	}
	if len(elected) > 0 {
		v.add("election_ms", slices.Max(elected), "ms")
	}
	if elections := history.LeaderEvents(in.Events); len(elections) > 0 {
		v.addTime("first_election", elections[0].T)
	}
	if len(written) > 0 {
		v.add("failover_ms", slices.Max(written), "ms")
	}
}

func (v *values) ofLists(in history.Input, table *account.Table) {
	if len(in.Record(true).Views)+len(in.Record(false).Views)+len(in.Subscriptions()) == 0 && !in.HasApplications() {
		return
	}
	lapses := lapse.OfLists(in).Lapses
	v.addConvergence(table, lapses)
	expiries := func(kind account.Kind) []*account.Lapse {
		return where(lapses, func(l *account.Lapse) bool {
			isOfLoad := l.Place == account.AtNode && !l.Listing.IsPinned && l.Path == in.Design().PathOf(true)
			hasExpired := !l.Listing.IsDeregistered && !l.ToTheEnd
			return l.Kind == kind && isOfLoad && hasExpired && reach.Of(in).Calm(l.Span())
		})
	}
	if dead := expiries(account.Dead); len(dead) > 0 {
		v.addLongest("expiry_unhealthy_max", expiries(account.DeadHealthy))
		v.addLongest("expiry_removed_max", dead)
	}
	overdue := map[account.Kind]time.Duration{}
	var pushes []time.Duration
	for _, l := range lapses {
		if l.Listing.IsLate {
			overdue[l.Kind] += max(0, l.To-max(l.From, l.Listing.Due))
		}
		if wasThere := l.From == l.Listing.Since; wasThere && l.Place != account.AtNode && awaitsWrite(l) {
			pushes = append(pushes, l.Length())
		}
	}
	for _, kind := range []account.Kind{account.Missing, account.Unhealthy, account.Dead, account.Stale} {
		v.add(string(kind)+"_instance_seconds", rounded(overdue[kind].Seconds()), "instance-seconds")
	}
	if len(pushes) == 0 && len(in.Subscriptions()) > 0 { // each push came before the write's answer
		pushes = append(pushes, 0)
	}
	v.addPercentiles("push_delay", pushes, 50, 100)
}

// addConvergence adds the time from the last fault until the nodes' lists of ephemeral instances were up to date, as
// the table's last column has it. It adds nothing if they never were.
func (v *values) addConvergence(table *account.Table, lapses []*account.Lapse) {
	row, after := account.Row{Path: table.PathOf(true), Use: account.Lists}, table.After
	wasListed := func(c account.Cell) bool { return c.Row == row && c.WasServed() }
	if after == nil || !slices.ContainsFunc(after.Cells, wasListed) {
		return
	}
	converged := after.From
	for _, l := range lapses {
		if l.Row != row || !slices.Contains(after.Nodes, l.Viewer) || !isLateFlaw(l) {
			continue
		}
		if l.ToTheEnd {
			return
		}
		converged = max(converged, l.To)
	}
	v.addTime("convergence", converged-after.From)
}

func (v *values) ofRequests(r lapse.Requests) {
	if len(r.Sent) == 0 {
		return
	}
	v.add("request_failed_count", float64(len(r.Sent.Failures())), "operations")
	v.addTotal("request_outage_total", r.Lapses)
	v.addLongest("request_outage_longest", r.Lapses)
	var latencies []time.Duration
	for _, request := range slices.DeleteFunc(slices.Clone(r.Sent), applications.Request.Failed) {
		latencies = append(latencies, request.Length())
	}
	v.addPercentiles("request_latency", latencies, 50, 99)
}
