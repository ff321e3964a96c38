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
	"muster/checker/verdict"
	"muster/model"
)

// This file finds the harms to calls.

// callParts returns the outages of the cluster, and each node's series of other failed or slow calls.
func (t *tabulator) callParts(table *account.Table, verdicts []verdict.Verdict) (stops, series []part) {
	inStop := map[*model.Operation]bool{}
	for _, o := range t.outages {
		if isStopOfCluster(o) {
			stops = append(stops, t.callPart(account.Stopped, o, table))
			for _, call := range o.Troubled {
				inStop[call] = true
			}
		}
	}
	for _, row := range account.Rows {
		byNode, nodes := facts.Grouped(countedIn(t.in).byRow[row], history.NodeOf, strings.Compare)
		for _, node := range nodes {
			for _, kind := range []string{account.Failed, account.Slow} {
				belongs := func(o *model.Operation) bool {
					isOfKind := account.Succeeded(o) == (kind == account.Slow)
					return troubled(o) && !inStop[o] && isOfKind
				}
				for _, o := range t.seriesAmong(byNode[node], belongs) {
					o.Row = row
					o.Node = node
					setStanding(t.in, verdicts, &o)
					series = append(series, t.callPart(kind, o, table))
				}
			}
		}
	}
	return stops, series
}

// isStopOfCluster reports whether an outage is a harm of its own. If only one node was tried, that node has failed.
func isStopOfCluster(o account.Outage) bool {
	isWide := len(o.TriedAt) > 1 || o.TriedAt[0] == ""
	hasFailure := slices.ContainsFunc(o.Troubled, func(call *model.Operation) bool { return !account.Succeeded(call) })
	return ofCluster(o) && !o.IsNarrow() && isWide && hasFailure
}

// seriesAmong groups those of a node's calls that a test accepts. A long time without trouble ends a series if a call
// was served in it, or a fault ended.
func (t *tabulator) seriesAmong(calls []*model.Operation, belongs func(*model.Operation) bool) (all []account.Outage) {
	var lastTrouble time.Duration
	isOpen, wasServed := false, false
	for _, o := range calls {
		if !troubled(o) {
			wasServed = true
			continue
		}
		next, _ := slices.BinarySearch(t.finder.remedies, lastTrouble)
		hasRemedy := next < len(t.finder.remedies) && t.finder.remedies[next] < o.Invoked.T
		mayHaveRecovered := wasServed || hasRemedy
		if mayHaveRecovered && o.Invoked.T-lastTrouble > facts.LongOutage {
			isOpen = false
		}
		lastTrouble = max(lastTrouble, o.Invoked.T, o.Completed.T)
		wasServed = account.Succeeded(o)
		if !belongs(o) {
			continue
		}
		if !isOpen {
			all = append(all, account.Outage{From: o.Invoked.T})
			isOpen = true
		}
		last := &all[len(all)-1]
		last.To = max(last.To, o.Invoked.T, o.Completed.T)
		last.Troubled = append(last.Troubled, o)
	}
	if isOpen {
		all[len(all)-1].IsOngoing = !wasServed
	}
	return all
}

// callPart returns the harm of an outage or a series, which has its standing.
func (t *tabulator) callPart(kind string, o account.Outage, table *account.Table) part {
	h := account.Harm{
		Path: o.Path, Kind: kind, Place: nodesOf(o.Troubled), From: o.From, To: o.To, Standing: o.Standing,
		InTable: true, ToTheEnd: kind != account.Slow && o.IsOngoing && t.in.End()-o.To < facts.LongOutage,
	}
	for _, call := range o.Troubled {
		h.InTable = h.InTable && t.showsCall(table, kind, o, call)
		isOfKind := account.Succeeded(call) == (kind == account.Slow)
		if isOfKind {
			h.Count++
			h.Length = max(h.Length, call.Completed.T-call.Invoked.T)
		}
	}
	if kind != account.Slow {
		h.Length = o.Length()
	}
	h.Calls = []account.RowCount{{Row: o.Row, Count: h.Count}}
	switch o.Standing {
	case account.ByDesign:
		h.Reason = t.obstacleOf(o.Troubled, kind == account.Stopped)
	case account.WithinBound:
		h.Reason = "within the time limit"
	case account.Excused:
		h.Reason = "as " + o.Excuse
	}
	return part{Harm: h}
}

// showsCall reports whether a cell of the table shows a call of some harm.
func (t *tabulator) showsCall(table *account.Table, kind string, o account.Outage, call *model.Operation) bool {
	node := t.places.sideOf(call)
	for _, c := range table.Columns() {
		wasOpen := kind == account.Stopped && c.From <= call.Completed.T // an outage has the calls that its fault met
		isInside := (wasOpen || c.From <= call.Invoked.T) && call.Invoked.T < c.To
		at := slices.IndexFunc(c.Cells, func(cell account.Cell) bool { return cell.Row == o.Row })
		if !isInside || !slices.Contains(c.Nodes, node) || at < 0 {
			continue
		}
		// The length of an outage is that of its column, and then the time that the next one gives.
		endIsShown := o.IsOngoing || table.After != nil && table.After.From == c.To && table.After.Cells[at].Back != nil
		isUncounted := call.Completed.T > c.To && c.To-call.Invoked.T < facts.Noticeable
		switch cell := c.Cells[at]; {
		case !cell.WasTried(), isUncounted && cell.WasServed():
			return false
		case kind == account.Stopped && !cell.WasServed():
			return endIsShown
		case !cell.WasServed(), call.Completed.T > c.To, slices.Contains(cell.Stuck, node):
			return true
		case len(cell.Stuck)+len(cell.Stopped) > 0:
			return slices.Contains(cell.Stopped, node)
		case len(cell.Unconfirmed) > 0: // the cell says only that
			return false
		case cell.Back != nil:
			return true
		case kind == account.Stopped:
			return cell.Whole != nil && cell.Whole.From == o.From
		default:
			return kind == account.Failed || cell.Failed+cell.Open == 0
		}
	}
	return false
}

const whileStopped, withoutMajority = "while down or paused", "without a majority"

// obstacleOf says what kept most of some calls from being served. One stopped node does not explain an outage of the
// cluster, but a lost majority does.
func (t *tabulator) obstacleOf(calls []*model.Operation, isOfCluster bool) string {
	g := reach.Of(t.in)
	with, obstacles := facts.Grouped(calls, func(o *model.Operation) string {
		node, isKnown := g.Numbers[history.NodeOf(o)]
		during := facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
		isReached := func(e *reach.Epoch) bool { return e.ReachedNodes[g.Homes[o.Invoked.Client]].Has(node) }
		switch {
		case !isKnown:
			return ""
		case !g.Always(during, func(e *reach.Epoch) bool { return e.RunningNodes.Has(node) }):
			return whileStopped
		case !g.Always(during, isReached):
			return "while cut off from the clients"
		case history.MayNeedLeader(o) && !g.Always(during, func(e *reach.Epoch) bool { return e.Quorum.Has(node) }):
			return withoutMajority
		}
		return ""
	}, strings.Compare)
	if isOfCluster && with[withoutMajority] != nil {
		return withoutMajority
	}
	return slices.MaxFunc(obstacles, func(a, b string) int { return cmp.Compare(len(with[a]), len(with[b])) })
}

// requestParts returns the series of failed requests to a team's own consumers.
func (t *tabulator) requestParts(table *account.Table, verdicts []verdict.Verdict) (all []part) {
	for _, o := range requestsOf(t.in).outages {
		h := account.Harm{
			Kind: account.Failed, Place: []string{o.consumer}, From: o.From, To: o.To, ToTheEnd: o.toTheEnd,
			Count: len(o.Failed), Calls: []account.RowCount{{Row: account.RequestsRow, Count: len(o.Failed)}},
		}
		h.Standing, h.Reason = standingAt(o.consumer, o.Span, verdicts, verdict.Served)
		h.InTable = slices.ContainsFunc(table.Columns(), func(c account.Column) bool {
			return c.Requests != nil && c.From <= o.From && o.To <= c.To
		})
		all = append(all, part{Harm: h})
	}
	return all
}
