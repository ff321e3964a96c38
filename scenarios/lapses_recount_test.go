package scenarios_test

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/model"
)

// This file compares the stored lapses of a run with its history.

func nodeOf(o model.Operation) string { return cmp.Or(o.Completed.Node, o.Invoked.Node) }

func failedOrHung(o model.Operation) bool {
	return !o.Completed.NotRegistered && (!succeeded(o) || o.Completed.T-o.Invoked.T >= time.Second)
}

// recountCalls checks that each failed or slow call is in one lapse of its node, and that nothing was served in a
// lapse. Each call must be at the node for whose side it counts.
func (r *records) recountCalls(t *testing.T, lapses []*account.Lapse) {
	for _, row := range account.Rows {
		all := r.callsIn(account.Column{Nodes: r.Run.Nodes(), To: r.Run.Lasted}, row)
		said, troubled := 0, 0
		for _, l := range lapses {
			if l.Row == row && l.IsOfCalls() {
				r.recountLapse(t, l, all)
				if l.Place == account.AtNode {
					said += l.Calls.Failed + l.Calls.Slow
				}
			}
		}
		for _, o := range all {
			if !failedOrHung(o) {
				continue
			}
			troubled++
			assert.True(t, slices.ContainsFunc(lapses, func(l *account.Lapse) bool {
				isThere := l.Row == row && l.IsOfCalls() && l.Viewer == nodeOf(o)
				return isThere && l.Span().Overlaps(facts.Span{From: o.Invoked.T, To: o.Completed.T + 1})
			}), "%s: no lapse has the call of %s at %v", r.Folder, o.Invoked.Client, o.Invoked.T)
		}
		assert.Equal(t, troubled, said, "%s: %s", r.Folder, row.Title())
	}
}

// recountLapse checks that calls of its row begin and end a lapse, and that none succeeded in it.
func (r *records) recountLapse(t *testing.T, l *account.Lapse, calls []model.Operation) {
	var begins, ends bool
	for _, o := range calls {
		isThere := nodeOf(o) == l.Viewer
		if l.Place == account.AtClients {
			isRoaming := o.Invoked.Call != model.Observe && !model.IsPinned(o.Invoked.Client)
			isThere = isRoaming && r.isIn(l.Zone, o.Invoked.Client)
		}
		isOfKind := !l.Calls.IsPartial || l.Has(r.kindOf(o))
		if !isThere {
			continue
		}
		begins = begins || failedOrHung(o) && (o.Invoked.T-l.From).Abs() <= time.Second
		ends = ends || (o.Completed.T-l.To).Abs() <= 1
		hasOneSide := l.Place == account.AtNode || len(r.Run.Clients) == 0 // a cut can divide a zone
		isInside := l.From < o.Invoked.T && o.Completed.T < l.To
		assert.False(t, hasOneSide && isOfKind && isInside && succeeded(o), "%s: a call succeeded at %v, in %+v",
			r.Folder, o.Completed.T, *l)
	}
	assert.True(t, begins && ends, "%s: begins %v, ends %v: %+v", r.Folder, begins, ends, *l)
}

// onePoll is how far two readings of the same lists may differ.
const onePoll = 2500 * time.Millisecond

// recountLists checks that the history has each lapse of lists, and that a lapse covers each long stretch.
func (r *records) recountLists(t *testing.T, lapses []*account.Lapse) {
	stretches := r.stretches()
	isSame := func(l *account.Lapse, s wrongStretch) bool {
		return l.Viewer == s.holder && l.Kind == kindOf(s.how) && l.From <= s.to && s.from <= l.To
	}
	for _, l := range lapses {
		if !slices.Contains(account.Flaws, l.Kind) || !l.Listing.IsLate {
			continue
		}
		assert.True(t, slices.ContainsFunc(stretches, func(s wrongStretch) bool {
			isOfInstance := s.id.service == l.Listing.Service && s.id.key.String() == l.Listing.Instance
			// muster divides old values by the first write that they lack.
			hasStart := l.From >= s.from-onePoll && (l.Kind == account.Stale || l.To-l.Length() <= s.from+onePoll)
			return isOfInstance && isSame(l, s) && hasStart && l.To <= s.to+onePoll
		}), "%s: the history lacks %+v", r.Folder, *l)
	}
	for _, s := range stretches {
		if min(s.to-s.from, s.behind) <= r.Bounds.Sync+onePoll || s.isUnsure {
			continue
		}
		var spans []facts.Span
		for _, l := range lapses {
			if isSame(l, s) {
				spans = append(spans, facts.Span{From: l.To - l.Length(), To: l.To})
			}
		}
		covered := facts.TotalLength(facts.Span{From: s.from, To: s.to}.Within(facts.Joined(spans)))
		assert.Greater(t, covered, min(s.to-s.from, s.behind)-2*onePoll, "%s: no lapse has %+v", r.Folder, s)
	}
}
