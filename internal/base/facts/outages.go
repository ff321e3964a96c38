package facts

import (
	"slices"
	"sort"
	"strings"
	"time"

	"muster/internal/base/words"
	"muster/model"
)

// Noticeable is how long an operation may take before waiting for it counts as unavailability.
const Noticeable = time.Second

// InvokedFrom returns the operations that were invoked at or after a moment. They must be in the order of invocation.
func InvokedFrom(operations []*model.Operation, from time.Duration) []*model.Operation {
	return operations[sort.Search(len(operations), func(i int) bool { return operations[i].Invoked.T >= from }):]
}

// InvokedDuring is like InvokedFrom, for a period with both its ends.
func InvokedDuring(operations []*model.Operation, during Span) []*model.Operation {
	operations = InvokedFrom(operations, during.From)
	return operations[:sort.Search(len(operations), func(i int) bool { return operations[i].Invoked.T > during.To })]
}

// Outage is a period in which calls were made and none succeeded. It begins with the first call that failed or hung.
// It ends with the next success if that follows soon, or else with the last such call.
type Outage struct {
	Span Span
	// Calls counts the calls that were sent in the period, and failed or took at least a second.
	Calls int
}

// Among returns the calls that the outage counts, given the calls in which it was found.
func (o Outage) Among(calls []*model.Operation) []*model.Operation {
	failed := slices.DeleteFunc(slices.Clone(InvokedDuring(calls, o.Span)), prompt)
	return failed[:min(len(failed), o.Calls)]
}

// prompt reports whether a call succeeded without a noticeable wait.
func prompt(o *model.Operation) bool {
	return o.Completed.Phase == model.OK && o.Completed.T-o.Invoked.T < Noticeable
}

const (
	// An outage needs enoughCalls over a second, or fewCalls over LongOutage. Less says nothing about a node.
	enoughCalls, fewCalls = 5, 3
	LongOutage            = 5 * time.Second
	// idleGap is the longest time without any call within an outage. recoveryGap is the longest such time before the
	// success that ends it.
	idleGap, recoveryGap = 5 * time.Second, 2 * time.Second
)

// OutagesOf finds the outages of a second or more among calls that are sorted by invocation.
func OutagesOf(calls []*model.Operation) (all []Outage) {
	var successes []time.Duration
	for _, o := range calls {
		if o.Completed.Phase == model.OK {
			successes = append(successes, o.Completed.T)
		}
	}
	slices.Sort(successes)
	var open Outage
	success := Never // the first one after the open outage began
	finish := func() {
		tried := min(open.Span.To, success) - open.Span.From
		if success-open.Span.To <= recoveryGap {
			open.Span.To = success
		}
		if open.Calls >= enoughCalls && tried >= Noticeable || open.Calls >= fewCalls && tried >= LongOutage {
			all = append(all, open)
		}
	}
	for _, o := range calls {
		if prompt(o) {
			continue
		}
		if open.Calls == 0 || o.Invoked.T >= success || o.Invoked.T-open.Span.To > idleGap {
			finish()
			open, success = Outage{Span: Span{o.Invoked.T, o.Invoked.T}}, Never
			if next, _ := slices.BinarySearch(successes, o.Invoked.T+1); next < len(successes) {
				success = successes[next]
			}
		}
		open.Calls++
		open.Span.To = max(open.Span.To, o.Completed.T)
	}
	finish()
	return all
}

// NodeOutages returns the outages of each node that was called, and the sorted names of the called nodes.
func NodeOutages(calls []*model.Operation) (map[string][]Outage, []string) {
	asked, names := Grouped(calls, func(o *model.Operation) string { return o.Invoked.Node }, strings.Compare)
	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	outages := map[string][]Outage{}
	for _, node := range names {
		outages[node] = OutagesOf(asked[node])
	}
	return outages, words.SortedNames(names)
}
