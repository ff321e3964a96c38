package measure

import (
	"cmp"
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/lapse"
	"muster/model"
	"muster/model/words"
)

// This file fills the cells of calls.

// sentTo returns the calls to some nodes in a period, except those that had just been sent when it ended, and the
// heartbeats that found no instance.
func (t *tabulator) sentTo(calls []*model.Operation, nodes []string, during facts.Span) []*model.Operation {
	p := history.PlacesOf(t.in)
	return facts.Selected(facts.InvokedDuring(calls, facts.Span{From: during.From, To: during.To - 1}),
		func(o *model.Operation) bool {
			isTooYoung := o.Completed.T > during.To && during.To-o.Invoked.T < facts.Noticeable
			return !isTooYoung && !facts.FoundNoInstance(o) && slices.Contains(nodes, p.NodeFor(o))
		})
}

// callsCell counts the calls of a row in a column, and selects their lapses.
func (t *tabulator) callsCell(row account.Row, c account.Column) account.Cell {
	cell := account.Cell{Row: row}
	calls := t.sentTo(lapse.ByRow(t.in)[row], c.Nodes, c.Span())
	for _, o := range calls {
		switch {
		case o.Completed.T > c.To:
			cell.Open++
		case !account.Succeeded(o):
			cell.Failed++
		case account.IsTroubled(o):
			cell.Slow++
		default:
			cell.Prompt++
		}
	}
	lapses := where(t.byRow[row], func(l *account.Lapse) bool {
		lastsInto := l.Calls.IsOngoing || max(l.To, l.Calls.ServedAfter) > c.From
		isHere := l.Place == account.AtNode && slices.Contains(c.Nodes, l.Viewer)
		return isHere && l.IsOfCalls() && l.From < c.To && lastsInto
	})
	own := where(lapses, func(l *account.Lapse) bool { return len(t.sentTo(l.Calls.Troubled, c.Nodes, c.Span())) > 0 })
	for _, l := range own {
		if l.Kind == account.Failed || facts.LastEnd(l.Calls.Troubled) > c.To {
			cell.Failing = facts.Span{From: cmp.Or(cell.Failing.From, l.From), To: max(cell.Failing.To, l.To)}
		}
		if l.Calls.Slowest > cmp.Or(cell.Slowest, &account.Lapse{}).Calls.Slowest {
			cell.Slowest = detached(l)
		}
	}
	cell.Failing = cell.Failing.Clipped(facts.Span{From: min(c.From, cell.Failing.To), To: c.To})
	cell.Recovery = detached(recovery(lapses, facts.Selected(calls, account.IsTroubled), c))
	outages := where(own, func(l *account.Lapse) bool { return l.IsOutage() && l.Calls.Failed > 0 })
	cell.Outage = detached(longest(outages))
	if l := cmp.Or(cell.Recovery, cell.Outage); l != nil && l.From >= c.From {
		cell.OnlyAt = t.onlyAt(l, own, calls)
	}
	for _, node := range c.Nodes {
		if node != "" && t.hasStopped(row, node, c.Span()) {
			cell.Stopped = append(cell.Stopped, node)
		}
	}
	if c.To == t.in.End() {
		addEnding(&cell, lapses)
	}
	t.markShown(cell, own, c)
	return cell
}

// hasStopped reports whether a node was tried for a long outage in a period, and served no call of a row in it.
func (t *tabulator) hasStopped(row account.Row, node string, during facts.Span) bool {
	isLong := func(l *account.Lapse) bool {
		return l.Place == account.AtNode && l.Viewer == node && l.IsOutage() &&
			l.Span().Clipped(during).Length() >= facts.LongOutage
	}
	isServed := func(o *model.Operation) bool { return account.Succeeded(o) && o.Completed.T <= during.To }
	return slices.ContainsFunc(t.byRow[row], isLong) &&
		!slices.ContainsFunc(t.sentTo(lapse.ByRow(t.in)[row], []string{node}, during), isServed)
}

// recovery returns the first lapse to end after which the troubled calls of a column ceased, if it has lasted from the
// start of the column. A call or two that fail as a fault begins are no recovery.
func recovery(lapses []*account.Lapse, troubled []*model.Operation, c account.Column) (first *account.Lapse) {
	const someCalls = 3
	lastTrouble := c.From
	if len(troubled) > 0 {
		lastBegun := troubled[len(troubled)-1].Invoked.T
		lastTrouble = max(lastBegun-facts.Noticeable, facts.LastEnd(troubled)-facts.LongOutage)
	}
	for _, l := range lapses {
		served := l.Calls.ServedAfter
		isInherited := l.From < c.From && l.IsOutage()
		beginsWithFault := c.From > 0 && l.Calls.ServedBefore < c.From+facts.Noticeable && len(troubled) >= someCalls
		isFirst := first == nil || served < first.Calls.ServedAfter
		endsInColumn := max(lastTrouble, c.From) < served && served <= c.To
		if (isInherited || beginsWithFault) && endsInColumn && isFirst {
			first = l
		}
	}
	return first
}

// onlyAt returns Cell.OnlyAt for one of the lapses of a cell with some calls.
func (t *tabulator) onlyAt(one *account.Lapse, lapses []*account.Lapse, calls []*model.Operation) (nodes []string) {
	during := facts.Span{From: one.From + facts.Noticeable, To: one.To - facts.Noticeable}
	var served []string
	for _, o := range facts.InvokedDuring(calls, during) {
		if node := history.NodeOf(o); !account.IsTroubled(o) && node != one.Viewer && !slices.Contains(served, node) {
			served = append(served, node)
		}
	}
	for _, l := range lapses {
		if len(served) > 0 && l.Span().Overlaps(during) && !slices.Contains(served, l.Viewer) {
			nodes = append(nodes, l.Viewer)
		}
	}
	return words.SortedNames(nodes)
}

// addEnding adds the lapses that lasted to the end of the run.
func addEnding(cell *account.Cell, lapses []*account.Lapse) {
	for _, l := range where(lapses, func(l *account.Lapse) bool { return l.Calls.IsOngoing }) {
		last := l.Calls.Troubled[len(l.Calls.Troubled)-1]
		needsInstance := last.Invoked.Call == model.Heartbeat || last.Invoked.Call == model.Update
		mayBeRightRefusal := needsInstance && last.Completed.Phase == model.Fail && last.Completed.Status < 500
		if l.Calls.NeverRecovered {
			cell.Stuck = append(cell.Stuck, detached(l))
		} else if l.Viewer != "" && !mayBeRightRefusal {
			cell.Unconfirmed = words.SortedNames(append(cell.Unconfirmed, l.Viewer))
		}
	}
}

// markShown notes of which lapses a cell says enough: those that began in its column, and the outages of clients that
// ended when its nodes served again.
func (t *tabulator) markShown(cell account.Cell, own []*account.Lapse, c account.Column) {
	named := slices.Concat(cell.Stopped, cell.Unconfirmed)
	for _, l := range own {
		isCounted := l.Kind == account.Failed || cell.Failed+cell.Open == 0 || cell.Recovery != nil
		isTold := !cell.WasServed() || slices.Contains(named, l.Viewer) || len(named)+len(cell.Stuck) == 0 && isCounted
		// The last column says when a lapse of the last period ended, but nothing gives the end of an earlier one.
		endIsShown := l.To <= c.To+lapse.Precision || l.Calls.IsOngoing || c.To == t.lastChange
		if l.From >= c.From-lapse.Precision && isTold && endIsShown {
			t.isShown[l] = true
		}
	}
	for _, stop := range t.byRow[cell.Row] {
		if l := cmp.Or(cell.Recovery, cell.Outage); l != nil && stop.Place == account.AtClients && cell.WasServed() {
			isSame := (stop.From-l.From).Abs() < lapse.Precision && (stop.To-l.To).Abs() < lapse.Precision
			t.isShown[stop] = t.isShown[stop] || isSame
		}
	}
}
