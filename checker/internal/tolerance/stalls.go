package tolerance

import (
	"encoding/json"
	"slices"
	"time"

	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model/run"
)

// stalledWork is the rule of StalledWork. An assertion says in the detail waited_ms how long its work has been open.
//
//	a slow processor  |========|
//	the work               |<- waited_ms ->| fails its assertion, which is excused
func stalledWork(in history.Input) []rule[run.Assertion] {
	when := "it reports overdue work, and a fault has stalled that machine's goroutines, processor or disk meanwhile"
	return []rule[run.Assertion]{{when, func(a run.Assertion) bool {
		var details struct {
			WaitedMillis int32 `json:"waited_ms"`
		}
		if json.Unmarshal([]byte(a.Details), &details) != nil || details.WaitedMillis <= 0 {
			return false
		}
		since := a.T - time.Duration(details.WaitedMillis)*time.Millisecond
		return slices.ContainsFunc(in.Plan.Injections, func(s run.Injection) bool {
			feltSince := s.Until == 0 || s.Until+s.Delay >= since
			return s.Skipped == "" && stallsWork(s, in.Bounds) && slices.Contains(s.Machines, a.Machine) &&
				s.At <= a.T && feltSince
		})
	}}}
}

// briefDelay is the longest delay of a goroutine that is no stall. It is the default of preempt.
const briefDelay = 100 * time.Millisecond

// stallsWork reports whether a step has held up a goroutine for more than a moment, or may have.
func stallsWork(s run.Injection, bounds history.Bounds) bool {
	stallsGoroutines := s.Kind.Family() == run.SchedulingFamily && s.Delay > briefDelay
	stallsDisk := s.Kind.Family() == run.DiskFamily && !reach.ExcusesNothing(s, bounds)
	stalls := stallsGoroutines || s.Kind.Has(run.SlowsCPU) || stallsDisk
	return s.HadEffect && !s.Ends() && stalls
}
