package measure

import (
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/internal/requests"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// stop is a row that served at no node until the end of a run, although some node ran and had the majority that it
// needs. No promise, bound or tolerance changes that.
//
//	slow links     |==========================|  the end
//	at n1    ok ok  x    x      x     x    x
//	at n2     ok      x     x     x      x
//	stop            |=========================|
type stop struct {
	account.Row
	// failed holds the calls that could have been served, in the order of invocation.
	failed []*model.Operation
}

// Stopped explains which rows have stopped. There is no doubt if none has.
func Stopped(in history.Input) conclude.Doubt {
	var titles []string
	var from time.Duration
	for _, s := range stopsOf(in) {
		titles = append(titles, s.Title())
		from = max(from, s.failed[0].Invoked.T)
	}
	if len(titles) == 0 {
		return conclude.Doubt{}
	}
	cause := verdict.CauseLoadStopped
	if len(reach.Obstacles(in, verdict.Available)) > 0 {
		cause = verdict.CauseFaultRemains
	}
	return conclude.Doubtf(cause, "%s succeeded at no node from %s until the end, although enough nodes ran and were "+
		"connected", words.ListOf(titles), words.Tenths(from))
}

// isStop reports whether an outage has a call of a stop.
func isStop(in history.Input, o account.Outage) bool {
	return o.IsOngoing && slices.ContainsFunc(stopsOf(in), func(s stop) bool {
		return slices.ContainsFunc(o.Troubled, s.has)
	})
}

func (s stop) has(call *model.Operation) bool {
	return slices.Contains(facts.InvokedDuring(s.failed, facts.Span{From: call.Invoked.T, To: call.Invoked.T}), call)
}

// stopsOf returns the stops that lasted for Bounds.Sync. A Go test has none, because it judges its own calls.
func stopsOf(in history.Input) []stop {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) (all []stop) {
		if in.IsGoTest() {
			return nil
		}
		for _, row := range account.Rows {
			failed := servableFailures(in, sinceLastAnswer(countedIn(in).answersByRow[row]))
			if len(failed) > 0 && lastEnd(failed)-failed[0].Invoked.T >= in.Bounds.Sync {
				all = append(all, stop{Row: row, failed: failed})
			}
		}
		return all
	})
}

// sinceLastAnswer returns the calls that were sent after the last success among them.
func sinceLastAnswer(calls []*model.Operation) []*model.Operation {
	return facts.InvokedFrom(calls, lastEnd(selected(calls, account.Succeeded))+1)
}

// servableFailures returns those of some failed calls that their nodes could have served. Some clients insist
// on one node while others may work, so they count only if no node that could serve them was left untried.
func servableFailures(in history.Input, failed []*model.Operation) []*model.Operation {
	tried := nodesOf(failed)
	isUntried := func(node string) bool { return !slices.Contains(tried, node) }
	return selected(failed, func(o *model.Operation) bool {
		nodes := requests.DutiesOf(in).Servable(o)
		switch node := history.NodeOf(o); {
		case node == "":
			return len(nodes) > 0
		case staysAtNode(o):
			return slices.Contains(nodes, node) && !slices.ContainsFunc(nodes, isUntried)
		default:
			return slices.Contains(nodes, node)
		}
	})
}
