package facts

import (
	"sort"
	"time"

	"muster/model"
)

// Noticeable is how long an operation may take before waiting for it counts as unavailability.
const Noticeable = time.Second

// LongOutage is how long an outage must last to be more than an ordinary failover or a few retries.
const LongOutage = 5 * time.Second

// InvokedFrom returns the operations that were invoked at or after a moment. They must be in the order of invocation.
func InvokedFrom(operations []*model.Operation, from time.Duration) []*model.Operation {
	return operations[sort.Search(len(operations), func(i int) bool { return operations[i].Invoked.T >= from }):]
}

// InvokedDuring is like InvokedFrom, for a period with both its ends.
func InvokedDuring(operations []*model.Operation, during Span) []*model.Operation {
	operations = InvokedFrom(operations, during.From)
	return operations[:sort.Search(len(operations), func(i int) bool { return operations[i].Invoked.T > during.To })]
}

// Selected returns the calls that a test accepts.
func Selected(calls []*model.Operation, accepts func(*model.Operation) bool) (some []*model.Operation) {
	for _, o := range calls {
		if accepts(o) {
			some = append(some, o)
		}
	}
	return some
}

// LastEnd returns when the last of some calls ended.
func LastEnd(calls []*model.Operation) (last time.Duration) {
	for _, o := range calls {
		last = max(last, o.Completed.T)
	}
	return last
}

// Took returns the period from the invocation of a call to its end.
func Took(o *model.Operation) Span { return Span{o.Invoked.T, max(o.Invoked.T, o.Completed.T)} }

// IsCutShort reports whether muster itself left a call without an answer, so that it says nothing about the registry:
// its client closed the connection or canceled it, or the run ended at a time. A call that was slow by then has failed.
func IsCutShort(o *model.Operation, end time.Duration) bool {
	wasOpenAtEnd := o.Completed.Phase == model.Unknown && o.Completed.T >= end
	wasInterrupted := wasOpenAtEnd || o.Completed.Canceled
	wasJustSent := wasInterrupted && o.Completed.T-o.Invoked.T < Noticeable
	return wasJustSent || o.Completed.Error == model.ClosedConnection
}

// FoundNoInstance reports whether a heartbeat learned that its instance is unknown, as it must after an expiry. That is
// neither a success nor a sign of an outage. Nacos's API says so in an answer with a status of success.
func FoundNoInstance(o *model.Operation) bool {
	isAnswered := o.Completed.Phase == model.Fail && o.Completed.Status/100 == 2
	isUnknown := o.Completed.NotRegistered || isAnswered
	return o.Invoked.Call == model.Heartbeat && isUnknown
}
