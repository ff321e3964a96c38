package measure

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// This file decides where an outage begins and ends. Nothing else does. All calls are sorted by their invocation.

// outageFinder finds the outages of one run.
type outageFinder struct {
	in     history.Input
	design account.Design
	// faults and remedies are the times at which steps began and ended, in order.
	faults, remedies []time.Duration
}

func newOutageFinder(in history.Input) *outageFinder {
	f := &outageFinder{in: in, design: in.Design()}
	for _, s := range stepsOf(in) {
		f.faults = append(f.faults, s.during.From)
		f.remedies = append(f.remedies, s.during.To)
	}
	slices.Sort(f.remedies)
	return f
}

// among returns the outages among some calls, each from its first troubled call.
func (f *outageFinder) among(calls []*model.Operation) (all []account.Outage) {
	if !slices.ContainsFunc(calls, troubled) {
		return nil
	}
	gaps, lastSuccess := gapsBetweenSuccesses(calls)
	for _, gap := range gaps {
		inside := selected(facts.InvokedDuring(calls, gap), func(o *model.Operation) bool {
			isInside := o.Invoked.T < gap.To || o.Completed.T == gap.To
			return isInside && troubled(o)
		})
		if len(inside) > 0 {
			all = append(all, f.outage(gap, inside, gap.To > lastSuccess))
		}
	}
	return all
}

// outage returns the outage in a gap with some troubled calls.
func (f *outageFinder) outage(gap facts.Span, calls []*model.Operation, isOngoing bool) account.Outage {
	o := account.Outage{
		From: gap.From, To: gap.To, Troubled: calls, Calls: len(calls), HasFewCalls: areFew(calls, gap),
		IsOngoing: isOngoing, TriedAt: nodesOf(calls),
	}
	for _, call := range calls {
		if kind := f.design.AnyKindOf(&call.Invoked); kind != "" && !o.Has(kind) {
			o.Kinds = append(o.Kinds, kind)
		}
	}
	slices.SortFunc(o.Kinds, func(a, b facts.Kind) int {
		return cmp.Or(cmp.Compare(slices.Index(facts.Kinds, a), slices.Index(facts.Kinds, b)), cmp.Compare(a, b))
	})
	return o
}

// gapsBetweenSuccesses returns the periods without a success, and when the last success ended. A gap opens with the
// first call after a success that fails before the next success, or waits for a second or more. It closes at the next
// success, or else at the last failure.
//
//	ok  [--]                    [--]
//	               [--- given up
//	                  [---- given up
//	gap            [===============]
func gapsBetweenSuccesses(calls []*model.Operation) (all []facts.Span, lastSuccess time.Duration) {
	byEnd := slices.Clone(calls)
	slices.SortStableFunc(byEnd, func(a, b *model.Operation) int { return cmp.Compare(a.Completed.T, b.Completed.T) })
	var givenUp time.Duration
	from := facts.Never // the start of the open gap, if there is one
	closeAt := func(to time.Duration) {
		// The first call since the last success has been waiting throughout.
		since := facts.InvokedFrom(calls, lastSuccess)
		if len(since) > 0 && to-since[0].Invoked.T >= facts.Noticeable {
			from = min(from, since[0].Invoked.T)
		}
		if from < to {
			all = append(all, facts.Span{From: from, To: to})
		}
	}
	for _, o := range byEnd {
		switch {
		case account.Succeeded(o):
			closeAt(o.Completed.T)
			lastSuccess = o.Completed.T
			from = facts.Never
		case o.Invoked.T >= lastSuccess:
			from = min(from, o.Invoked.T)
			givenUp = o.Completed.T
		}
	}
	closeAt(givenUp)
	return all, lastSuccess
}

// areFew returns Outage.HasFewCalls for the troubled calls of a period.
func areFew(calls []*model.Operation, period facts.Span) bool {
	const manyCalls, someCalls = 5, 3
	tried := min(lastEnd(calls), period.To) - period.From
	isDense := len(calls) >= manyCalls && tried >= facts.Noticeable
	isLong := len(calls) >= someCalls && tried >= facts.LongOutage
	return !isDense && !isLong
}

func lastEnd(calls []*model.Operation) (last time.Duration) {
	for _, o := range calls {
		last = max(last, o.Completed.T)
	}
	return last
}

// aligned is like among, but takes the faults into account. An outage begins with its fault, and it does not bridge a
// time in which a fault ended while nobody called.
func (f *outageFinder) aligned(calls []*model.Operation) (all []account.Outage) {
	for _, whole := range f.among(calls) {
		for _, o := range f.splitAtIdleRemedies(whole) {
			o.From = f.startOf(o, calls)
			all = append(all, o)
		}
	}
	return all
}

// startOf returns when the fault began with which an outage began, or else the outage's own start.
func (f *outageFinder) startOf(o account.Outage, calls []*model.Operation) time.Duration {
	firstEnd := slices.MinFunc(o.Troubled, func(a, b *model.Operation) int {
		return cmp.Compare(a.Completed.T, b.Completed.T)
	}).Completed.T
	first, _ := slices.BinarySearch(f.faults, o.From-facts.Noticeable+1)
	for _, fault := range f.faults[first:] {
		if fault >= min(o.From+facts.Noticeable, o.To) || fault > firstEnd {
			break
		}
		// Calls that were open when the fault came fail too. A call that was served after it shows that it stopped
		// nothing.
		if fault >= o.From || len(facts.InvokedDuring(calls, facts.Span{From: fault, To: o.From - 1})) == 0 {
			return fault
		}
	}
	return o.From
}

// splitAtIdleRemedies divides an outage wherever nobody called for a long time in which a step ended, and another
// began. Without a new one, the next failure shows that the outage has lasted.
func (f *outageFinder) splitAtIdleRemedies(o account.Outage) (parts []account.Outage) {
	first := 0
	from := o.From
	tried := o.From
	for i, call := range o.Troubled {
		next, _ := slices.BinarySearch(f.remedies, tried)
		hasRemedy := next < len(f.remedies) && f.remedies[next] < call.Invoked.T
		fault, _ := slices.BinarySearch(f.faults, tried)
		hasFault := fault < len(f.faults) && f.faults[fault] <= call.Completed.T
		if hasRemedy && hasFault && call.Invoked.T-tried >= facts.LongOutage && i > first {
			part := f.outage(facts.Span{From: from, To: tried}, o.Troubled[first:i], false)
			part.EndsUnseen = true
			parts = append(parts, part)
			first = i
			from = call.Invoked.T
		}
		tried = max(tried, call.Completed.T)
	}
	if first == 0 {
		return []account.Outage{o}
	}
	return append(parts, f.outage(facts.Span{From: from, To: o.To}, o.Troubled[first:], o.IsOngoing))
}

// withoutIdleEnds ends outages with their last failures, if the next call came long after. Clients leave a node that
// fails, and their return says nothing about when it recovered.
func withoutIdleEnds(all []account.Outage) []account.Outage {
	for i, o := range all {
		if tried := lastEnd(o.Troubled); o.To-tried >= facts.LongOutage {
			all[i].To = tried
			all[i].EndsUnseen = true
		}
	}
	return all
}
