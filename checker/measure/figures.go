package measure

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/lapse"
	"muster/checker/verdict"
	"muster/model"
)

// FiguresFormat is the version of figures.json and of baselines that this code writes. A figure that changes its
// meaning needs a new one, and an entry in checker/upgrade.go.
const FiguresFormat = 5

// Figures are the measurements of one run, stored in figures.json. Times without a unit are in milliseconds.
type Figures struct {
	Format int `json:"format"`
	// Failovers has an entry for each fault on the leader after which another node was elected.
	Failovers []Failover `json:"failovers,omitempty"`
	// Living is the number of live instances that were checked.
	Living int `json:"living_instances_count,omitempty"`
	// MissedRate is nil unless the clients never reached the load's rate.
	MissedRate *MissedRate `json:"missed_rate,omitempty"`
	// LostOverrides are sorted by when they were set.
	LostOverrides []LostOverride `json:"lost_overrides,omitempty"`
	// Paths is the table with which results open.
	Paths *account.Table `json:"paths,omitempty"`
	// Account holds the lapses, the harms, and what was not checked or not observed.
	Account *account.Account `json:"account,omitempty"`
	// Impacts has an entry for each impact that the run shows, in the order of ImpactNames. Those of the subscribers
	// and of each zone follow.
	Impacts []verdict.Impact `json:"impacts,omitempty"`
	// Values are the figures that are worth comparing between runs, in a fixed order.
	Values []Figure `json:"values,omitempty"`
}

// Measure returns the figures of a run whose lapses some verdicts have judged. What did not happen is left out.
func Measure(in history.Input, verdicts []verdict.Verdict) Figures {
	markMisses(in, verdicts)
	lapses := lapse.All(in)
	t := newTabulator(in, lapses)
	f := Figures{
		Format: FiguresFormat, Failovers: failoversOf(in), Living: lapse.OfLists(in).Living,
		MissedRate: MissedRateOf(in), LostOverrides: lostOverrides(in), Paths: t.table(),
	}
	isWorst := map[*account.Lapse]bool{}
	for _, i := range impactsOf(in) {
		f.Impacts = append(f.Impacts, i.Impact)
		isWorst[longest(i.lapses)] = true
	}
	f.Account = &account.Account{
		Lapses: stored(lapses, t.isShown, isWorst), Harms: harmsOf(in, lapses, t.isShown), Unjudged: lapse.Unjudged(in),
		Unobserved: unobservedIn(in), Waits: waitsOf(in),
	}
	for _, s := range in.Plan.Injections {
		name := strings.TrimSuffix(fmt.Sprintf("%s of %s", s.Kind, strings.Join(s.Machines, ", ")), " of ")
		if s.Assumed && !slices.Contains(f.Account.Assumed, name) {
			f.Account.Assumed = append(f.Account.Assumed, name)
		}
	}
	f.Values = valuesOf(in, f)
	return f
}

// stored returns Account.Lapses. A partition leaves thousands of instances wrong at a node, which all end with the
// heal.
func stored(lapses []*account.Lapse, isShown, isWorst map[*account.Lapse]bool) (kept []*account.Lapse) {
	coveredUntil := map[string]time.Duration{}
	for _, l := range lapses {
		isNeeded := l.IsOfCalls() || isWorst[l]
		if !l.IsOfCalls() && isHarm(l) {
			key := fmt.Sprint(sortOf(l), l.Viewer, l.Nodes, isShown[l])
			isNeeded = isNeeded || l.To > coveredUntil[key] || l.Length() > l.To-l.From
			coveredUntil[key] = max(coveredUntil[key], l.To)
		}
		if isNeeded {
			kept = append(kept, detached(l))
		}
	}
	return kept
}

// detached returns a copy of a lapse as it is stored, which keeps no history in memory. It returns nil for nil.
func detached(l *account.Lapse) *account.Lapse {
	if l == nil {
		return nil
	}
	c := *l
	c.Calls.Troubled, c.Listing.Last = nil, nil
	return &c
}

// where returns the lapses that a test accepts.
func where(lapses []*account.Lapse, accepts func(*account.Lapse) bool) (some []*account.Lapse) {
	for _, l := range lapses {
		if accepts(l) {
			some = append(some, l)
		}
	}
	return some
}

// longest returns the first of the longest lapses, or nil.
func longest(lapses []*account.Lapse) *account.Lapse {
	if len(lapses) == 0 {
		return nil
	}
	return slices.MaxFunc(lapses, account.ByLength)
}

// waitsOf returns Account.Waits.
func waitsOf(in history.Input) (all []account.Waits) {
	design := in.Design()
	for _, kind := range []facts.Kind{facts.EphemeralWrite, facts.EphemeralRead} {
		isStuck := slices.ContainsFunc(lapse.Unrecovered(in), func(l *account.Lapse) bool { return l.Has(kind) })
		ofLoad := facts.Selected(lapse.ByRow(in)[design.RowOfKind(kind)], func(o *model.Operation) bool {
			return design.AnyKindOf(&o.Invoked) == kind && !model.IsSteady(o.Invoked.Client)
		})
		byClient, clients := facts.Grouped(ofLoad, func(o *model.Operation) string { return o.Invoked.Client },
			strings.Compare)
		waits := account.Waits{Kind: kind}
		for _, client := range clients {
			switch own := lapse.OfOneClient(in, byClient[client]); {
			case len(own) == 0:
				waits.Spared++
			case isStuck && own[len(own)-1].Calls.IsOngoing:
				waits.Stuck++
			default:
				waits.Longest = append(waits.Longest, longest(own).Length())
			}
		}
		slices.Sort(waits.Longest)
		if len(clients) > 0 {
			all = append(all, waits)
		}
	}
	return all
}

// callsByKind returns the finished calls, by their kind.
func callsByKind(in history.Input) map[facts.Kind][]*model.Operation {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) map[facts.Kind][]*model.Operation {
		design := in.Design()
		byKind, _ := facts.Grouped(lapse.Finished(in), func(o *model.Operation) facts.Kind {
			return design.AnyKindOf(&o.Invoked)
		}, cmp.Compare[facts.Kind])
		return byKind
	})
}

// milliseconds converts d, rounded to the microsecond.
func milliseconds(d time.Duration) float64 { return rounded(float64(d) / float64(time.Millisecond)) }

func rounded(ms float64) float64 { return math.Round(ms*1000) / 1000 }

func fromMilliseconds(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }
