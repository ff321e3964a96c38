package measure

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/model/words"
)

// This file fills the cells of lists. A subscriber is on the side of the node from which it has its list.

// hasSubscribers reports whether a subscriber held a list from a column's nodes.
func (t *tabulator) hasSubscribers(c account.Column) bool {
	return slices.ContainsFunc(t.in.Subscriptions(), func(s *history.Subscription) bool {
		for n, push := range s.Pushes {
			held := facts.Span{From: push.Answered, To: s.Until(n)}.Clipped(c.Span())
			if held.Length() > facts.Noticeable && slices.Contains(c.Nodes, push.Sender) {
				return true
			}
		}
		return false
	})
}

// addFlaws adds the worst lapses of a row's lists to a cell.
func (t *tabulator) addFlaws(cell *account.Cell, c account.Column, isAfter bool) {
	lapses := where(t.byRow[cell.Row], func(l *account.Lapse) bool {
		isThere := slices.Contains(c.Nodes, l.Viewer)
		if l.Place == account.AtSubscriber {
			isThere = len(l.Nodes) > 0 && slices.Contains(c.Nodes, l.Nodes[0])
		}
		// After the last fault, an expiry would look like a harm of that fault.
		isUnrelated := isAfter && l.IsExpiry() && l.From >= c.From
		return isThere && slices.Contains(account.Flaws, l.Kind) && l.From < c.To && l.To > c.From && !isUnrelated
	})
	if len(lapses) == 0 {
		return
	}
	late := where(lapses, isLateFlaw)
	if isAfter && catchesUp(late, c.From, c.From+t.in.Bounds.Converge) {
		cell.CaughtUp = detached(slices.MaxFunc(late, func(a, b *account.Lapse) int { return cmp.Compare(a.To, b.To) }))
		return
	}
	rank := func(l *account.Lapse) int {
		stays := l.ToTheEnd && !l.IsExpiry() && c.To == t.in.End()
		isOfLoad := !l.Listing.IsPinned
		return slices.Index([]bool{stays && isOfLoad, stays, !l.IsExpiry() && isOfLoad, !l.IsExpiry(), true}, true)
	}
	worst := slices.MinFunc(lapses, func(a, b *account.Lapse) int {
		return cmp.Or(rank(a)-rank(b), account.ByLength(b, a))
	})
	shown := []*account.Lapse{worst}
	other := longest(where(lapses, func(l *account.Lapse) bool { return !l.Listing.IsPinned && l.Kind != worst.Kind }))
	if other != nil && 2*other.Length() >= worst.Length() {
		shown = append(shown, other)
	}
	for _, one := range shown {
		f, instances := account.Flawed{Worst: *detached(one)}, map[instance]bool{}
		for _, l := range lapses {
			if l.Kind == one.Kind && rank(l) == rank(one) {
				f.Viewers = append(f.Viewers, l.Viewer)
				instances[instanceOf(l)] = true
				t.isShown[l] = t.isShown[l] || l.Span().Overlaps(one.Span())
			}
		}
		f.Instances, f.Viewers = len(instances), words.SortedNames(f.Viewers)
		cell.Flaws = append(cell.Flaws, f)
	}
}

// isLateFlaw reports whether a lapse of lists is a harm, and more than an ordinary expiry.
func isLateFlaw(l *account.Lapse) bool {
	return isHarm(l) && slices.Contains(account.Flaws, l.Kind) && !l.IsExpiry()
}

// catchesUp reports whether some lapses, which are sorted by their start, are the recovery from a fault that ended at a
// moment: one began before that, all began by a deadline, and a right list ended each.
func catchesUp(lapses []*account.Lapse, healed, deadline time.Duration) bool {
	return len(lapses) > 0 && lapses[0].From < healed && lapses[len(lapses)-1].From <= deadline &&
		!slices.ContainsFunc(lapses, func(l *account.Lapse) bool { return l.Listing.EndsUnseen })
}
