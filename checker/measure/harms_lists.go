package measure

import (
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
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

// listParts returns a part for each flaw. It leaves out those of a witness while a client's instance has the same flaw.
func (t *tabulator) listParts(table *account.Table, verdicts []verdict.Verdict) (all []part) {
	ofClients := episodesOf(slices.DeleteFunc(slices.Clone(t.flaws), func(f flaw) bool { return f.ofRollCall }))
	for _, f := range t.flaws {
		isAlike := func(e account.Episode) bool {
			return e.Holder == f.Holder && e.Flaw == f.name && f.Span.Overlaps(facts.Span{From: e.From, To: e.To})
		}
		if f.ofRollCall && slices.ContainsFunc(ofClients, isAlike) {
			continue
		}
		p := part{instances: map[facts.InstanceID]bool{}, Harm: account.Harm{
			Path: f.path, Kind: f.name, Place: []string{f.Holder}, From: f.Span.From, To: f.Span.To,
			AtSubscribers: f.Lists[0].Pushed() && !t.in.Run.HasApplication(f.Holder),
			ToTheEnd:      f.ToTheEnd, Length: f.Span.Length(), InTable: showsFlaw(table, f),
			Standing: account.WithinBound, Reason: "the lease had not run out", WithinLease: !f.Late,
		}}
		if f.Late {
			p.Standing, p.Reason = standingAt(f.Holder, f.Span, verdicts, propertiesOf(f)...)
		}
		if !f.ofRollCall {
			p.instances[f.ID] = true
		}
		all = append(all, p)
	}
	return all
}

// showsFlaw reports whether a cell of the table names a flaw, with at least its length.
func showsFlaw(table *account.Table, f flaw) bool {
	return !f.Lists[0].Pushed() && slices.ContainsFunc(table.Columns(), func(c account.Column) bool {
		isThere := slices.Contains(c.Nodes, f.Holder) && f.Span.From < c.To && f.Span.To > c.From
		return isThere && slices.ContainsFunc(c.Cells, func(cell account.Cell) bool {
			shown := cell.Flawed
			if cell.Path != f.path || shown == nil {
				return false
			}
			if shown.IsRecovery(c) { // the cell gives only the end, which is enough for the flaws that came late
				return f.Span.From >= c.From && f.Span.Length() <= facts.LongOutage && f.Late
			}
			isAlike := shown.Flaw == f.name && shown.WithinLease != f.Late && (f.ofRollCall || !shown.OfRollCall)
			return isAlike && f.Span.Length() <= shown.Whole
		})
	})
}

// standingAt returns how the verdicts on some properties judge what one place showed in a period. For an excused harm
// it also returns the name of the tolerance or known failure.
func standingAt(
	place string, during facts.Span, verdicts []verdict.Verdict, properties ...verdict.Property,
) (standing account.Standing, excuse string) {
	standing = account.NotJudged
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
		return account.Excused, excuse
	}
	return standing, ""
}
