package measure

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// This file measures the requests to a team's own consumers. No fault excuses a failure here. But the figures describe
// the user's plan, so they leave out the start of the applications and muster's closing steps.

// RequestFigures describe the requests to all consumers.
type RequestFigures struct {
	OK     int `json:"ok_count"`
	Failed int `json:"failed_count"`
	// Latency covers the successful requests. It is nil if there are none.
	Latency *Latency `json:"latency,omitempty"`
	// Failing holds the periods in which requests to one consumer failed, although others may have succeeded.
	Failing Unavailability `json:"failing"`
}

// consumerOutage is an outage with its consumer.
type consumerOutage struct {
	applications.Outage
	consumer string
	// toTheEnd is set if requests still failed when the run ended.
	toTheEnd bool
}

// countedRequests are the requests that figures describe.
type countedRequests struct {
	// all are those to all consumers, sorted by their sending. outages are sorted by their start.
	all      applications.Requests
	outages  []consumerOutage
	interval time.Duration
}

func requestsOf(in history.Input) countedRequests {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) (c countedRequests) {
		c.interval = cmp.Or(in.Scenario().Applications.Request, &model.Request{}).Interval()
		byConsumer := applications.RequestsOf(in.History)
		if len(byConsumer) == 0 {
			return c
		}
		lives := applications.LivesOf(in.History)
		for _, consumer := range slices.Sorted(maps.Keys(byConsumer)) {
			sent := byConsumer[consumer]
			counted := withoutRestarts(sent, lives[consumer], c.interval).SentDuring(applications.PlanPeriod(in.Run))
			c.all = append(c.all, counted...)
			for _, o := range counted.Outages(c.interval) {
				rest := sent.SentDuring(facts.Span{From: o.To, To: facts.Never})
				toTheEnd := in.Run.ClosingBegan == 0 && len(rest) < 10 && in.End()-o.To < facts.LongOutage*2
				c.outages = append(c.outages, consumerOutage{o, consumer, toTheEnd})
			}
		}
		slices.SortStableFunc(c.all, func(a, b applications.Request) int { return cmp.Compare(a.From, b.From) })
		slices.SortStableFunc(c.outages, func(a, b consumerOutage) int { return cmp.Compare(a.From, b.From) })
		return c
	})
}

// withoutRestarts omits the requests that a consumer failed after a restart, for as long as its first start took. A
// restart after the consumer's own exit forgives nothing.
func withoutRestarts(
	sent applications.Requests, lives []applications.Life, interval time.Duration,
) applications.Requests {
	if len(lives) == 0 || sent.FirstSuccess() == facts.Never {
		return sent
	}
	allowance := sent.FirstStart(lives[0], interval)
	kept := slices.Clone(sent)
	for n, l := range lives[1:] {
		until := min(l.From+allowance, sent.SentDuring(l.Span).FirstSuccess())
		if lives[n].Cause != model.StoppedByExit {
			kept = slices.DeleteFunc(kept, func(r applications.Request) bool {
				return r.Failed() && l.From <= r.To && r.From < until
			})
		}
	}
	return kept
}

// requestFigures returns nil for a run without requests.
func requestFigures(in history.Input) *RequestFigures {
	counted := requestsOf(in)
	if len(counted.all) == 0 {
		return nil
	}
	f := &RequestFigures{Failed: len(counted.all.Failures())}
	f.OK = len(counted.all) - f.Failed
	var latencies []time.Duration
	for _, r := range counted.all {
		if !r.Failed() {
			latencies = append(latencies, r.Length())
		}
	}
	f.Latency = latencyOf(latencies)
	for _, o := range counted.outages {
		f.Failing.add(o.Span)
		f.Failing.NeverRecovered = f.Failing.NeverRecovered || o.toTheEnd
	}
	return f
}

// values returns the part of Figures.Values that is about requests.
func (f *RequestFigures) values() []Figure {
	if f == nil {
		return nil
	}
	never := f.Failing.NeverRecovered
	values := []Figure{
		{"request_failed_count", float64(f.Failed), "operations", true},
		{"request_outage_total_ms", verdict.OrNever(f.Failing.Total, never), "ms", true},
		{"request_outage_longest_ms", verdict.OrNever(f.Failing.Longest, never), "ms", true},
	}
	if f.Latency != nil {
		values = append(values, Figure{"request_latency_p50_ms", f.Latency.P50, "ms", true},
			Figure{"request_latency_p99_ms", f.Latency.P99, "ms", true})
	}
	return values
}

// ofRequests returns a measure that needs requests.
func ofRequests(measure func(history.Input, countedRequests, *verdict.Impact) conclude.Doubt) measureFunc {
	return func(in history.Input, i *verdict.Impact) conclude.Doubt {
		switch counted := requestsOf(in); {
		case len(counted.all) > 0:
			return measure(in, counted, i)
		case in.Scenario().Applications.Request != nil:
			return conclude.Doubtf(verdict.CauseNothingToJudge, "no request was sent to a running consumer")
		}
		return notMeasurable("muster sent no requests to a consumer; give one with --request, or applications.request")
	}
}

// ofOwnClients returns a measure of the calls of muster's own clients. Beside applications, these only show whether the
// registry works.
func ofOwnClients(measure measureFunc) measureFunc {
	return func(in history.Input, i *verdict.Impact) conclude.Doubt {
		if in.HasApplications() {
			return notMeasurable("muster does not see the calls of applications to the registry; " +
				"give --request, and use failed_calls, request_outage or request_latency")
		}
		return measure(in, i)
	}
}

// failedCalls counts the failed requests in a run with applications, and otherwise the failed calls of the clients.
func failedCalls(in history.Input, i *verdict.Impact) conclude.Doubt {
	if in.HasApplications() {
		return ofRequests(failedRequests)(in, i)
	}
	return failuresOf("call", facts.Kinds...)(in, i)
}

func failedRequests(_ history.Input, counted countedRequests, i *verdict.Impact) conclude.Doubt {
	for _, o := range counted.outages {
		i.Value += float64(len(o.Failed))
		i.AtLeast = i.AtLeast || o.toTheEnd
	}
	if len(counted.outages) > 0 {
		first := counted.outages[0]
		i.Worst = &verdict.Evidence{T: first.From, Node: first.consumer, Text: fmt.Sprintf(
			"the first was a request to %s at %s (%s)", first.consumer, words.Tenths(first.From),
			first.Failed[0].Failure())}
	}
	return conclude.Doubt{}
}

func requestOutage(_ history.Input, counted countedRequests, i *verdict.Impact) conclude.Doubt {
	for _, o := range counted.outages {
		i.AtLeast = i.AtLeast || o.toTheEnd
		raise(i, o.Length(), func() verdict.Evidence {
			return verdict.Evidence{T: o.From, Node: o.consumer, Text: fmt.Sprintf("%s to %s failed from %s to %s",
				words.Counted(len(o.Failed), "request"), o.consumer, words.Tenths(o.From), words.Tenths(o.To))}
		})
	}
	return conclude.Doubt{}
}

func requestLatency(_ history.Input, counted countedRequests, i *verdict.Impact) conclude.Doubt {
	served := slices.DeleteFunc(slices.Clone(counted.all), applications.Request.Failed)
	if len(served) == 0 {
		return conclude.Doubtf(verdict.CauseNothingToJudge, "no request succeeded")
	}
	slices.SortStableFunc(served, func(a, b applications.Request) int { return cmp.Compare(a.Length(), b.Length()) })
	r := facts.Percentile(served, 99)
	raise(i, r.Length(), func() verdict.Evidence {
		return verdict.Evidence{T: r.From, Text: fmt.Sprintf("that is the latency of the request at %s, among %d",
			words.Tenths(r.From), len(served))}
	})
	return conclude.Doubt{}
}

// addRequests adds the requests to the table of a run that has any. They belong to no node, so the first side has those
// of the period. After has all later ones of the plan.
func addRequests(in history.Input, table *account.Table) {
	counted := requestsOf(in)
	if len(counted.all) == 0 || len(table.Sides) == 0 {
		return
	}
	table.Requests = counted.during(facts.Span{To: facts.Never})
	table.Sides[0].Requests = counted.during(table.Sides[0].Span())
	if table.After != nil {
		table.After.Requests = counted.during(table.After.Span())
	}
}

// addEnds adds the applications to a table that ended in another way than they were asked to.
func addEnds(in history.Input, table *account.Table) {
	for _, r := range in.History.Records {
		switch {
		case r.Call == model.ProgramKilled:
			table.Killed = append(table.Killed, r.Client)
		case r.Call == model.ProgramStopped && slices.Contains(r.Names, model.StoppedByExit):
			if in.Scenario().Applications.RestartOnExit {
				table.Exited = append(table.Exited, r.Client)
			}
		}
	}
}

// during counts the requests that were sent in a period.
func (c countedRequests) during(period facts.Span) *account.Requests {
	sent := c.all.SentDuring(period)
	r := &account.Requests{Sent: len(sent), Failed: len(sent.Failures())}
	for _, o := range c.outages {
		if len(o.Failed.SentDuring(period)) > 0 {
			r.Outage = max(r.Outage, clipped(o.Span, period).Length())
		}
	}
	return r
}
