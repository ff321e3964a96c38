package lapse

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/words"
)

// This file follows the tracks of calls: those of each row at each node, and for the clients of each side. All calls
// are in the order of their invocation.

// Precision is how far apart two calls may be and still date the end of a lapse: the usual interval of the steady calls
// of a side, and the time for an answer.
const Precision = 1100 * time.Millisecond

// OfCalls returns the lapses of all calls, sorted by their start.
func OfCalls(in history.Input) []*account.Lapse {
	type key struct{}
	return history.Cached(in, key{}, func(in history.Input) (all []*account.Lapse) {
		f := newCallFollower(in)
		for _, row := range account.Rows {
			all = append(all, f.ofRow(row)...)
		}
		slices.SortStableFunc(all, account.ByStart)
		return all
	})
}

// OfOneClient returns the lapses among the calls of one client. They are not among those of the run.
func OfOneClient(in history.Input, calls []*model.Operation) []*account.Lapse {
	return slices.DeleteFunc((&callFollower{in: in, design: in.Design()}).follow(calls), isBypassed)
}

// Sides divides the calls of the clients that may change their node by the sides of these clients.
func Sides(in history.Input, calls []*model.Operation) (all [][]*model.Operation) {
	p := history.PlacesOf(in)
	with, sides := facts.Grouped(facts.Selected(calls, func(o *model.Operation) bool { return !StaysAtNode(o) }),
		func(o *model.Operation) string { return p.SideOf(o.Invoked.Client) }, strings.Compare)
	for _, side := range sides {
		all = append(all, with[side])
	}
	return all
}

type callFollower struct {
	in     history.Input
	design account.Design
	// faults and remedies are the times at which steps began and ended, in order.
	faults, remedies []time.Duration
}

func newCallFollower(in history.Input) *callFollower {
	f := &callFollower{in: in, design: in.Design()}
	for _, s := range history.Steps(in) {
		f.faults = append(f.faults, s.During.From)
		f.remedies = append(f.remedies, s.During.To)
	}
	slices.Sort(f.remedies)
	return f
}

// ofRow returns the lapses of a row for each side, and at each node.
func (f *callFollower) ofRow(row account.Row) (all []*account.Lapse) {
	calls, p := ByRow(f.in)[row], history.PlacesOf(f.in)
	if !slices.ContainsFunc(calls, account.IsTroubled) {
		return nil
	}
	isRowStuck := false
	for _, side := range Sides(f.in, calls) {
		client := side[0].Invoked.Client
		for _, l := range slices.DeleteFunc(f.ofTrack(row, side), f.isNoOutage) {
			l.Kind, l.Place = account.Stopped, account.AtClients
			l.Viewer, l.Zone = p.ClientsOf(client), p.ZoneOf(client)
			l.Calls.NeverRecovered = f.isOverdue(l) && !f.isAnsweredLater(l)
			isRowStuck = isRowStuck || l.Calls.NeverRecovered && !l.Calls.IsPartial
			all = append(all, l)
		}
	}
	byNode, nodes := facts.Grouped(calls, p.NodeFor, strings.Compare)
	for _, node := range nodes {
		for _, l := range f.ofTrack(row, byNode[node]) {
			l.Place, l.Viewer, l.Zone = account.AtNode, node, p.ZoneOf(node)
			// Clients that wander from node to node leave too few failures at each.
			isStuckWithRow := isRowStuck && l.Calls.IsOngoing && slices.ContainsFunc(l.Calls.Troubled, f.hadToSucceed)
			l.Calls.NeverRecovered = (f.isOverdue(l) || isStuckWithRow) && !f.isAnsweredLater(l)
			all = append(all, l)
		}
	}
	return all
}

// ofTrack returns the lapses of a row at one place. A kind of calls that keeps failing while others succeed has lapses
// of its own. Each troubled call is in one lapse.
func (f *callFollower) ofTrack(row account.Row, calls []*model.Operation) (all []*account.Lapse) {
	if !slices.ContainsFunc(calls, account.IsTroubled) {
		return nil
	}
	byKind, kinds := facts.Grouped(calls, func(o *model.Operation) facts.Kind { return f.design.AnyKindOf(&o.Invoked) },
		cmp.Compare[facts.Kind])
	isTaken := map[*model.Operation]bool{}
	for _, kind := range kinds {
		for _, l := range f.follow(byKind[kind]) {
			if l.Calls.IsPartial = kind != "" && failsAlone(l, calls); l.Calls.IsPartial {
				all = append(all, l)
				for _, o := range l.Calls.Troubled {
					isTaken[o] = true
				}
			}
		}
	}
	for _, l := range f.follow(facts.Selected(calls, func(o *model.Operation) bool { return !isTaken[o] })) {
		// A slow call of another kind's lapse may have succeeded meanwhile.
		l.Calls.IsPartial = len(l.Calls.Kinds) > 0 &&
			slices.ContainsFunc(facts.InvokedDuring(calls, l.Span()), func(o *model.Operation) bool {
				return isTaken[o] && account.Succeeded(o) && o.Completed.T < l.To
			})
		all = append(all, l)
	}
	for _, l := range all {
		l.Row = row
	}
	return all
}

// failsAlone reports whether the calls of a lapse went on failing after another call of their row had succeeded.
func failsAlone(l *account.Lapse, row []*model.Operation) bool {
	firstSuccess := facts.Never
	for _, o := range facts.InvokedDuring(row, l.Span()) {
		if account.Succeeded(o) && o.Completed.T < l.To {
			firstSuccess = min(firstSuccess, o.Completed.T)
		}
	}
	later := facts.InvokedFrom(l.Calls.Troubled, firstSuccess)
	return len(later) > 0 && !areFew(later, facts.Span{From: later[0].Invoked.T, To: l.To})
}

// follow returns the lapses among some calls. Each has the troubled calls that were sent until the first success.
func (f *callFollower) follow(calls []*model.Operation) (all []*account.Lapse) {
	var open *account.Lapse
	var served time.Duration
	for _, o := range calls {
		isTroubled := account.IsTroubled(o)
		if open != nil {
			isOver := open.Calls.ServedAfter > 0 && o.Invoked.T >= open.Calls.ServedAfter
			if isOver || isTroubled && f.followsIdleRemedy(o, open.To) {
				open.Calls.IsOngoing = false
				served = max(served, open.To)
				open = nil
			}
		}
		if isTroubled && open == nil {
			open = &account.Lapse{From: o.Invoked.T, Kind: account.Slow}
			open.Calls = account.Calls{ServedBefore: min(cmp.Or(served, o.Invoked.T), o.Invoked.T), IsOngoing: true}
			all = append(all, open)
		}
		if isTroubled {
			f.add(open, o)
		}
		if isAnswered(o) {
			served = o.Completed.T
		}
		if isAnswered(o) && open != nil {
			open.Calls.ServedAfter = min(cmp.Or(open.Calls.ServedAfter, served), served)
			open.Calls.IsOngoing = false
		}
	}
	for _, l := range all {
		if after := l.Calls.ServedAfter; after > 0 && after-l.To <= Precision {
			l.To = after
		}
		l.Calls.AreFew = areFew(l.Calls.Troubled, l.Span())
		l.From = f.startOf(l, calls)
		l.Calls.ServedBefore = min(l.Calls.ServedBefore, l.From)
		l.ToTheEnd = l.Calls.IsOngoing && f.in.End()-l.To < facts.LongOutage
		l.Nodes = words.SortedNames(l.Nodes)
	}
	return all
}

// add adds a troubled call to a lapse.
func (f *callFollower) add(l *account.Lapse, o *model.Operation) {
	l.Calls.Troubled = append(l.Calls.Troubled, o)
	l.To = max(l.To, facts.Took(o).To)
	if account.Succeeded(o) {
		l.Calls.Slow++
		l.Calls.Slowest = max(l.Calls.Slowest, facts.Took(o).Length())
	} else {
		l.Calls.Failed++
		l.Kind = account.Failed
	}
	if node := history.NodeOf(o); !slices.Contains(l.Nodes, node) {
		l.Nodes = append(l.Nodes, node)
	}
	if kind := f.design.AnyKindOf(&o.Invoked); kind != "" && !l.Has(kind) {
		l.Calls.Kinds = append(l.Calls.Kinds, kind)
	}
}

// followsIdleRemedy reports whether nobody called for a long time before a call, in which one step ended and another
// began. Without a new step, the next failure shows that a lapse has lasted.
func (f *callFollower) followsIdleRemedy(o *model.Operation, tried time.Duration) bool {
	remedy, _ := slices.BinarySearch(f.remedies, tried)
	fault, _ := slices.BinarySearch(f.faults, tried)
	hasRemedy := remedy < len(f.remedies) && f.remedies[remedy] < o.Invoked.T
	hasFault := fault < len(f.faults) && f.faults[fault] <= o.Completed.T
	return hasRemedy && hasFault && o.Invoked.T-tried >= facts.LongOutage
}

// areFew returns Calls.AreFew for the troubled calls of a period.
func areFew(calls []*model.Operation, period facts.Span) bool {
	const manyCalls, someCalls = 5, 3
	tried := min(facts.LastEnd(calls), period.To) - period.From
	isDense := len(calls) >= manyCalls && tried >= facts.Noticeable
	isLong := len(calls) >= someCalls && tried >= facts.LongOutage
	return !isDense && !isLong
}

// startOf returns when the fault began with which a lapse began, or else the lapse's own start.
func (f *callFollower) startOf(l *account.Lapse, calls []*model.Operation) time.Duration {
	first, _ := slices.BinarySearch(f.faults, l.From-facts.Noticeable+1)
	for _, fault := range f.faults[first:] {
		endsBefore := func(o *model.Operation) bool { return o.Completed.T < fault }
		if fault >= min(l.From+facts.Noticeable, l.To) || slices.ContainsFunc(l.Calls.Troubled, endsBefore) {
			break
		}
		// Calls that were open when the fault came fail too. A call that was served after it shows that it stopped
		// nothing.
		between := facts.InvokedDuring(calls, facts.Span{From: fault, To: l.From})
		isOther := func(o *model.Operation) bool { return o.Invoked.T < l.From || !account.IsTroubled(o) }
		if fault >= l.From || !slices.ContainsFunc(between, isOther) {
			return fault
		}
	}
	return l.From
}

// isBypassed reports whether another call was served before those of a lapse had failed or waited for a second.
func isBypassed(l *account.Lapse) bool {
	hasEnded := func(o *model.Operation) bool { return o.Completed.T <= l.To }
	return l.Length() < facts.Noticeable && !slices.ContainsFunc(l.Calls.Troubled, hasEnded)
}

// isNoOutage reports whether a lapse of some clients says nothing about the cluster. That is so for a few calls to
// nodes that were down, for a short time in which nobody happened to call the others, and no election was due.
func (f *callFollower) isNoOutage(l *account.Lapse) bool {
	g := reach.Of(f.in)
	couldBeServed := func(o *model.Operation) bool {
		node, isKnown := g.Numbers[history.NodeOf(o)]
		isUp := func(e *reach.Epoch) bool { return e.RunningNodes.Has(node) || e.Quorum.Empty() }
		lackedLeader := history.MayNeedLeader(o) && slices.ContainsFunc(Vacancies(f.in),
			func(v facts.Vacancy) bool { return v.Span.Overlaps(facts.Took(o)) })
		return !isKnown || lackedLeader || g.Always(facts.Took(o), isUp)
	}
	isBrief := l.Calls.AreFew && facts.LastEnd(l.Calls.Troubled)-l.From < facts.LongOutage
	return isBypassed(l) || isBrief && !slices.ContainsFunc(l.Calls.Troubled, couldBeServed)
}
