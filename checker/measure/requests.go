package measure

import (
	"cmp"
	"fmt"
	"slices"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/lapse"
	"muster/checker/verdict"
	"muster/model/words"
)

// This file measures the impacts that the requests to a team's own consumers show.

// ofRequests returns a measure that needs requests.
func ofRequests(measure func(lapse.Requests, *measurement) conclude.Doubt) measureFunc {
	return func(in history.Input, i *measurement) conclude.Doubt {
		switch counted := lapse.OfRequests(in); {
		case len(counted.Sent) > 0:
			return measure(counted, i)
		case in.Scenario().Applications.Request != nil:
			return conclude.Doubtf(verdict.CauseNothingToJudge, "no request was sent to a running consumer")
		}
		return notMeasurable("muster sent no requests to a consumer; give one with --request, or applications.request")
	}
}

// ofOwnClients returns a measure of the calls of muster's own clients. Beside applications, these only show whether the
// registry works.
func ofOwnClients(measure measureFunc) measureFunc {
	return func(in history.Input, i *measurement) conclude.Doubt {
		if in.HasApplications() {
			return notMeasurable("muster does not see the calls of applications to the registry; " +
				"give --request, and use failed_calls, request_outage or request_latency")
		}
		return measure(in, i)
	}
}

// failedCalls counts the failed requests in a run with applications, and otherwise the failed calls of the clients.
func failedCalls(in history.Input, i *measurement) conclude.Doubt {
	if in.HasApplications() {
		return ofRequests(failedRequests)(in, i)
	}
	return failuresOf("call", facts.Kinds...)(in, i)
}

func failedRequests(counted lapse.Requests, i *measurement) conclude.Doubt {
	i.lapses = counted.Lapses
	for _, l := range counted.Lapses {
		i.Value += float64(l.Calls.Failed)
		i.AtLeast = i.AtLeast || l.ToTheEnd
	}
	if len(counted.Lapses) > 0 {
		first := counted.Lapses[0]
		i.Worst = &verdict.Evidence{T: first.From, Node: first.Viewer, Text: fmt.Sprintf(
			"the first was a request to %s at %s (%s)", first.Viewer, words.Tenths(first.From),
			counted.Sent.Failures()[0].Failure())}
	}
	return conclude.Doubt{}
}

func requestOutage(counted lapse.Requests, i *measurement) conclude.Doubt {
	i.lapses = counted.Lapses
	for _, l := range counted.Lapses {
		i.AtLeast = i.AtLeast || l.ToTheEnd
		i.raise(l.Span(), func() verdict.Evidence {
			return verdict.Evidence{T: l.From, Node: l.Viewer, Text: fmt.Sprintf("%s to %s failed from %s to %s",
				words.Counted(l.Calls.Failed, "request"), l.Viewer, words.Tenths(l.From), words.Tenths(l.To))}
		})
	}
	return conclude.Doubt{}
}

func requestLatency(counted lapse.Requests, i *measurement) conclude.Doubt {
	served := slices.DeleteFunc(slices.Clone(counted.Sent), applications.Request.Failed)
	if len(served) == 0 {
		return conclude.Doubtf(verdict.CauseNothingToJudge, "no request succeeded")
	}
	slices.SortStableFunc(served, func(a, b applications.Request) int { return cmp.Compare(a.Length(), b.Length()) })
	r := facts.Percentile(served, 99)
	i.raise(r.Span, func() verdict.Evidence {
		return verdict.Evidence{T: r.From, Text: fmt.Sprintf("that is the latency of the request at %s, among %d",
			words.Tenths(r.From), len(served))}
	})
	return conclude.Doubt{}
}
