package measure

import (
	"iter"
	"slices"
	"sort"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/lapse"
	"muster/model/run"
)

// Failover is the time that recovery from a fault on the leader took.
type Failover struct {
	// At is when the fault was injected. Text describes it.
	At   float64 `json:"at_ms"`
	Text string  `json:"text"`
	// Elected is the time from the fault until another node logged that it is leader.
	Elected float64 `json:"elected_ms"`
	// Write is the time from the fault until the first node served writes through the leader again. It is nil if
	// none did, or if no such write failed or waited.
	Write *float64 `json:"write_ms,omitempty"`
}

// failoversOf measures the recovery from each fault on the leader.
func failoversOf(in history.Input) (all []Failover) {
	elections := history.LeaderEvents(in.Events)
	for fault, next := range faultsOnLeaders(in) {
		leader := elections[next-1].Machine
		successor := slices.IndexFunc(elections[next:], func(e run.NodeEvent) bool { return e.Machine != leader })
		if successor < 0 {
			continue
		}
		elected := elections[next+successor].T
		// A wrong clock on the leader is not the fault that a later cut has made it lose the leadership to.
		hasOtherCause := slices.ContainsFunc(lapse.Vacancies(in), func(v facts.Vacancy) bool {
			return v.Forced && v.Span.To == elected && v.Span.From != fault.At
		})
		if !hasOtherCause {
			all = append(all, Failover{
				At: milliseconds(fault.At), Text: fault.Text, Elected: milliseconds(elected - fault.At),
				Write: firstWrite(in, leader, fault.At),
			})
		}
	}
	return all
}

// faultsOnLeaders yields each fault that hit the leader, with the index of the next election.
func faultsOnLeaders(in history.Input) iter.Seq2[run.Injection, int] {
	return func(yield func(run.Injection, int) bool) {
		elections := history.LeaderEvents(in.Events)
		for _, fault := range in.Plan.Injections {
			next := sort.Search(len(elections), func(i int) bool { return elections[i].T > fault.At })
			hitsLeader := next > 0 && slices.Contains(fault.Machines, elections[next-1].Machine)
			if fault.Skipped == "" && fault.Harms() && hitsLeader && !yield(fault, next) {
				return
			}
		}
	}
}

// needsLeader reports whether a lapse has writes that go through the leader.
func needsLeader(l *account.Lapse) bool {
	return l.Has(facts.PersistentWrite) || l.Has(facts.MetadataUpdate) || l.Has(account.Probe)
}

// firstWrite returns Failover.Write.
func firstWrite(in history.Input, leader string, fault time.Duration) *float64 {
	first := facts.Never
	for _, l := range lapse.OfCalls(in) {
		isOfOthers := l.Place == account.AtNode && l.Viewer != leader && needsLeader(l)
		if isOfOthers && l.Calls.ServedBefore < fault+facts.Noticeable && l.Calls.ServedAfter > fault {
			first = min(first, l.Calls.ServedAfter)
		}
	}
	if first == facts.Never {
		return nil
	}
	return new(milliseconds(first - fault))
}
