package measure

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
	"muster/model/words"
)

// This file measures the calls in one cell of a run's table.

// sentTo returns the calls to some nodes in a period, except those that had just been sent when it ended.
func sentTo(calls []*model.Operation, nodes []string, during facts.Span) (sent []*model.Operation) {
	for _, o := range facts.InvokedDuring(calls, facts.Span{From: during.From, To: during.To - 1}) {
		tooYoung := o.Completed.T > during.To && during.To-o.Invoked.T < facts.Noticeable
		if !tooYoung && slices.Contains(nodes, history.NodeOf(o)) {
			sent = append(sent, o)
		}
	}
	return sent
}

// countCalls counts the calls of a period, and measures for how long they failed.
func countCalls(row account.Row, calls []*model.Operation, during facts.Span) account.Cell {
	cell := account.Cell{Row: row, Stopped: stoppedNodes(calls, during)}
	firstFailure := facts.Never
	for _, o := range calls {
		took := o.Completed.T - o.Invoked.T
		switch {
		case o.Completed.T > during.To:
			cell.Open++
		case !account.Succeeded(o):
			cell.Failed++
		case took >= facts.Noticeable:
			cell.Slow++
			cell.Slowest = max(cell.Slowest, took)
		default:
			cell.Prompt++
		}
		if !servedIn(o, during) {
			firstFailure = min(firstFailure, o.Invoked.T)
			cell.Failing = max(cell.Failing, min(o.Completed.T, during.To)-firstFailure)
		}
	}
	return cell
}

// addOutage adds to a cell the longest outage at the nodes of its column. calls are those of the cell.
func (t *tabulator) addOutage(cell *account.Cell, c account.Column, calls []*model.Operation) {
	for _, o := range t.outagesAt(cell.Row, c.Nodes) {
		tried := sentTo(o.Troubled, c.Nodes, c.Span())
		if o.HasFewCalls || len(tried) == 0 {
			continue
		}
		isOngoing := !slices.ContainsFunc(calls, func(call *model.Operation) bool {
			isAlike := !o.IsPartial || o.Has(t.finder.design.AnyKindOf(&call.Invoked))
			return isAlike && servedIn(call, c.Span()) && call.Completed.T >= o.To
		})
		inside := clipped(facts.Span{From: tried[0].Invoked.T, To: o.To}, c.Span())
		if isOngoing {
			inside.To = min(inside.To, lastEnd(tried))
		}
		mayBeRetries := isSparse(cell.Row) && timeInProgress(tried, c.Span()) < 2*facts.LongOutage
		if inside.Length() < facts.Noticeable || mayBeRetries || inside.Length() <= cell.Outage {
			continue
		}
		cell.Outage = inside.Length()
		cell.OutageFrom = inside.From
		cell.OutageAt = nodesOf(tried)
		cell.Ongoing = isOngoing
		o.Troubled = nil
		cell.Whole = &o
	}
}

// outagesAt returns the outages of a row at some nodes together. An outage of the whole cluster is one of theirs too,
// also for the time in which only other nodes were tried.
func (t *tabulator) outagesAt(row account.Row, nodes []string) []account.Outage {
	key := fmt.Sprint(row, nodes)
	if all, found := t.ofSides[key]; found {
		return all
	}
	all := t.finder.atNodes(row, selected(t.calls[row], func(o *model.Operation) bool {
		return slices.Contains(nodes, history.NodeOf(o))
	}))
	for _, everywhere := range t.outages {
		if !ofCluster(everywhere) || everywhere.Row != row {
			continue
		}
		isFound := false
		for i, o := range all {
			isAlike := o.IsPartial == everywhere.IsPartial
			if isAlike && clipped(o.Span(), everywhere.Span()).Length() > 0 {
				all[i].From = min(o.From, everywhere.From)
				all[i].To = max(o.To, everywhere.To)
				all[i].HasFewCalls = o.HasFewCalls && everywhere.HasFewCalls
				isFound = true
			}
		}
		if !isFound {
			all = append(all, everywhere)
		}
	}
	t.ofSides[key] = all
	return all
}

// stoppedNodes returns the nodes at which no call succeeded in a period, although they were tried for a long outage.
func stoppedNodes(calls []*model.Operation, during facts.Span) (stopped []string) {
	byNode, _ := facts.Grouped(calls, history.NodeOf, strings.Compare)
	for _, node := range nodesOf(calls) {
		own := byNode[node]
		served := slices.ContainsFunc(own, func(o *model.Operation) bool { return servedIn(o, during) })
		if node != "" && !served && timeInProgress(own, during) >= facts.LongOutage {
			stopped = append(stopped, node)
		}
	}
	return stopped
}

// timeInProgress returns for how much of a period some calls were tried. A pause of a second between two counts too.
func timeInProgress(calls []*model.Operation, during facts.Span) (total time.Duration) {
	var spans []facts.Span
	for _, o := range calls {
		spans = append(spans, facts.Span{From: o.Invoked.T, To: o.Completed.T})
	}
	for _, s := range facts.Extended(spans, facts.Noticeable) {
		total += clipped(s, during).Length()
	}
	return total
}

func nodesOf(calls []*model.Operation) (nodes []string) {
	for _, o := range calls {
		if node := history.NodeOf(o); !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
	}
	return words.SortedNames(nodes)
}

// isSparse reports whether a row's calls are so rare that the retries of one client can look like a short outage.
func isSparse(row account.Row) bool {
	return row.Use == account.Heartbeats || row == account.Row{Path: account.Distro, Use: account.Writes}
}

// servedIn reports whether a call succeeded before a period ended.
func servedIn(o *model.Operation, during facts.Span) bool {
	return account.Succeeded(o) && o.Completed.T <= during.To
}

// recoveryDuring returns the recovery of a side whose calls of a row stopped as a period began, or nil.
func (t *tabulator) recoveryDuring(
	row account.Row, calls []*model.Operation, nodes []string, during facts.Span,
) *account.Recovery {
	stopsAtOnce := len(calls) > 0 && troubled(calls[0]) && calls[0].Invoked.T-during.From < facts.Noticeable
	stopsEverywhere := slices.ContainsFunc(t.outages, func(o account.Outage) bool {
		return ofCluster(o) && o.Row == row && !o.IsPartial && o.From == during.From && o.Length() >= facts.Noticeable
	})
	if !stopsAtOnce && !stopsEverywhere {
		return nil
	}
	return recoveryAt(calls, nodes, during)
}

// recoveryAfter returns the recovery of the nodes that had stopped in the period before. It returns nil if none
// had, or if other nodes fail too.
func recoveryAfter(calls []*model.Operation, stopped []string, after facts.Span) *account.Recovery {
	if len(stopped) == 0 {
		return nil
	}
	failing := nodesOf(slices.DeleteFunc(slices.Clone(calls), func(o *model.Operation) bool { return !troubled(o) }))
	if slices.ContainsFunc(failing, func(node string) bool { return !slices.Contains(stopped, node) }) {
		return nil
	}
	return recoveryAt(sentTo(calls, stopped, after), stopped, after)
}

// recoveryAt returns the first success among the calls to some nodes. It returns nil if there is none, or if a call
// that was sent noticeably later, or that ended much later, had trouble.
func recoveryAt(calls []*model.Operation, nodes []string, during facts.Span) *account.Recovery {
	var first *model.Operation
	for _, o := range calls {
		isEarlier := first == nil || o.Completed.T < first.Completed.T
		if servedIn(o, during) && isEarlier {
			first = o
		}
	}
	if first == nil || slices.ContainsFunc(facts.InvokedFrom(calls, first.Completed.T+facts.Noticeable), troubled) {
		return nil
	}
	overdue := first.Completed.T + facts.LongOutage
	if slices.ContainsFunc(calls, func(o *model.Operation) bool { return troubled(o) && o.Completed.T > overdue }) {
		return nil
	}
	lastTry := during.From
	for _, o := range calls[:slices.Index(calls, first)] {
		if troubled(o) { // another call that succeeded at once says nothing about the time before it
			lastTry = max(lastTry, o.Completed.T)
		}
	}
	recovery := &account.Recovery{Nodes: nodes, After: first.Completed.T - during.From}
	if idle := first.Invoked.T - lastTry; idle > facts.Noticeable {
		recovery.Idle = idle
	}
	return recovery
}

// lastRecovery returns Cell.OthersBack, given the cell's calls.
func lastRecovery(calls []*model.Operation, cell account.Cell, during facts.Span) *account.Recovery {
	if len(cell.Stuck) == 0 {
		return nil
	}
	unrecovered := slices.Concat(cell.Stuck, cell.Unconfirmed)
	calls = selected(calls, func(o *model.Operation) bool { return !slices.Contains(unrecovered, history.NodeOf(o)) })
	failed := selected(calls, func(o *model.Operation) bool { return !account.Succeeded(o) })
	if len(failed) == 0 {
		return nil
	}
	for _, o := range facts.InvokedFrom(calls, failed[len(failed)-1].Invoked.T) {
		if servedIn(o, during) {
			return &account.Recovery{Nodes: nodesOf(failed), After: o.Completed.T - during.From}
		}
	}
	return nil
}

// stoppedAmong returns those of some nodes on whose sides the row with an index did not work in the end.
func stoppedAmong(sides []account.Column, row int, among []string) (nodes []string) {
	for _, side := range sides {
		cell := side.Cells[row]
		allFailed := cell.WasTried() && !cell.WasServed()
		if allFailed || cell.Ongoing || side.Role == account.Down || side.Role == account.Paused {
			nodes = append(nodes, side.Nodes...)
		} else {
			nodes = append(nodes, cell.Stopped...)
		}
	}
	return slices.DeleteFunc(nodes, func(node string) bool { return !slices.Contains(among, node) })
}

// untried returns those of some nodes that got none of some calls.
func untried(calls []*model.Operation, nodes []string) (found []string) {
	tried := nodesOf(calls)
	for _, node := range nodes {
		if node != "" && !slices.Contains(tried, node) {
			found = append(found, node)
		}
	}
	return found
}

// unconfirmed returns those of some nodes at which a call of a row failed in a period, and no later one succeeded.
func (t *tabulator) unconfirmed(row account.Row, nodes []string, period facts.Span) (found []string) {
	for _, node := range nodes {
		for _, o := range slices.Backward(facts.InvokedFrom(t.answers[row], period.From)) {
			if node == "" || history.NodeOf(o) != node {
				continue
			}
			if account.Succeeded(o) {
				break
			}
			if o.Invoked.T < period.To && !mayBeRightRefusal(o) {
				found = append(found, node)
				break
			}
		}
	}
	return found
}

// mayBeRightRefusal reports whether a node may have refused a call because its instance does not exist.
func mayBeRightRefusal(o *model.Operation) bool {
	needsInstance := o.Invoked.Call == model.Heartbeat || o.Invoked.Call == model.Update
	return needsInstance && o.Completed.Phase == model.Fail && o.Completed.Status < 500
}

// addStuck adds to a cell those of some nodes at which its row never recovered. The unknown node stands for a cluster
// that never recovered, if no node is to blame.
func (t *tabulator) addStuck(cell *account.Cell, nodes []string) {
	var stuck []string
	var kinds []facts.Kind
	isPartial := true
	for _, o := range t.outages {
		ofAllCalls := o.Use == "" && o.Node != ""
		isOfRow := o.Row == cell.Row || ofAllCalls
		if o.NeverRecovered && o.Client == "" && isOfRow && slices.Contains(nodes, o.Node) {
			stuck = append(stuck, o.Node)
			kinds = append(kinds, o.Kinds...)
			isPartial = isPartial && o.IsPartial
		}
	}
	cell.Stuck = words.SortedNames(stuck)
	if len(cell.Stuck) > 1 && cell.Stuck[0] == "" {
		cell.Stuck = cell.Stuck[1:]
	}
	if kinds = slices.Compact(kinds); isPartial && len(kinds) == 1 {
		cell.StuckKind = kinds[0]
	}
}
