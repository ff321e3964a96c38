package applications

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/model"
)

// Request is a request that muster has sent to a consumer. It lasts from its sending to its response.
type Request struct {
	facts.Span
	// Status is 0 without a response. Error is empty for a success, and Body is the start of a failure's response.
	Status      int
	Error, Body string
}

// Failed reports whether the request did not succeed.
func (r Request) Failed() bool { return r.Error != "" }

// Failure describes a failed request: "status 502: no provider".
func (r Request) Failure() string {
	if r.Body == "" {
		return r.Error
	}
	return r.Error + ": " + r.Body
}

// Requests are requests to one consumer, in the order of their sending.
type Requests []Request

// RequestsOf returns the requests to each consumer.
func RequestsOf(h model.History) map[string]Requests {
	all := map[string]Requests{}
	for _, r := range h.Records {
		if r.Call == model.Requested {
			during := facts.Span{From: r.T - r.Took, To: r.T}
			all[r.Client] = append(all[r.Client], Request{Span: during, Status: r.Status, Error: r.Error, Body: r.Body})
		}
	}
	for _, requests := range all {
		slices.SortStableFunc(requests, func(a, b Request) int { return cmp.Compare(a.From, b.From) })
	}
	return all
}

// SentDuring returns the requests that were sent in a period, without its end.
func (all Requests) SentDuring(period facts.Span) Requests {
	all = all[sort.Search(len(all), func(i int) bool { return all[i].From >= period.From }):]
	return all[:sort.Search(len(all), func(i int) bool { return all[i].From >= period.To })]
}

// Failures returns the requests that failed.
func (all Requests) Failures() (failed Requests) {
	for _, r := range all {
		if r.Failed() {
			failed = append(failed, r)
		}
	}
	return failed
}

// FirstSuccess returns when the first successful request had its response, or facts.Never.
func (all Requests) FirstSuccess() time.Duration {
	if at := slices.IndexFunc(all, func(r Request) bool { return !r.Failed() }); at >= 0 {
		return all[at].To
	}
	return facts.Never
}

// FirstStart returns how long a consumer's first life may have taken to serve a request. That time is known only to the
// interval between two requests. It is facts.Never if none succeeded.
func (all Requests) FirstStart(first Life, interval time.Duration) time.Duration {
	if ready := all.FirstSuccess(); ready != facts.Never {
		return ready - first.From + interval
	}
	return facts.Never
}

// Outage is a series of failed requests to one consumer. Others may have succeeded meanwhile, as they do if one of two
// providers is dead. It lasts from the sending of its first failure until the request after its last was due.
type Outage struct {
	facts.Span
	Failed Requests
}

// OutageGap returns the longest time between two failures of one Outage, for requests that are sent at an interval.
func OutageGap(interval time.Duration) time.Duration { return max(3*time.Second, 10*interval) }

// Outages groups the failures among requests that are sent at an interval.
func (all Requests) Outages(interval time.Duration) (outages []Outage) {
	for _, r := range all.Failures() {
		if len(outages) == 0 || r.From-outages[len(outages)-1].To > OutageGap(interval) {
			outages = append(outages, Outage{Span: facts.Span{From: r.From}})
		}
		last := &outages[len(outages)-1]
		last.To = r.From + interval
		last.Failed = append(last.Failed, r)
	}
	return outages
}
