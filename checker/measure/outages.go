package measure

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/checker/internal/requests"
	"muster/model"
)

// This file finds the outages of a run: those of all calls and of each row, in the whole cluster and at each node, and
// those of single clients. outage_spans.go says where one begins and ends.

// Outages returns all outages of a run without their standings, sorted by their start. The caller must not change
// the result.
func Outages(in history.Input) []account.Outage {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) (all []account.Outage) {
		f := newOutageFinder(in)
		calls := countedIn(in)
		for _, row := range append([]account.Row{{}}, account.Rows...) {
			ofRow := calls.byRow[row]
			if row == (account.Row{}) {
				ofRow = calls.all
			}
			all = append(all, f.ofRow(row, ofRow)...)
		}
		all = append(all, f.ofClients(calls.all)...)
		slices.SortStableFunc(all, func(a, b account.Outage) int { return cmp.Compare(a.From, b.From) })
		return all
	})
}

// Unrecovered returns the outages that never recovered.
func Unrecovered(in history.Input) []account.Outage {
	return outagesWhere(in, func(o account.Outage) bool { return o.NeverRecovered && o.Client == "" })
}

// outagesWhere returns the outages that a test accepts.
func outagesWhere(in history.Input, accepts func(account.Outage) bool) []account.Outage {
	return slices.DeleteFunc(slices.Clone(Outages(in)), func(o account.Outage) bool { return !accepts(o) })
}

// ofCluster reports whether an outage is that of one row at all nodes.
func ofCluster(o account.Outage) bool { return o.Use != "" && o.Node == "" && o.Client == "" }

// ofRow returns the outages of a row in the cluster, and at each node.
func (f *outageFinder) ofRow(row account.Row, calls []*model.Operation) []account.Outage {
	if !slices.ContainsFunc(calls, troubled) {
		return nil
	}
	all := f.inCluster(row, calls)
	isStuck := slices.ContainsFunc(all, func(o account.Outage) bool { return o.NeverRecovered && !o.IsPartial })
	byNode, nodes := facts.Grouped(calls, history.NodeOf, strings.Compare)
	for _, node := range slices.DeleteFunc(nodes, func(node string) bool { return node == "" }) {
		for _, o := range f.atNodes(row, byNode[node]) {
			o.Node = node
			// Clients that wander from node to node leave too few failures at each.
			stuckWithOthers := isStuck && o.IsOngoing && slices.ContainsFunc(o.Troubled, f.hadToSucceed) &&
				!f.isAnsweredLater(o)
			o.NeverRecovered = f.neverRecovered(o) || stuckWithOthers
			all = append(all, o)
		}
	}
	if row == (account.Row{}) && slices.ContainsFunc(calls, isLocal) {
		// Between two polls, a node without a leader may get only calls that need one. It has not stopped serving.
		all = slices.DeleteFunc(all, func(o account.Outage) bool {
			return o.Length() < facts.LongOutage && !slices.ContainsFunc(o.Troubled, isLocal)
		})
	}
	return all
}

func isLocal(o *model.Operation) bool {
	return !history.MayNeedLeader(o) && o.Invoked.Call != model.ProbeWrite
}

func isPinned(o *model.Operation) bool { return model.IsPinned(o.Invoked.Client) }

// inCluster returns the outages of a row at all nodes together. A pinned client insists on a node that is down, so its
// failures say nothing about the others.
func (f *outageFinder) inCluster(row account.Row, calls []*model.Operation) []account.Outage {
	fair := selected(calls, func(o *model.Operation) bool { return !isPinned(o) || account.Succeeded(o) })
	all := f.withPartial(row, fair, f.aligned)
	all = slices.DeleteFunc(all, f.showsNothing)
	for i := range all {
		all[i].NeverRecovered = f.neverRecovered(all[i])
	}
	return all
}

// showsNothing reports whether a gap between successes is no outage of the cluster. A few failures are none if they
// are polls. Nor are they if they went to nodes that were down, for a short time in which nobody
// happened to call the others, and no election was due.
func (f *outageFinder) showsNothing(o account.Outage) bool {
	if !o.HasFewCalls {
		return false
	}
	areOfObservers := slices.Equal(o.Kinds, []facts.Kind{account.Poll})
	g := reach.Of(f.in)
	missedServingNodes := !slices.ContainsFunc(o.Troubled, func(call *model.Operation) bool {
		node, known := g.Numbers[history.NodeOf(call)]
		isUp := func(e *reach.Epoch) bool { return e.RunningNodes.Has(node) || e.Quorum.Empty() }
		during := facts.Span{From: call.Invoked.T, To: max(call.Invoked.T, call.Completed.T)}
		lackedLeader := history.MayNeedLeader(call) && slices.ContainsFunc(LeaderlessPeriods(f.in),
			func(v facts.Vacancy) bool { return v.Span.Overlaps(during) })
		return !known || lackedLeader || g.Always(during, isUp)
	})
	isBriefMiss := missedServingNodes && lastEnd(o.Troubled)-o.From < facts.LongOutage
	return areOfObservers || isBriefMiss
}

// atNodes returns the outages of a row among the calls to some nodes.
func (f *outageFinder) atNodes(row account.Row, calls []*model.Operation) []account.Outage {
	return f.withPartial(row, calls, func(calls []*model.Operation) []account.Outage {
		return withoutIdleEnds(f.aligned(calls))
	})
}

// withPartial returns the outages that find finds among the calls of a row, and those of one kind of calls that went on
// failing although others succeeded.
func (f *outageFinder) withPartial(
	row account.Row, calls []*model.Operation, find func([]*model.Operation) []account.Outage,
) []account.Outage {
	if !slices.ContainsFunc(calls, troubled) {
		return nil
	}
	all := find(calls)
	for i := range all {
		all[i].Row = row
	}
	// A pinned client that succeeds must not hide that the others fail.
	kindOf := func(o *model.Operation) facts.Kind {
		if isPinned(o) && account.Succeeded(o) {
			return ""
		}
		return f.design.AnyKindOf(&o.Invoked)
	}
	byKind, kinds := facts.Grouped(calls, kindOf, cmp.Compare[facts.Kind])
	if len(kinds) == 1 || row == (account.Row{}) {
		return all
	}
	for _, kind := range slices.DeleteFunc(kinds, func(k facts.Kind) bool { return k == "" || k == account.Poll }) {
		for _, o := range find(byKind[kind]) {
			if failsAlone(o, calls) {
				o.Row = row
				o.IsPartial = true
				all = append(all, o)
			}
		}
	}
	return all
}

// failsAlone reports whether the outage of one kind of calls is an event of its own: its calls went on failing after
// another call of the row had succeeded. A few are enough if only clients that stay at one node succeeded.
func failsAlone(o account.Outage, row []*model.Operation) bool {
	firstSuccess := facts.Never
	servedClients := false
	for _, call := range facts.InvokedDuring(row, o.Span()) {
		if account.Succeeded(call) && call.Completed.T < o.To {
			firstSuccess = min(firstSuccess, call.Completed.T)
			servedClients = servedClients || !staysAtNode(call)
		}
	}
	later := facts.InvokedFrom(o.Troubled, firstSuccess)
	if len(later) == 0 {
		return false
	}
	return !servedClients || !areFew(later, facts.Span{From: later[0].Invoked.T, To: o.To})
}

// clientKinds are the kinds of calls whose outages are also found for each client.
var clientKinds = []facts.Kind{facts.EphemeralWrite, facts.EphemeralRead, facts.Heartbeat}

// ofClients returns the outages that each client of the load saw.
func (f *outageFinder) ofClients(calls []*model.Operation) (all []account.Outage) {
	for _, kind := range clientKinds {
		byClient, clients := f.byClient(calls, kind)
		for _, client := range clients {
			for _, o := range f.among(byClient[client]) {
				o.Row = f.design.RowOfKind(kind)
				o.Client = client
				o.NeverRecovered = f.neverRecovered(o)
				all = append(all, o)
			}
		}
	}
	return all
}

// byClient groups the calls of a kind by their client, apart from the steady ones. It also returns the sorted clients.
func (f *outageFinder) byClient(calls []*model.Operation, kind facts.Kind) (map[string][]*model.Operation, []string) {
	ofKind := selected(calls, func(o *model.Operation) bool {
		return f.design.AnyKindOf(&o.Invoked) == kind && !model.IsSteady(o.Invoked.Client)
	})
	return facts.Grouped(ofKind, func(o *model.Operation) string { return o.Invoked.Client }, strings.Compare)
}

func (f *outageFinder) hadToSucceed(o *model.Operation) bool {
	standing, _ := requests.DutiesOf(f.in).Standing(o)
	return standing == account.Violated
}

// neverRecovered reports whether an outage never ended although its calls had to succeed.
func (f *outageFinder) neverRecovered(o account.Outage) bool {
	if !o.IsOngoing {
		return false
	}
	last, _ := requests.DutiesOf(f.in).Overdue(o.Troubled)
	return last != nil && !f.isAnsweredLater(o)
}

// isAnsweredLater reports whether the nodes of an outage went on serving. Any later answer of its row counts, but for a
// partial outage only one of its kind, or one that came much later.
func (f *outageFinder) isAnsweredLater(o account.Outage) bool {
	lastTry := o.Troubled[len(o.Troubled)-1].Invoked.T
	showsRecovery := func(later *model.Operation) bool {
		isThere := o.Node == "" || history.NodeOf(later) == o.Node
		isOwn := o.Client == "" || later.Invoked.Client == o.Client
		isSimilar := !o.IsPartial || o.Has(f.design.AnyKindOf(&later.Invoked)) ||
			later.Invoked.T > lastTry+facts.LongOutage
		return isThere && isOwn && isSimilar && account.Succeeded(later)
	}
	return slices.ContainsFunc(account.Rows, func(row account.Row) bool {
		isMeant := o.Use == "" || row == o.Row
		answers := facts.InvokedFrom(countedIn(f.in).answersByRow[row], lastTry+1)
		return isMeant && slices.ContainsFunc(answers, showsRecovery)
	})
}

// waitsOf returns Account.Waits.
func waitsOf(in history.Input, outages []account.Outage) (all []account.Waits) {
	f := newOutageFinder(in)
	for _, kind := range []facts.Kind{facts.EphemeralWrite, facts.EphemeralRead} {
		isStuck := slices.ContainsFunc(outages, func(o account.Outage) bool {
			return o.NeverRecovered && o.Client == "" && o.Has(kind)
		})
		longest := map[string]time.Duration{}
		for _, o := range outages {
			switch {
			case o.Client == "" || !o.Has(kind):
			case o.NeverRecovered && isStuck:
				longest[o.Client] = facts.Never
			default:
				longest[o.Client] = max(longest[o.Client], o.Length())
			}
		}
		waits := account.Waits{Kind: kind}
		_, clients := f.byClient(countedIn(in).all, kind)
		for _, client := range clients {
			switch wait := longest[client]; wait {
			case 0:
				waits.Spared++
			case facts.Never:
				waits.Stuck++
			default:
				waits.Longest = append(waits.Longest, wait)
			}
		}
		slices.Sort(waits.Longest)
		if len(clients) > 0 {
			all = append(all, waits)
		}
	}
	return all
}
