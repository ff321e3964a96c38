package measure

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/internal/history"
	"muster/internal/base/account"
	"muster/internal/base/facts"
	"muster/internal/base/words"
	"muster/model"
)

// This file measures the calls in one cell of a run's table.

// callsByRow returns tabulator.calls and tabulator.answers: the fair calls and the writes of the failover probe.
func callsByRow(in history.Input) (counted, answers map[account.Row][]*model.Operation) {
	calls := append(FairCalls(in), in.Probes()...)
	slices.SortStableFunc(calls, func(a, b *model.Operation) int { return cmp.Compare(a.Invoked.T, b.Invoked.T) })
	counted = map[account.Row][]*model.Operation{}
	answers = map[account.Row][]*model.Operation{}
	design := in.Design()
	for _, o := range calls {
		wasSent := o.Completed.Error != model.ClosedConnection
		switch row, ok := design.RowOf(&o.Invoked); {
		case !ok || !wasSent || cutShort(in, o):
		case facts.FoundNoInstance(o):
			answered := *o
			answered.Completed.Phase = model.OK
			answers[row] = append(answers[row], &answered)
		default:
			counted[row] = append(counted[row], o)
			answers[row] = append(answers[row], o)
		}
	}
	return counted, answers
}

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
	var lastSuccess time.Duration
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
		if servedIn(o, during) {
			lastSuccess = max(lastSuccess, o.Completed.T)
		} else {
			firstFailure = min(firstFailure, o.Invoked.T)
			cell.Failing = max(cell.Failing, min(o.Completed.T, during.To)-firstFailure)
		}
	}
	mismatched := func(o *model.Operation) bool { return account.Succeeded(o) && o.Completed.Phase != model.OK }
	if slices.ContainsFunc(calls, mismatched) {
		return cell // an outage would count these answers as failures
	}
	for _, outage := range facts.OutagesOf(calls) {
		length := clipped(outage.Span, during).Length()
		mayBeRetries := isSparse(row) && timeInProgress(outage.Among(calls), during) < 2*facts.LongOutage
		if length > cell.Outage && !mayBeRetries {
			cell.Outage = length
			cell.OutageFrom = max(outage.Span.From, during.From)
			cell.Ongoing = outage.Span.To > lastSuccess
			cell.OutageAt = nodesOf(outage.Among(calls))
		}
	}
	return cell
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

// troubled reports whether a call failed or was slow.
func troubled(o *model.Operation) bool {
	return !account.Succeeded(o) || o.Completed.T-o.Invoked.T >= facts.Noticeable
}

// recoveryDuring returns the recovery of a side whose calls stopped as a period began, or nil.
func recoveryDuring(calls []*model.Operation, nodes []string, during facts.Span) *account.Recovery {
	if len(calls) == 0 || !troubled(calls[0]) || calls[0].Invoked.T-during.From >= facts.Noticeable {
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

// stoppedAmong returns those of some nodes on whose sides the row with an index did not work in the end.
func stoppedAmong(sides []account.Column, row int, among []string) (nodes []string) {
	for _, side := range sides {
		cell := side.Cells[row]
		allFailed := cell.Calls() > 0 && cell.Prompt+cell.Slow == 0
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

// stuckNodes returns the nodes at which some calls of each row never recovered.
func (f *Figures) stuckNodes(in history.Input) map[account.Row][]string {
	stuck := map[account.Row][]string{}
	add := func(row account.Row, nodes []NodeUnavailability) {
		for _, u := range nodes {
			if u.NeverRecovered {
				stuck[row] = append(stuck[row], u.Node)
			}
		}
	}
	for _, o := range f.Operations {
		row := in.Design().RowOfKind(o.Kind)
		add(row, o.NodesUnavailable)
		if o.Unavailable.NeverRecovered && len(stuck[row]) == 0 {
			stuck[row] = []string{""}
		}
	}
	for _, row := range account.Rows {
		add(row, f.Silent)
	}
	return stuck
}

// stuckAmong returns those of some nodes at which a row never recovered.
func (t *tabulator) stuckAmong(row account.Row, nodes []string) (stuck []string) {
	for _, node := range nodes {
		if slices.Contains(t.stuck[row], node) {
			stuck = append(stuck, node)
		}
	}
	return stuck
}
