package measure

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
)

// This file chooses the period that a run's table shows.

// worstOf returns the table with the most harm. That must not hide how the run ended, so its After may come from the
// last table.
func worstOf(tables []*account.Table) *account.Table {
	worst := slices.MaxFunc(tables, func(a, b *account.Table) int {
		return cmp.Or(cmp.Compare(totalOutageIn(a), totalOutageIn(b)), cmp.Compare(harmIn(a), harmIn(b)))
	})
	last := tables[len(tables)-1]
	switch {
	case worst == last:
	case last.After == nil: // some fault stays, so show the side that it affects least
		if worst.After == nil || endsBadly(last.Sides[0]) {
			worst.After = &last.Sides[0]
			worst.Remedy = ""
		}
	case worst.After == nil || slices.ContainsFunc(last.Columns(), endsBadly):
		worst.After = last.After
		worst.Remedy = ""
	default:
		hasUntried := func(c account.Cell) bool { return len(c.Untried) > 0 }
		worst.Recovered = !slices.ContainsFunc(last.After.Cells, hasUntried)
	}
	return worst
}

// endsBadly reports whether some calls still failed, or some list was still flawed, when a column ended.
func endsBadly(c account.Column) bool {
	return slices.ContainsFunc(c.Cells, func(cell account.Cell) bool {
		staysFlawed := cell.Flawed != nil && cell.Flawed.ToTheEnd
		return len(cell.Stuck)+len(cell.Unconfirmed) > 0 || cell.Ongoing || staysFlawed
	})
}

// totalOutageIn returns the longest time for which a row stopped on every side that was tried. It is 0 for the few
// seconds that an ordinary failover takes.
func totalOutageIn(t *account.Table) (longest time.Duration) {
	for row := range t.Sides[0].Cells {
		shortest := facts.Never
		for _, side := range t.Sides {
			if cell := side.Cells[row]; cell.WasTried() && !isStopped(side, t) {
				shortest = min(shortest, cell.Outage)
			}
		}
		if facts.LongOutage <= shortest && shortest < facts.Never {
			longest = max(longest, shortest)
		}
	}
	return longest
}

// isStopped reports whether a column's nodes do not run while others do. That they do not answer is no news.
func isStopped(c account.Column, t *account.Table) bool {
	cannotAnswer := c.Role == account.Down || c.Role == account.Paused
	return cannotAnswer && len(t.Sides) > 1
}

// harmIn sums up the times for which calls failed or lists were flawed, over rows and nodes.
func harmIn(t *account.Table) (harm time.Duration) {
	for _, c := range t.Columns() {
		if isStopped(c, t) {
			continue
		}
		for _, cell := range c.Cells {
			share := float64(cell.Failed+cell.Open) / float64(max(cell.Calls(), 1))
			lost := max(cell.Outage, cell.Slowest, time.Duration(share*float64(cell.Failing)))
			if cell.Flawed != nil && !cell.Flawed.WithinLease {
				lost = max(lost, cell.Flawed.Longest)
			}
			harm += lost * time.Duration(len(c.Nodes))
		}
	}
	return harm
}
