package lapse

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// This file follows the requests to a team's own consumers. Their lapses describe the user's plan, so they leave out
// the start of the applications and muster's closing steps.

// Requests holds the requests that count.
type Requests struct {
	// Sent are those to all consumers, sorted by their sending. Lapses are sorted by their start.
	Sent   applications.Requests
	Lapses []*account.Lapse
}

// OfRequests returns the requests of a run with their lapses, in each of which some or all to one consumer failed.
func OfRequests(in history.Input) Requests {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) (r Requests) {
		interval := cmp.Or(in.Scenario().Applications.Request, &model.Request{}).Interval()
		byConsumer := applications.RequestsOf(in.History)
		if len(byConsumer) == 0 {
			return r
		}
		lives := applications.LivesOf(in.History)
		for _, consumer := range slices.Sorted(maps.Keys(byConsumer)) {
			sent := byConsumer[consumer]
			counted := withoutRestarts(sent, lives[consumer], interval).SentDuring(applications.PlanPeriod(in.Run))
			r.Sent = append(r.Sent, counted...)
			for _, o := range counted.Outages(interval) {
				rest := sent.SentDuring(facts.Span{From: o.To, To: facts.Never})
				r.Lapses = append(r.Lapses, &account.Lapse{
					Row: account.RequestsRow, Kind: account.Failed, Place: account.AtConsumer, Viewer: consumer,
					From: o.From, To: o.To, Calls: account.Calls{Failed: len(o.Failed)},
					ToTheEnd: in.Run.ClosingBegan == 0 && len(rest) < 10 && in.End()-o.To < facts.LongOutage*2,
				})
			}
		}
		slices.SortStableFunc(r.Sent, func(a, b applications.Request) int { return cmp.Compare(a.From, b.From) })
		slices.SortStableFunc(r.Lapses, account.ByStart)
		return r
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
