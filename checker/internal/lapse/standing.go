package lapse

import (
	"cmp"
	"maps"
	"slices"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/checker/internal/requests"
	"muster/checker/internal/track"
	"muster/checker/verdict"
	"muster/model"
)

// This file gives each lapse its standing, from the cases that the properties have rejected or excused.

// All returns the lapses of a run, sorted by their start. They have their standings once Judge has been called.
func All(in history.Input) []*account.Lapse {
	all := slices.Concat(OfCalls(in), OfRequests(in).Lapses, OfLists(in).Lapses)
	slices.SortStableFunc(all, account.ByStart)
	return all
}

// The properties that can reject a lapse.
var (
	ofCalls      = []verdict.Property{verdict.Available, verdict.Steady}
	ofRequests   = []verdict.Property{verdict.Served}
	ofPersistent = []verdict.Property{verdict.Durable, verdict.Probed}
	ofEphemeral  = []verdict.Property{
		verdict.Spread, verdict.Expiry, verdict.AsWritten, verdict.Converged, verdict.Listed, verdict.Pushed,
		verdict.NoLoss, verdict.Kept, verdict.NoGhost, verdict.MonotonicReads,
	}
)

// Judge sets the standing of each lapse, and the length of each excuse. It removes the verdicts' cases.
func Judge(in history.Input, verdicts []verdict.Verdict) {
	judgeCalls(in, on(verdicts, ofCalls))
	served := on(verdicts, ofRequests)
	for _, l := range OfRequests(in).Lapses {
		l.Standing, l.Reason = byIncidents(l, served, account.WithinBound, "because the faults explain it")
	}
	judgeLists(in, on(verdicts, slices.Concat(ofEphemeral, ofPersistent)))
	for i := range verdicts {
		verdicts[i].Cases = nil
	}
}

// on returns the verdicts on some properties.
func on(verdicts []verdict.Verdict, properties []verdict.Property) []verdict.Verdict {
	return slices.DeleteFunc(slices.Clone(verdicts), func(v verdict.Verdict) bool {
		return !slices.Contains(properties, v.Property)
	})
}

// raise gives a lapse a standing, unless it has a worse one.
func raise(l *account.Lapse, standing account.Standing, reason string) {
	if standing.IsWorseThan(l.Standing) {
		l.Standing, l.Reason = standing, reason
	}
}

// excuse notes that a tolerance covers a lapse, in the lapse and in the verdicts that count it.
func excuse(l *account.Lapse, name verdict.Tolerance, verdicts ...verdict.Verdict) {
	if account.Excused.IsWorseThan(l.Standing) {
		l.Standing, l.Reason, l.Tolerance = account.Excused, "as a known weakness", string(name)
	}
	for _, v := range verdicts {
		for i, e := range v.Excused {
			if e.Tolerance == name && l.Place != account.AtClients {
				v.Excused[i].Length = max(e.Length, l.Length())
			}
		}
	}
}

// byIncidents returns the standing that the incidents at its place and time give a lapse. Without any it returns the
// given standing, provided that there are verdicts.
func byIncidents(
	l *account.Lapse, verdicts []verdict.Verdict, standing account.Standing, reason string,
) (account.Standing, string) {
	if len(verdicts) == 0 {
		return account.NotJudged, ""
	}
	isThere := func(viewer string) bool {
		return viewer == l.Viewer || l.IsOfCalls() && slices.Contains(l.Nodes, viewer)
	}
	for _, v := range verdicts {
		for _, i := range v.Incidents {
			isAnywhere := len(i.Viewers) == 0 || l.Viewer == "" && l.Place == account.AtNode
			switch {
			case !isAnywhere && !slices.ContainsFunc(i.Viewers, isThere):
			case !l.Span().Overlaps(facts.Span{From: i.From, To: i.To}):
			case i.Known == "":
				return account.Violated, string(i.Kind)
			default:
				standing, reason = account.Excused, "as the known failure "+i.Known
			}
		}
	}
	return standing, reason
}

// judgeCalls gives each lapse the most serious standing of its calls.
func judgeCalls(in history.Input, verdicts []verdict.Verdict) {
	type call struct {
		client string
		op     int64
	}
	duties := requests.DutiesOf(in)
	counting, cases := map[verdict.Tolerance]bool{}, map[call]verdict.Tolerance{}
	for _, v := range verdicts {
		for _, c := range v.Cases {
			if c.Tolerance != "" {
				counting[c.Tolerance], cases[call{c.Client, c.Op}] = true, c.Tolerance
			}
		}
	}
	for _, l := range OfCalls(in) {
		ifRequired, because := byIncidents(l, verdicts, account.WithinBound, "because it was brief")
		obstacles := map[string]int{}
		for _, o := range l.Calls.Troubled {
			standing, name := duties.Standing(o)
			name = cmp.Or(name, cases[call{o.Invoked.Client, o.Invoked.Op}])
			outlastsBound := ifRequired == account.WithinBound && l.Length() >= in.Bounds.Sync
			escapesChecks := outlastsBound && !requests.IsFollowed(o)
			switch isRequired := standing.IsWorseThan(account.NotJudged); {
			case counting[name]:
				excuse(l, name, verdicts...)
			case isRequired && escapesChecks:
				raise(l, account.NotJudged, "")
			case isRequired:
				raise(l, ifRequired, because)
			case standing == account.ByDesign:
				obstacles[obstacleOf(in, l, o)]++
			case account.Succeeded(o):
				raise(l, standing, "because the calls succeeded in the end")
			case duties.IsClientsFault(o):
				raise(l, standing, "because the client may have caused it")
			default:
				raise(l, standing, duringRecovery)
			}
		}
		concludeCalls(in, l, obstacles)
	}
}

const duringRecovery = "during a fault and the recovery from it"

// concludeCalls completes the standing of a lapse. obstacles counts its calls that no design could have served.
func concludeCalls(in history.Input, l *account.Lapse, obstacles map[string]int) {
	// Most such lapses end with a few calls that fall into the recovery.
	impossible, commonest := 0, ""
	delete(obstacles, "")
	for _, obstacle := range slices.Sorted(maps.Keys(obstacles)) {
		impossible += obstacles[obstacle]
		if obstacles[obstacle] > obstacles[commonest] {
			commonest = obstacle
		}
	}
	if !l.Standing.IsWorseThan(account.WithinBound) && 2*impossible > len(l.Calls.Troubled) {
		l.Standing, l.Reason = account.ByDesign, commonest
	} else if l.Standing == "" {
		l.Standing, l.Reason = account.ByDesign, "because they called only nodes that could not serve them"
	}
	if isStop(in, l) {
		raise(l, account.NotJudged, "")
	}
	if l.Calls.NeverRecovered && l.Standing != account.Excused {
		l.Standing, l.Reason = account.Violated, string(verdict.Stuck)
	}
	l.Calls.NeverRecovered = l.Calls.NeverRecovered && l.Standing == account.Violated
}

// obstacleOf says what kept a call of a lapse from being served, if no design could have served it. One node explains
// no outage of clients that could have called another, so it returns "" for that.
func obstacleOf(in history.Input, l *account.Lapse, o *model.Operation) string {
	g := reach.Of(in)
	nodes, home := g.Nodes, g.Homes[o.Invoked.Client]
	if _, isKnown := g.Numbers[history.NodeOf(o)]; isKnown && l.Place == account.AtNode {
		nodes = []string{history.NodeOf(o)}
	}
	anyIs := func(holds func(e *reach.Epoch, node int) bool) bool {
		return slices.ContainsFunc(nodes, func(name string) bool {
			return g.Always(facts.Took(o), func(e *reach.Epoch) bool { return holds(e, g.Numbers[name]) })
		})
	}
	isRunning := func(e *reach.Epoch, node int) bool { return e.RunningNodes.Has(node) }
	isReached := func(e *reach.Epoch, node int) bool { return isRunning(e, node) && e.PossibleNodes[home].Has(node) }
	canServe := func(e *reach.Epoch, node int) bool { return isReached(e, node) && e.CanServe(node, true) }
	switch {
	case !anyIs(isRunning) && len(nodes) == 1:
		return "because the called node was down or paused"
	case !anyIs(isRunning):
		return "because all nodes were down or paused"
	case !anyIs(isReached):
		return "because the clients were cut off from the nodes that they called"
	case history.MayNeedLeader(o) && !anyIs(canServe), len(nodes) == 1:
		return "because no majority was within reach"
	}
	return ""
}

// judgeLists gives each lapse the standing of the cases that lie in it. A violation outside all lapses becomes one.
func judgeLists(in history.Input, verdicts []verdict.Verdict) {
	type place struct {
		viewer   string
		service  model.Service
		instance string
	}
	lists, byTrack := OfLists(in), map[place][]*account.Lapse{}
	isDecided := func(v verdict.Verdict) bool { return v.Outcome != verdict.Undecided }
	checksWrites := slices.ContainsFunc(verdicts, isDecided)
	checksLives := slices.ContainsFunc(on(verdicts, ofEphemeral), isDecided)
	for _, l := range lists.Lapses {
		at := place{l.Viewer, l.Listing.Service, l.Listing.Instance}
		byTrack[at] = append(byTrack[at], l)
		isChecked := checksWrites && (checksLives || l.Kind == account.Stale)
		switch {
		case l.IsExpiry():
			l.Standing, l.Reason = account.WithinBound, "until the registry's timeout for dead clients"
		case !l.Listing.IsLate:
			l.Standing, l.Reason = account.WithinBound, "because it was brief"
		case !isChecked || isUnpromised(in, l):
			l.Standing = account.NotJudged
		case reach.Of(in).Calm(l.Span()):
			l.Standing, l.Reason = account.WithinBound, "within the limit for this kind of client"
		default:
			l.Standing, l.Reason = account.WithinBound, duringRecovery
		}
		if in.HasApplications() && l.Listing.IsLate { // their incidents name no instance
			standing, reason := byIncidents(l, verdicts, l.Standing, l.Reason)
			raise(l, standing, reason)
		}
	}
	for _, v := range verdicts {
		for _, c := range v.Cases {
			if c.Service == nil || c.Instance == "" || in.HasApplications() {
				continue
			}
			at := place{c.Node, *c.Service, c.Instance}
			var found []*account.Lapse
			for _, l := range byTrack[at] {
				if holds(l, c) {
					found = append(found, l)
				}
			}
			if c.Tolerance == "" && !slices.ContainsFunc(found, isFlaw) {
				l := wrongLapse(in, v.Property, c)
				found, byTrack[at], lists.Lapses = append(found, l), append(byTrack[at], l), append(lists.Lapses, l)
			}
			for _, l := range found {
				if c.Tolerance != "" {
					excuse(l, c.Tolerance, v)
				} else {
					standing, reason := byIncidents(l, []verdict.Verdict{v}, account.Violated, string(verdict.Wrong))
					raise(l, standing, reason)
				}
			}
		}
	}
	slices.SortStableFunc(lists.Lapses, account.ByStart)
}

func isFlaw(l *account.Lapse) bool { return slices.Contains(account.Flaws, l.Kind) }

// holds reports whether a case lies in a lapse of its track, or goes on in it after a gap.
func holds(l *account.Lapse, c verdict.Case) bool {
	lastWrong := l.To
	if l.Listing.Last != nil {
		lastWrong = l.Listing.Last.Answered
	}
	continues := l.Listing.IsLate && l.From < c.To
	return l.Kind != account.Unreachable && c.From <= lastWrong && (l.From <= c.From || continues)
}

// wrongLapse returns the lapse of a violation that a client's wish does not contradict, such as an early expiry.
func wrongLapse(in history.Input, property verdict.Property, c verdict.Case) *account.Lapse {
	_, isNode := reach.Of(in).Numbers[c.Node]
	l := listLapse(in, c.Node, !isNode && c.Node != "", *c.Service, c.Instance)
	isEphemeral := !slices.Contains(ofPersistent, property) && len(track.Of(in, true)[*c.Service]) > 0
	l.Path, l.Kind = in.Design().PathOf(isEphemeral), account.Wrong
	l.From, l.To = c.From, c.To
	l.Listing.Since, l.Listing.Due, l.Listing.IsLate = c.From, c.From, true
	return l
}

// isUnpromised reports whether a lapse is at a node behind a partial partition, of a path that promises nothing there.
func isUnpromised(in history.Input, l *account.Lapse) bool {
	g := reach.Of(in)
	node, isNode := g.Numbers[l.Viewer]
	middle := l.From + (l.To-l.From)/2
	needsGroup := l.Path == account.Raft || !in.Traits().AnyNodeServes
	return isNode && needsGroup && g.InNoGroup(node, facts.Span{From: middle, To: middle})
}
