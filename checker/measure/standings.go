package measure

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/checker/internal/requests"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// This file relates the account to the verdicts: which outages they reject or excuse, and what they leave unjudged.

// WithStandings returns the outages of a run with the standings that its verdicts give them.
func WithStandings(in history.Input, verdicts []verdict.Verdict) []account.Outage {
	all := slices.Clone(Outages(in))
	for i := range all {
		setStanding(in, verdicts, &all[i])
	}
	return all
}

// setStanding sets the standing and the excuse of an outage.
func setStanding(in history.Input, verdicts []verdict.Verdict, o *account.Outage) {
	duties := requests.DutiesOf(in)
	ofCalls := slices.DeleteFunc(slices.Clone(verdicts), func(v verdict.Verdict) bool {
		return v.Property != verdict.Available && v.Property != verdict.Steady
	})
	o.Standing = account.ByDesign
	byDesign := 0
	ifOwed, knownAs := standingByIncidents(*o, ofCalls)
	for _, call := range o.Troubled {
		standing, tolerance := duties.Standing(call)
		excuse := string(tolerance)
		isCounted := slices.ContainsFunc(ofCalls, func(v verdict.Verdict) bool {
			return slices.ContainsFunc(v.Excused, func(e verdict.Excuse) bool { return e.Tolerance == tolerance })
		})
		isLong := o.Length() >= in.Bounds.Sync
		escapesChecks := ifOwed == account.WithinBound && isLong && !requests.IsFollowed(call)
		switch isOwed := standing == account.Violated || standing == account.Excused; {
		case !isOwed || isCounted:
		case escapesChecks:
			standing = account.NotJudged
			excuse = ""
		default:
			standing = ifOwed
			excuse = knownAs
		}
		if standing == account.ByDesign {
			byDesign++
		}
		if slices.Index(account.Standings, standing) > slices.Index(account.Standings, o.Standing) {
			o.Standing = standing
			o.Excuse = excuse
		}
	}
	// Most outages end with a few calls that fall into the recovery.
	if o.Standing == account.WithinBound && 2*byDesign > len(o.Troubled) {
		o.Standing = account.ByDesign
	}
	isBenign := o.Standing == account.ByDesign || o.Standing == account.WithinBound
	if isBenign && isStop(in, *o) {
		o.Standing = account.NotJudged
	}
	if o.NeverRecovered && o.Standing != account.Excused {
		o.Standing = account.Violated
	}
	o.NeverRecovered = o.NeverRecovered && o.Standing == account.Violated
}

// standingByIncidents returns the standing of an outage whose calls had to succeed, and the name of the known failure
// that excuses it, if any.
func standingByIncidents(o account.Outage, verdicts []verdict.Verdict) (standing account.Standing, knownAs string) {
	if len(verdicts) == 0 {
		return account.NotJudged, ""
	}
	standing = account.WithinBound // no verdict minds a failure or two
	for _, v := range verdicts {
		for _, i := range v.Incidents {
			isThere := len(i.Viewers) == 0 || o.Node == "" || slices.Contains(i.Viewers, o.Node)
			switch {
			case !isThere || !o.Span().Overlaps(facts.Span{From: i.From, To: i.To}):
			case i.Known == "":
				return account.Violated, ""
			default:
				standing = account.Excused
				knownAs = i.Known
			}
		}
	}
	return standing, knownAs
}

// Unjudged returns what went wrong while nothing was promised, or nil. With isJudged false, Available has no verdict,
// so the calls that had to succeed count too. It leaves out what went wrong at a node for less than Bounds.Sync.
func Unjudged(in history.Input, isJudged bool) *account.Unjudged {
	duties := requests.DutiesOf(in)
	unrecovered := Unrecovered(in)
	failed := selected(countedIn(in).all, func(o *model.Operation) bool {
		if account.Succeeded(o) {
			return false
		}
		standing, _ := duties.Standing(o)
		isFollowed := isJudged && requests.IsFollowed(o)
		isStuck := slices.ContainsFunc(unrecovered, func(u account.Outage) bool { return u.Span().Holds(o.Invoked.T) })
		lacksVerdict := standing == account.Violated && !isFollowed && !isStuck
		return standing == account.NotJudged || lacksVerdict
	})
	u := &account.Unjudged{}
	var periods []facts.Span
	byRow, rows := facts.Grouped(failed, func(o *model.Operation) int {
		row, hasRow := in.Design().RowOf(&o.Invoked)
		if !hasRow {
			return len(account.Rows)
		}
		return slices.Index(account.Rows, row)
	}, cmp.Compare[int])
	for _, row := range rows {
		count := account.RowCount{Row: append(slices.Clip(account.Rows), account.Row{})[row]}
		hasFailed := false
		byNode, nodes := facts.Grouped(byRow[row], history.NodeOf, strings.Compare)
		for _, node := range nodes {
			if own := failingPeriods(byNode[node], in.Bounds.Detect); totalLength(own) >= in.Bounds.Sync {
				hasFailed = true
				count.Count += len(byNode[node])
				u.Nodes = append(u.Nodes, node)
				periods = slices.Concat(periods, own, outagesAround(in, count.Row, node, own))
			}
		}
		if hasFailed {
			u.Failed = append(u.Failed, count)
		}
	}
	periods = facts.Joined(append(periods, addUnjudgedFlaws(in, u)...))
	if len(periods) == 0 {
		return nil
	}
	u.Nodes = slices.DeleteFunc(words.SortedNames(u.Nodes), func(node string) bool { return node == "" })
	hadTime := func(o *model.Operation) bool {
		return isPoll(o) || !duties.TimeoutTooShort(o, facts.Span{From: o.Invoked.T, To: o.Completed.T})
	}
	if len(u.Failed) > 0 && !slices.ContainsFunc(failed, hadTime) {
		u.ShortTimeout = duties.Load.TimeoutOf(failed[0].Invoked.Client)
	}
	u.From = periods[0].From
	u.Length = totalLength(periods)
	return u
}

// outagesAround returns the times of the outages of a row at a node that lie mostly within some periods.
func outagesAround(in history.Input, row account.Row, node string, periods []facts.Span) (spans []facts.Span) {
	for _, o := range Outages(in) {
		isThere := o.Row == row && o.Node == node && o.Client == ""
		if isThere && 2*totalLength(o.Span().Within(periods)) > o.Length() {
			spans = append(spans, o.Span())
		}
	}
	return spans
}

// addUnjudgedFlaws adds the flaws of lists that began under a partial partition, of a system that promises nothing
// then. It returns their times under that partition.
func addUnjudgedFlaws(in history.Input, u *account.Unjudged) (periods []facts.Span) {
	g := reach.Of(in)
	hasPartial := slices.ContainsFunc(g.Nodes, func(name string) bool {
		return g.InNoGroup(g.Numbers[name], facts.Span{To: in.End()})
	})
	if in.Traits().AnyNodeServes || !hasPartial {
		return nil
	}
	names := map[string]bool{}
	for _, f := range flawsOf(in) {
		node, isNode := g.Numbers[f.Holder]
		overdue := facts.Span{From: f.Span.From, To: min(f.Span.To, f.Span.From+in.Bounds.Sync)}
		isUnpromised := func(at time.Duration) bool { return g.InNoGroup(node, facts.Span{From: at, To: at}) }
		if !isNode || !f.Late || !isUnpromised(overdue.From) || !isUnpromised(overdue.To) {
			continue
		}
		for _, e := range g.During(f.Span) {
			if e.From > overdue.To && !isUnpromised(e.From) {
				f.Span.To = min(f.Span.To, e.From)
			}
		}
		names[f.name] = true
		u.Nodes = append(u.Nodes, f.Holder)
		periods = append(periods, f.Span)
	}
	u.Flaws = slices.DeleteFunc(slices.Clone(account.Flaws), func(name string) bool { return !names[name] })
	return periods
}

// failingPeriods joins the times of failed calls that are at most a gap apart.
func failingPeriods(failed []*model.Operation, gap time.Duration) (all []facts.Span) {
	for _, o := range failed {
		if last := len(all) - 1; last >= 0 && o.Invoked.T <= all[last].To+gap {
			all[last].To = max(all[last].To, o.Completed.T)
		} else {
			all = append(all, facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)})
		}
	}
	return all
}

func totalLength(periods []facts.Span) (total time.Duration) {
	for _, period := range periods {
		total += period.Length()
	}
	return total
}

// SetLengths sets the Length of each excuse of a verdict, so that the table and the excuse give the same time.
func SetLengths(in history.Input, v verdict.Verdict) {
	for i := range v.Excused {
		sightings := verdict.TakeSightings(&v.Excused[i])
		if v.Property == verdict.Available || v.Property == verdict.Steady {
			v.Excused[i].Length = longestOutageWith(in, sightings)
		} else {
			v.Excused[i].Length = longestLapseWith(in, sightings)
		}
	}
}

// longestOutageWith returns the length of the longest outage at a node that has the call of some evidence.
func longestOutageWith(in history.Input, evidence []verdict.Evidence) (longest time.Duration) {
	type call struct {
		client string
		op     int64
	}
	isShown := map[call]bool{}
	for _, e := range evidence {
		isShown[call{e.Client, e.Op}] = true
	}
	for _, o := range Outages(in) {
		hasCall := slices.ContainsFunc(o.Troubled, func(c *model.Operation) bool {
			return isShown[call{c.Invoked.Client, c.Invoked.Op}] && history.NodeOf(c) == o.Node
		})
		if hasCall && o.Use != "" && o.Client == "" {
			longest = max(longest, o.Length())
		}
	}
	return longest
}

// longestLapseWith returns the length of the longest lapse that has the list of some evidence.
func longestLapseWith(in history.Input, evidence []verdict.Evidence) (longest time.Duration) {
	type place struct {
		service          model.Service
		holder, instance string
	}
	times := map[place][]time.Duration{}
	for _, e := range evidence {
		if e.Service != nil {
			at := place{*e.Service, e.Node, e.Instance}
			times[at] = append(times[at], e.T)
		}
	}
	if len(times) == 0 {
		return 0
	}
	for _, l := range slices.Concat(Followed(in).Lapses, Followed(in).Outdated) {
		if slices.ContainsFunc(times[place{l.ID.Service, l.Holder, l.ID.Key.String()}], l.Span.Holds) {
			longest = max(longest, l.Span.Length())
		}
	}
	return longest
}
