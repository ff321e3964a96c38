package measure

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/compare"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// FiguresFormat is the version of figures.json and of baselines that this code writes. A figure that changes its
// meaning needs a new one, and an entry in checker/upgrade.go.
const FiguresFormat = 4

// Figures are the measurements of one run, stored in figures.json. Times are in milliseconds.
type Figures struct {
	Format int `json:"format"`
	// Operations has an entry for each kind that occurred, in the order of Kinds.
	Operations []OperationFigures `json:"operations,omitempty"`
	// Failovers has an entry for each fault on the leader after which another node was elected.
	Failovers []Failover `json:"failovers,omitempty"`
	// FailedFailovers describes each fault on the leader after which persistent writes never recovered, whether or not
	// another node was elected.
	FailedFailovers []string `json:"failed_failovers,omitempty"`
	// Convergence is the time from the last fault until all nodes listed the same ephemeral instances. It is nil
	// without a fault, or if convergence was not observed.
	Convergence *float64 `json:"convergence_ms,omitempty"`
	// Expiries has an entry for each node that expired a silent instance while no fault was in force.
	Expiries []ExpiryFigures `json:"expiries,omitempty"`
	// Cuts has an entry for each cut that had an effect. Only readers of figures.json use it.
	Cuts []CutFigures `json:"cuts,omitempty"`
	// Silent are the nodes that answered nobody for a second or more, although they were called.
	Silent []NodeUnavailability `json:"silent_nodes,omitempty"`
	// Missing are the nodes that failed to list a live instance, longest absence first.
	Missing []MissingFigures `json:"missing_instances,omitempty"`
	// Living is the number of live instances that were checked.
	Living int `json:"living_instances_count,omitempty"`
	// MissedRate is nil unless the clients never reached the load's rate.
	MissedRate *MissedRate `json:"missed_rate,omitempty"`
	// FirstElection is when the first node logged that it is leader. It is nil if none did.
	FirstElection *float64 `json:"first_election_ms,omitempty"`
	// Harm is nil in runs without lists of instances.
	Harm *Harm `json:"harm,omitempty"`
	// WrongLists are sorted by their start.
	WrongLists []WrongLists `json:"wrong_lists,omitempty"`
	// LostOverrides are sorted by when they were set.
	LostOverrides []LostOverride `json:"lost_overrides,omitempty"`
	// Requests is nil unless requests were sent to a team's own consumers.
	Requests *RequestFigures `json:"requests,omitempty"`
	// Paths is the table with which results open.
	Paths *account.Table `json:"paths,omitempty"`
	// Account holds the harms, the outages, and what was not checked or not observed.
	Account *account.Account `json:"account,omitempty"`
	// Impacts has an entry for each impact that the run shows, in the order of ImpactNames. Those of each
	// zone follow.
	Impacts []verdict.Impact `json:"impacts,omitempty"`
}

// OperationFigures are the figures of one kind of operations.
type OperationFigures struct {
	Kind facts.Kind `json:"kind"`
	// OK, Failed and Unknown count operations by outcome.
	OK      int `json:"ok_count"`
	Failed  int `json:"failed_count"`
	Unknown int `json:"unknown_count"`
	// Latency covers the successful operations. It is nil if there are none.
	Latency *Latency `json:"latency,omitempty"`
	// Unavailable covers the whole cluster. NodesUnavailable covers each node, in order.
	Unavailable      Unavailability       `json:"unavailable"`
	NodesUnavailable []NodeUnavailability `json:"nodes_unavailable,omitempty"`
}

// Latency is the time from invocation to answer at the client. Percentiles are by nearest rank.
type Latency struct {
	P50 float64 `json:"p50_ms"`
	P95 float64 `json:"p95_ms"`
	P99 float64 `json:"p99_ms"`
	Max float64 `json:"max_ms"`
}

// Unavailability holds the windows in which operations were tried and none succeeded.
type Unavailability struct {
	Total   float64 `json:"total_ms"`
	Longest float64 `json:"longest_ms"`
	// NeverRecovered is set if the last attempts failed at nodes that should recover. Total and Longest are then lower
	// bounds.
	NeverRecovered bool `json:"never_recovered,omitempty"`
	// Windows are sorted by time.
	Windows []Window `json:"windows,omitempty"`
}

// add appends a window.
func (u *Unavailability) add(window facts.Span) {
	u.Windows = append(u.Windows, Window{milliseconds(window.From), milliseconds(window.To)})
	u.Total = rounded(u.Total + milliseconds(window.Length()))
	u.Longest = max(u.Longest, milliseconds(window.Length()))
}

// unavailability sums up the selected outages.
func unavailability(outages []account.Outage, selects func(account.Outage) bool) (u Unavailability) {
	var spans []facts.Span
	for _, o := range outages {
		if o.Client == "" && selects(o) {
			spans = append(spans, o.Span())
			u.NeverRecovered = u.NeverRecovered || o.NeverRecovered
		}
	}
	for _, window := range facts.Joined(spans) { // a partial outage may contain those of its row
		u.add(window)
	}
	return u
}

// Window is a period without a success. It opens with the first operation that fails or waits for a second, or with the
// fault that came within a second of that. It closes at the next success on the same path, or else at the last failure.
type Window struct {
	From float64 `json:"from_ms"`
	To   float64 `json:"to_ms"`
}

// NodeUnavailability is the unavailability of one node to its clients.
type NodeUnavailability struct {
	Node string `json:"node"`
	Unavailability
}

// Failover is the time that recovery from a fault on the leader took.
type Failover struct {
	// At is when the fault was injected. Text describes it.
	At   float64 `json:"at_ms"`
	Text string  `json:"text"`
	// Elected is the time from the fault until another node logged that it is leader.
	Elected float64 `json:"elected_ms"`
	// Write is the time from the fault until the first write through the leader that was invoked after it was
	// acknowledged. It is nil if there was none.
	Write *float64 `json:"write_ms,omitempty"`
}

// ExpiryFigures hold the time from the last answered heartbeat until a node was seen to list an instance as unhealthy,
// and to drop it. A time that was not observed is nil.
type ExpiryFigures struct {
	Node      string   `json:"node"`
	Service   string   `json:"service"`
	Instance  string   `json:"instance"`
	Unhealthy *float64 `json:"unhealthy_ms,omitempty"`
	Removed   *float64 `json:"removed_ms,omitempty"`
}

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

// Measure returns the figures of a run with some verdicts. What did not happen is left out, not zero.
func Measure(in history.Input, verdicts []verdict.Verdict) Figures {
	outages := WithStandings(in, verdicts)
	figures := Figures{
		Format: FiguresFormat, Convergence: convergenceOf(in), Cuts: cutsOf(in), Silent: silentNodes(outages),
		MissedRate: MissedRateOf(in.Roaming()), Harm: harmOf(in, outages), WrongLists: wrongListsOf(in),
		Expiries: expiryFigures(in.Roaming()), Impacts: impactsOf(in, outages), LostOverrides: lostOverrides(in),
		Requests: requestFigures(in),
	}
	figures.Missing, figures.Living = missingOf(in)
	if elections := history.LeaderEvents(in.Events); len(elections) > 0 {
		figures.FirstElection = unlessZero(elections[0].T)
	}
	all := callsByKind(in, new(verdict.Impact), facts.Kinds)
	for _, kind := range facts.Kinds {
		if len(all[kind]) > 0 {
			figures.Operations = append(figures.Operations, operationFigures(in, kind, all[kind], outages))
		}
	}
	figures.addFailovers(in, outages)
	t := newTabulator(in, outages)
	figures.Paths = t.worstTable()
	addRequests(in, figures.Paths)
	addEnds(in, figures.Paths)
	isJudged := slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == verdict.Available })
	figures.Account = &account.Account{
		Harms: t.harms(figures.Paths, verdicts),
		Outages: slices.DeleteFunc(slices.Clone(outages), func(o account.Outage) bool {
			return o.Client != "" || !o.Notable()
		}),
		Unjudged: Unjudged(in, isJudged), Unobserved: unobservedIn(in), Clocks: t.clocks(verdicts),
		Waits: waitsOf(in, outages), Uncounted: uncountedIn(in),
	}
	for i := range figures.Account.Outages {
		figures.Account.Outages[i].Troubled = nil // as if it had been read from its file
	}
	for _, s := range in.Plan.Injections {
		name := strings.TrimSuffix(fmt.Sprintf("%s of %s", s.Kind, strings.Join(s.Machines, ", ")), " of ")
		if s.Assumed && !slices.Contains(figures.Account.Assumed, name) {
			figures.Account.Assumed = append(figures.Account.Assumed, name)
		}
	}
	return figures
}

// operationFigures measures the operations of one kind.
func operationFigures(
	in history.Input, kind facts.Kind, operations []*model.Operation, outages []account.Outage,
) OperationFigures {
	atNode := func(node string) Unavailability {
		return unavailability(outages, func(o account.Outage) bool {
			return o.Use != "" && o.Node == node && o.Has(kind)
		})
	}
	figures := OperationFigures{Kind: kind, Unavailable: atNode("")}
	var latencies []time.Duration
	isCalled := map[string]bool{}
	for _, o := range operations {
		isCalled[history.NodeOf(o)] = true
		switch o.Completed.Phase {
		case model.OK:
			figures.OK++
			latencies = append(latencies, o.Completed.T-o.Invoked.T)
		case model.Fail:
			figures.Failed++
		default:
			figures.Unknown++
		}
	}
	figures.Latency = latencyOf(latencies)
	for _, node := range in.LastMembers() {
		if isCalled[node] {
			figures.NodesUnavailable = append(figures.NodesUnavailable, NodeUnavailability{node, atNode(node)})
		}
	}
	return figures
}

// latencyOf sorts and summarizes times. It returns nil if there are none.
func latencyOf(times []time.Duration) *Latency {
	if len(times) == 0 {
		return nil
	}
	slices.Sort(times)
	return &Latency{
		P50: milliseconds(facts.Percentile(times, 50)), P95: milliseconds(facts.Percentile(times, 95)),
		P99: milliseconds(facts.Percentile(times, 99)), Max: milliseconds(times[len(times)-1]),
	}
}

// addFailovers measures the recovery from each fault on the leader.
func (f *Figures) addFailovers(in history.Input, outages []account.Outage) {
	elections := history.LeaderEvents(in.Events)
	row := in.Design().RowOfKind(facts.PersistentWrite)
	isStuck := slices.ContainsFunc(outages, func(o account.Outage) bool {
		return ofCluster(o) && o.Row == row && o.NeverRecovered
	})
	for _, fault := range in.Plan.Injections {
		next := sort.Search(len(elections), func(i int) bool { return elections[i].T > fault.At })
		if fault.Skipped != "" || !fault.Harms() || next == 0 {
			continue
		}
		leader := elections[next-1].Machine
		if leader == "" || !slices.Contains(fault.Machines, leader) {
			continue
		}
		write := firstWrite(in, row, fault.At)
		if write == nil && isStuck {
			f.FailedFailovers = append(f.FailedFailovers, fault.Text)
		}
		successor := slices.IndexFunc(elections[next:], func(e run.NodeEvent) bool { return e.Machine != leader })
		if successor < 0 {
			continue
		}
		elected := elections[next+successor].T
		// A wrong clock on the leader is not the fault that a later cut has made it lose the leadership to.
		hasOtherCause := slices.ContainsFunc(LeaderlessPeriods(in), func(v facts.Vacancy) bool {
			return v.Forced && v.Span.To == elected && v.Span.From != fault.At
		})
		if !hasOtherCause {
			f.Failovers = append(f.Failovers, Failover{
				At: milliseconds(fault.At), Text: fault.Text, Elected: milliseconds(elected - fault.At), Write: write,
			})
		}
	}
}

// firstWrite returns the time from a fault until a write of a row that was invoked after it was acknowledged, or nil.
// It leaves out the ephemeral writes of a system with one path.
func firstWrite(in history.Input, row account.Row, injected time.Duration) *float64 {
	first := facts.Never
	for _, o := range facts.InvokedFrom(countedIn(in).byRow[row], injected) {
		if o.Invoked.T > first {
			break
		}
		kind := in.Design().AnyKindOf(&o.Invoked)
		if kind != facts.EphemeralWrite && kind != facts.StoreWrite && account.Succeeded(o) {
			first = min(first, o.Completed.T)
		}
	}
	if first == facts.Never {
		return nil
	}
	return new(milliseconds(first - injected))
}

// convergenceOf returns Figures.Convergence.
func convergenceOf(in history.Input) *float64 {
	times := reach.TimesOf(in)
	ephemeral := in.Record(true)
	observed := reach.Of(in).Observed(true).Since(times.HealedAt)
	if times.HealedAt == 0 || reach.Unobserved(in, observed, times.HealedAt).Exists() {
		return nil
	}
	at := compare.ConvergedAt(in, observed, times)
	_, instances, _ := compare.Comparable(allowed.Of(in), observed, ephemeral.Actions, &conclude.Counter{})
	if instances == 0 || reach.Unobserved(in, observed, at).Exists() {
		return nil
	}
	return new(milliseconds(at - times.HealedAt))
}

// Values returns the figures that are worth comparing between runs, in a fixed order.
func (f Figures) Values() []Figure {
	var values []Figure
	add := func(value float64, unit string, lowerIsBetter bool, name string, arguments ...any) {
		values = append(values, Figure{
			Name: fmt.Sprintf(name, arguments...), Value: value, Unit: unit, LowerIsBetter: lowerIsBetter,
		})
	}
	for _, o := range f.Operations {
		if o.Latency != nil {
			add(o.Latency.P50, "ms", true, "%s_latency_p50_ms", o.Kind)
			add(o.Latency.P95, "ms", true, "%s_latency_p95_ms", o.Kind)
			add(o.Latency.P99, "ms", true, "%s_latency_p99_ms", o.Kind)
			add(o.Latency.Max, "ms", true, "%s_latency_max_ms", o.Kind)
		}
		add(float64(o.OK), "operations", false, "%s_ok_count", o.Kind)
		add(float64(o.Failed+o.Unknown), "operations", true, "%s_refused_count", o.Kind)
		never := o.Unavailable.NeverRecovered
		add(verdict.OrNever(o.Unavailable.Total, never), "ms", true, "%s_unavailable_total_ms", o.Kind)
		add(verdict.OrNever(o.Unavailable.Longest, never), "ms", true, "%s_unavailable_longest_ms", o.Kind)
	}
	var elected, written, unhealthy, removed *float64
	for _, failover := range f.Failovers {
		elected, written = larger(elected, &failover.Elected), larger(written, failover.Write)
	}
	if len(f.FailedFailovers) > 0 {
		written = new(verdict.Never)
	}
	for _, e := range f.Expiries {
		unhealthy, removed = larger(unhealthy, e.Unhealthy), larger(removed, e.Removed)
	}
	addTime := func(name string, ms *float64) {
		if ms != nil {
			add(*ms, "ms", true, "%s_ms", name)
		}
	}
	addTime("election", elected)
	addTime("first_election", f.FirstElection)
	addTime("failover", written)
	addTime("convergence", f.Convergence)
	addTime("expiry_unhealthy_max", unhealthy)
	addTime("expiry_removed_max", removed)
	return slices.Concat(values, f.harmValues(), f.Requests.values())
}

// larger returns the larger of two optional values.
func larger(a, b *float64) *float64 {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	if *b > *a {
		return b
	}
	return a
}

// milliseconds converts d, rounded to the microsecond.
func milliseconds(d time.Duration) float64 { return rounded(float64(d) / float64(time.Millisecond)) }

func rounded(ms float64) float64 { return math.Round(ms*1000) / 1000 }

func unlessZero(d time.Duration) *float64 {
	if d == 0 {
		return nil
	}
	return new(milliseconds(d))
}
