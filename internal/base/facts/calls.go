package facts

import (
	"cmp"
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

// FoundNoInstance reports whether a heartbeat learned that its instance is unknown, as it must after an expiry. That is
// neither a success nor a sign of an outage. Older histories show it only by the status, and only for Nacos's API.
func FoundNoInstance(o *model.Operation) bool {
	isAnswered := o.Completed.Phase == model.Fail && o.Completed.Status/100 == 2
	isUnknown := o.Completed.NotRegistered || isAnswered
	return o.Invoked.Call == model.Heartbeat && isUnknown
}

// Outage is one of Gaps in which enough calls were made to show that the nodes did not serve.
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

// An outage needs enoughCalls over a second, or fewCalls over LongOutage. Less says nothing about a node.
const (
	enoughCalls, fewCalls = 5, 3
	LongOutage            = 5 * time.Second
)

// Gaps returns the periods without a success among calls that are sorted by invocation. A gap opens with the first
// call after a success that fails before the next success, or waits for a second or more. It closes at the next
// success, or else at the last failure.
//
//	ok  [--]                    [--]
//	               [--- given up
//	                  [---- given up
//	gap            [===============]
func Gaps(calls []*model.Operation) (all []Span) {
	calls = slices.DeleteFunc(slices.Clone(calls), FoundNoInstance)
	byEnd := slices.Clone(calls)
	slices.SortStableFunc(byEnd, func(a, b *model.Operation) int { return cmp.Compare(a.Completed.T, b.Completed.T) })
	var lastSuccess, givenUp time.Duration
	from := Never // the start of the open gap, if there is one
	closeAt := func(to time.Duration) {
		// The first call since the last success has been waiting throughout.
		if since := InvokedFrom(calls, lastSuccess); len(since) > 0 && to-since[0].Invoked.T >= Noticeable {
			from = min(from, since[0].Invoked.T)
		}
		if from < to {
			all = append(all, Span{From: from, To: to})
		}
	}
	for _, o := range byEnd {
		switch {
		case o.Completed.Phase == model.OK:
			closeAt(o.Completed.T)
			lastSuccess = o.Completed.T
			from = Never
		case o.Invoked.T >= lastSuccess:
			from = min(from, o.Invoked.T)
			givenUp = o.Completed.T
		}
	}
	closeAt(givenUp)
	return all
}

// OutagesOf finds the outages among calls that are sorted by invocation.
func OutagesOf(calls []*model.Operation) (all []Outage) {
	for _, gap := range Gaps(calls) {
		outage := Outage{Span: gap}
		var tried time.Duration
		for _, o := range InvokedDuring(calls, gap) {
			isInside := o.Invoked.T < gap.To || o.Completed.T == gap.To
			if isInside && !prompt(o) {
				outage.Calls++
				tried = max(tried, min(o.Completed.T, gap.To)-gap.From)
			}
		}
		isDense := outage.Calls >= enoughCalls && tried >= Noticeable
		isLong := outage.Calls >= fewCalls && tried >= LongOutage
		if isDense || isLong {
			all = append(all, outage)
		}
	}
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
