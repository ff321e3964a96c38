package measure

import (
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
)

// This file finds the harms to lists.

// ofAnyFlaw are the properties that can reject each flaw of an ephemeral instance.
var ofAnyFlaw = []verdict.Property{
	verdict.Spread, verdict.Expiry, verdict.AsWritten, verdict.Converged, verdict.Listed, verdict.Pushed,
}

// propertiesOf returns the properties that can reject a flaw.
func propertiesOf(f flaw) []verdict.Property {
	switch {
	case f.path == account.Raft, f.Flaw.OfPersistent():
		return []verdict.Property{verdict.Durable, verdict.AsWritten, verdict.Pushed}
	case f.Flaw.HidesLive():
		return append(slices.Clip(ofAnyFlaw), verdict.NoLoss, verdict.Kept)
	}
	return append(slices.Clip(ofAnyFlaw), verdict.NoGhost)
}

// listParts returns a part for each flaw.
func (t *tabulator) listParts(table *account.Table, verdicts []verdict.Verdict) (all []part) {
	for _, f := range t.flaws {
		p := part{instances: map[facts.InstanceID]bool{f.ID: true}, Harm: account.Harm{
			Path: f.path, Kind: f.name, Place: []string{f.Holder}, From: f.Span.From, To: f.Span.To,
			AtSubscribers: f.Lists[0].Pushed() && !t.in.Run.HasApplication(f.Holder),
			ToTheEnd:      f.ToTheEnd, Length: f.Span.Length(), InTable: showsFlaw(table, f),
			Standing: account.WithinBound, Reason: "until the lease ends", WithinLease: !f.Late,
		}}
		if f.Late {
			p.Standing, p.Reason = standingAt(f.Holder, f.Span, verdicts, propertiesOf(f)...)
		}
		if f.Late && p.Standing == account.WithinBound && t.isUnpromised(f) {
			p.Standing = account.NotJudged
		}
		all = append(all, p)
	}
	return all
}

// isUnpromised reports whether a flaw is at a node behind a partial partition, of a path that promises nothing there.
func (t *tabulator) isUnpromised(f flaw) bool {
	g := reach.Of(t.in)
	node, isNode := g.Numbers[f.Holder]
	middle := f.Span.From + f.Span.Length()/2
	needsGroup := f.path == account.Raft || !t.in.Traits().AnyNodeServes
	return isNode && needsGroup && g.InNoGroup(node, facts.Span{From: middle, To: middle})
}

// showsFlaw reports whether a cell of the table names a flaw, with at least its length and for the same time.
func showsFlaw(table *account.Table, f flaw) bool {
	return !f.Lists[0].Pushed() && slices.ContainsFunc(table.Columns(), func(c account.Column) bool {
		return slices.Contains(c.Nodes, f.Holder) && slices.ContainsFunc(c.Cells, func(cell account.Cell) bool {
			shown := cell.Flawed
			if cell.Path != f.path || shown == nil || shown.IsRecovery(c) {
				return false
			}
			isAlike := shown.Flaw == f.name && shown.WithinLease != f.Late
			isThen := f.Span.Overlaps(facts.Span{From: shown.WholeFrom, To: shown.WholeFrom + shown.Whole})
			return isAlike && isThen && f.Span.Length() <= shown.Whole
		})
	})
}

// standingAt returns how the verdicts on some properties judge what one place showed in a period. For an excused harm
// it also returns the reason, which names the tolerance or known failure.
func standingAt(
	place string, during facts.Span, verdicts []verdict.Verdict, properties ...verdict.Property,
) (standing account.Standing, reason string) {
	standing = account.NotJudged
	excuse := ""
	for _, v := range verdicts {
		if !slices.Contains(properties, v.Property) || v.Outcome == verdict.Undecided {
			continue
		}
		standing = account.WithinBound
		for _, e := range v.Excused {
			if e.First.Node == place && during.Holds(e.First.T) {
				excuse = string(e.Tolerance)
			}
		}
		for _, i := range v.Incidents {
			isThere := len(i.Viewers) == 0 || slices.Contains(i.Viewers, place)
			switch {
			case !isThere || !during.Overlaps(facts.Span{From: i.From, To: i.To}):
			case i.Known == "":
				return account.Violated, ""
			default:
				excuse = i.Known
			}
		}
	}
	if excuse != "" {
		return account.Excused, "as " + excuse
	}
	return standing, ""
}
