package reports

import (
	"cmp"
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/words"
)

// shownOutage is a row of the table of outages.
type shownOutage struct{ Calls, Where, From, To, Length, Standing, Mood string }

// maxListedOutages limits the outages on a page. figures.json has all.
const maxListedOutages = 50

// showOutages returns the first outages of a run, and counts the rest. It leaves out those that a wider one accounts
// for: a row's at a node that served nothing, and a node's while no node served.
func showOutages(a *account.Account) (rows []shownOutage, unlisted int) {
	if a == nil {
		return nil, 0
	}
	all := slices.DeleteFunc(slices.Clone(a.Outages), func(o account.Outage) bool {
		isOfAllCalls := o.Use == "" && o.Node == ""
		isSlight := o.Node != "" || o.Length() < 2*facts.Noticeable
		isMinor := o.HasFewCalls && isSlight && o.Standing != account.Violated && o.Standing != account.Excused
		return isOfAllCalls || isMinor
	})
	for _, o := range all {
		switch {
		case slices.ContainsFunc(all, func(wider account.Outage) bool { return accountsFor(wider, o) }):
		case len(rows) == maxListedOutages:
			unlisted++
		default:
			rows = append(rows, showOutage(o))
		}
	}
	return rows, unlisted
}

// accountsFor reports whether an outage makes a narrower one no news: that of one row at one node, or that of a cluster
// of which only one node was tried.
func accountsFor(wider, o account.Outage) bool {
	if o.Node == "" {
		isOfItsCalls := wider.Use == "" || wider.Row == o.Row
		isOnlyThere := wider.Node != "" && slices.Equal(o.TriedAt, []string{wider.Node})
		beginsInside := wider.From <= o.From && o.From < wider.To
		return isOfItsCalls && isOnlyThere && beginsInside && o.Standing == account.ByDesign
	}
	isOfItsNode := wider.Use == "" && wider.Node == o.Node
	isOfItsRow := wider.Row == o.Row && wider.Node == "" && len(wider.TriedAt) > 1
	isMinor := o.Standing == wider.Standing || o.Standing == account.ByDesign || o.Standing == account.WithinBound
	covers := wider.From-facts.LongOutage < o.From && o.To < wider.To+facts.LongOutage
	isWider := isOfItsNode || isOfItsRow
	return o.Use != "" && isWider && isMinor && covers
}

func showOutage(o account.Outage) shownOutage {
	row := shownOutage{
		Calls: o.Title(), Where: cmp.Or(o.Node, "all nodes"), From: words.Tenths(o.From), To: words.Tenths(o.To),
		Length: words.Tenths(o.Length()), Standing: string(o.Standing), Mood: "quiet",
	}
	if tried := words.ListOf(o.TriedAt); o.Node == "" && o.IsNarrow() && tried != "" {
		row.Where += " (only " + tried + " tried)"
	}
	if o.Use == "" {
		row.Calls = "all calls"
	}
	if o.IsOngoing || o.EndsUnseen {
		row.To += ", the last try"
	}
	if o.NeverRecovered {
		row.Length = verdict.NeverRecovered
	}
	switch o.Standing {
	case account.Violated:
		row.Mood = "bad"
	case account.Excused:
		row.Standing += ": " + o.Excuse
		row.Mood = "unsure"
	case account.NotJudged:
		row.Mood = "unsure"
	}
	return row
}
