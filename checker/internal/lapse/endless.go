package lapse

import (
	"slices"
	"strings"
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

// This file finds the calls that fail until the end of a run.

// Unrecovered returns the lapses that never recovered.
func Unrecovered(in history.Input) []*account.Lapse {
	return slices.DeleteFunc(slices.Clone(OfCalls(in)), func(l *account.Lapse) bool { return !l.Calls.NeverRecovered })
}

func (f *callFollower) hadToSucceed(o *model.Operation) bool {
	standing, _ := requests.DutiesOf(f.in).Standing(o)
	return standing == account.Violated
}

// isOverdue reports whether a lapse never ended although its calls had to succeed.
func (f *callFollower) isOverdue(l *account.Lapse) bool {
	if !l.Calls.IsOngoing {
		return false
	}
	last, _ := requests.DutiesOf(f.in).Overdue(l.Calls.Troubled)
	return last != nil
}

// isAnsweredLater reports whether the nodes of a lapse went on serving, also if only for other clients. Any later
// answer of its row counts. But one of another kind than a partial lapse has, or a poll after the failures of clients,
// counts only if it came much later.
func (f *callFollower) isAnsweredLater(l *account.Lapse) bool {
	lastTry := l.Calls.Troubled[len(l.Calls.Troubled)-1].Invoked.T
	return slices.ContainsFunc(facts.InvokedFrom(ByRow(f.in)[l.Row], lastTry+1), func(o *model.Operation) bool {
		isThere := l.Place == account.AtClients || l.Viewer == "" || history.NodeOf(o) == l.Viewer
		kind := f.design.AnyKindOf(&o.Invoked)
		mayDiffer := l.Calls.IsPartial || kind == account.Poll && l.Place == account.AtClients
		isSimilar := !mayDiffer || l.Has(kind) || o.Invoked.T > lastTry+facts.LongOutage
		return isThere && isSimilar && isAnswered(o)
	})
}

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

// isStop reports whether a lapse has a call of a stop.
func isStop(in history.Input, l *account.Lapse) bool {
	return l.Calls.IsOngoing && slices.ContainsFunc(stopsOf(in), func(s stop) bool {
		return slices.ContainsFunc(l.Calls.Troubled, s.has)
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
			failed := servableFailures(in, sinceLastAnswer(ByRow(in)[row]))
			isLong := len(failed) > 0 && facts.LastEnd(failed)-failed[0].Invoked.T >= in.Bounds.Sync
			if isLong && row.Use != account.Others {
				all = append(all, stop{Row: row, failed: failed})
			}
		}
		return all
	})
}

// sinceLastAnswer returns the calls that were sent after the last success among them.
func sinceLastAnswer(calls []*model.Operation) []*model.Operation {
	return facts.InvokedFrom(calls, facts.LastEnd(facts.Selected(calls, isAnswered))+1)
}

// servableFailures returns those of some failed calls that their nodes could have served. Some clients insist
// on one node while others may work, so they count only if no node that could serve them was left untried.
func servableFailures(in history.Input, failed []*model.Operation) []*model.Operation {
	tried, _ := facts.Grouped(failed, history.NodeOf, strings.Compare)
	isUntried := func(node string) bool { return tried[node] == nil }
	return facts.Selected(failed, func(o *model.Operation) bool {
		nodes := requests.DutiesOf(in).Servable(o)
		switch node := history.NodeOf(o); {
		case node == "":
			return len(nodes) > 0
		case StaysAtNode(o):
			return slices.Contains(nodes, node) && !slices.ContainsFunc(nodes, isUntried)
		default:
			return slices.Contains(nodes, node)
		}
	})
}
