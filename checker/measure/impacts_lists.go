package measure

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/reach"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

// This file measures the impacts that lists show.

// usualDelay is how long a write may be on its way to a list before an instance counts as missing. It is fixed, so that
// neither a bound nor a server's setting can change an impact.
const usualDelay = 5 * time.Second

// unusual reports whether a lapse is more than the usual delay of a write.
func unusual(l facts.Lapse) bool { return l.Lists[len(l.Lists)-1].Asked >= l.Since+usualDelay }

// raiseTo raises an impact to a lapse that counts from a moment. did says what the holder did with the instance.
func raiseTo(in history.Input, i *verdict.Impact, l facts.Lapse, from time.Duration, did string) {
	p := placesOf(in)
	if !p.counts(l.Holder, i) {
		return
	}
	counts := unusual(l) || l.Flaw == facts.FlawDead
	stillGrowing := l.ToTheEnd && counts
	i.AtLeast = i.AtLeast || stillGrowing
	side, name := &i.AtNodes, cmp.Or(l.Holder, "a node")
	if l.Lists[0].Pushed() {
		side = &i.AtSubscribers
	}
	if isApplication := l.ID.Key.String() == l.ID.Key.IP; l.Lists[0].Pushed() && !isApplication {
		name = "subscriber " + l.Holder
	}
	if zone := p.zoneOf(l.Holder); zone != "" {
		name += " in " + zone
	}
	*side = larger(*side, new(milliseconds(l.Span.To-from)))
	isWorst := raise(i, l.Span.To-from, func() verdict.Evidence {
		last, until := l.Lists[len(l.Lists)-1], words.Tenths(l.Span.To)
		if l.ToTheEnd {
			until = "the end"
		}
		e := conclude.ViewEvidence(*last, l.ID, "")
		e.Text = fmt.Sprintf("%s %s %s from %s until %s", name, did, l.ID.Key, words.Tenths(from), until)
		return e
	})
	if isWorst {
		i.Began = from
		i.Timer = timerOf(in, l)
	}
}

// timerOf returns the timer with which a lapse began or ended, if a node has logged one. An event that names no
// instance must be the holder's own, unless that is a subscriber.
func timerOf(in history.Input, l facts.Lapse) (found *verdict.Timer) {
	type key struct{}
	timers := history.Cached(in, key{}, func(in history.Input) []run.NodeEvent {
		return slices.DeleteFunc(slices.Clone(in.Events), func(e run.NodeEvent) bool {
			return e.Text(run.TimerAttribute) == ""
		})
	})
	// A timer removes instances, so it begins the absence of one, and ends the other flaws.
	seen := l.Span.To
	if l.Flaw.HidesLive() {
		seen = l.Span.From
	} else if l.ToTheEnd {
		return nil
	}
	before := facts.Span{From: seen - reach.Of(in).Load.ObserveInterval - 2*facts.Noticeable, To: seen}
	for _, e := range timers {
		instance := e.Text("instance")
		isOfInstance := instance == l.ID.Key.String()
		isThere := instance == "" && (e.Machine == l.Holder || l.Lists[0].Pushed())
		if before.Holds(e.T) && (isOfInstance || isThere) {
			found = &verdict.Timer{T: e.T, Node: e.Machine, Message: e.Name, Setting: e.Text(run.TimerAttribute)}
		}
	}
	return found
}

// inLists sets the values at nodes and at subscribers to 0 if the run has such lists of ephemeral instances.
func inLists(i *verdict.Impact, in history.Input) conclude.Doubt {
	for _, holders := range Followed(in).Held {
		for holder, lists := range holders {
			switch {
			case !placesOf(in).counts(holder, i):
			case lists[0].Pushed():
				i.AtSubscribers = new(0.0)
			default:
				i.AtNodes = new(0.0)
			}
		}
	}
	if i.AtNodes == nil && i.AtSubscribers == nil {
		return conclude.Doubtf(verdict.CauseUnobserved,
			"nobody listed an ephemeral service; to decide it, set load.ephemeral_clients, "+
				"and load.observe_interval or load.subscribers")
	}
	return conclude.Doubt{}
}

// hasPersistentLists reports whether a node that counts for an impact has listed persistent instances.
func hasPersistentLists(in history.Input, i *verdict.Impact) bool {
	p := placesOf(in)
	return slices.ContainsFunc(in.Record(false).Views, func(v *facts.View) bool { return p.counts(v.Node, i) })
}

func nobodyDied(in history.Input) conclude.Doubt {
	if in.Scenario().Applications.Any() {
		return conclude.Doubtf(verdict.CauseNothingToJudge,
			"the plan stopped no provider; to decide it, add a step that kills or terminates provider:1")
	}
	return conclude.Doubtf(verdict.CauseNothingToJudge,
		"no client of a listed instance died or deregistered it; to decide it, "+
			"add {client: 1, from: 30s} to load.silences")
}

func deadListed(in history.Input, i *verdict.Impact) conclude.Doubt {
	if why := inLists(i, in); why.Exists() {
		return why
	}
	if lists := Followed(in); len(lists.Deaths)+lists.Deregistrations == 0 {
		return nobodyDied(in)
	}
	type end struct {
		conclude.InstanceAtNode
		at time.Duration
	}
	died := map[end]time.Duration{} // a deregistration that is retried with success continues the lapse of its failure
	for _, l := range Followed(in).Lapses {
		switch place := (conclude.InstanceAtNode{ID: l.ID, Node: l.Holder}); l.Flaw {
		case facts.FlawDead:
			died[end{place, l.Span.To}] = l.Since
			raiseTo(in, i, l, l.Since, "listed the dead instance")
		case facts.FlawLingering:
			raiseTo(in, i, l, cmp.Or(died[end{place, l.Since}], l.Since), "listed the deregistered instance")
		}
	}
	return conclude.Doubt{}
}

func deadHealthy(in history.Input, i *verdict.Impact) conclude.Doubt {
	lists := Followed(in)
	why := inLists(i, in)
	if lists.ServersDown+len(lists.Deaths)+lists.Deregistrations == 0 {
		return cmp.Or(why, nobodyDied(in))
	}
	showsServers := lists.ServersDown > 0 && hasPersistentLists(in, i)
	if why.Exists() && !showsServers {
		return why
	}
	for _, l := range lists.DeadHealthy {
		raiseTo(in, i, l, l.Since, "listed as healthy the dead or deregistered instance")
	}
	return conclude.Doubt{}
}

// unreachableListed measures for how long lists offered live instances behind a cut.
func unreachableListed(in history.Input, i *verdict.Impact) conclude.Doubt {
	if len(placesOf(in).beside) == 0 && !in.HasApplications() {
		return notMeasurable("all clients share one machine, so no cut can separate them; set cluster.zones")
	}
	if why := withLiveInstances(in, i); why.Exists() {
		return why
	}
	type key struct{}
	for _, l := range history.Cached(in, key{}, offeredBehindCuts) {
		raiseTo(in, i, l, l.Span.From, "listed the unreachable instance")
	}
	return conclude.Doubt{}
}

// offeredBehindCuts returns the lapses of unreachableListed, in a fixed order.
func offeredBehindCuts(in history.Input) (all []facts.Lapse) {
	lists, p := Followed(in), placesOf(in)
	if len(p.cuts) == 0 {
		return nil
	}
	holders := holdersOf(in, lists.Held)
	for _, ofService := range holders {
		slices.SortFunc(ofService, func(a, b holder) int { return cmp.Compare(a.name, b.name) })
	}
	for _, id := range facts.SortedKeys(lists.Live, facts.CompareIDs) {
		for _, h := range holders[id.Service] {
			link := [2]string{cmp.Or(p.beside[h.name], p.machines[h.name].Name), p.machines[lists.Owners[id]].Name}
			var periods []facts.Span
			for _, live := range lists.Live[id] {
				periods = append(periods, live.Within(p.cuts[link])...)
			}
			if len(periods) > 0 {
				all = append(all, h.offered(id, periods)...)
			}
		}
	}
	return all
}

// liveWith measures a flaw of live instances. Only changeDelay counts the usual delay of a registration.
func liveWith(flaw facts.Flaw, did string) measureFunc {
	return func(in history.Input, i *verdict.Impact) conclude.Doubt {
		if why := withLiveInstances(in, i); why.Exists() {
			return why
		}
		lists := Followed(in)
		for _, l := range slices.Concat(lists.Lapses, lists.SkippedLive) {
			if l.Flaw == flaw && unusual(l) {
				raiseTo(in, i, l, l.Span.From, did)
			}
		}
		return conclude.Doubt{}
	}
}

// withLiveInstances is like Impact.inLists, but also requires a live instance.
func withLiveInstances(in history.Input, i *verdict.Impact) conclude.Doubt {
	if why := inLists(i, in); why.Exists() || Followed(in).LiveDuring(facts.Span{To: facts.Never}) > 0 {
		return why
	}
	return conclude.Doubtf(verdict.CauseNothingToJudge, "no ephemeral instance stayed registered for %s",
		words.Bound(in.Bounds.Sync))
}

func emptyLists(in history.Input, i *verdict.Impact) conclude.Doubt {
	if why := withLiveInstances(in, i); why.Exists() {
		return why
	}
	if i.AtSubscribers == nil && !slices.ContainsFunc(in.Record(true).Views, (*facts.View).Received) {
		return conclude.Doubtf(verdict.CauseUnobserved,
			"no client looked up or subscribed to an ephemeral service; to decide it, set "+
				"load.subscribers")
	}
	seen := map[*facts.View]bool{}
	for _, l := range Followed(in).Lapses {
		for _, v := range l.Lists {
			if l.Flaw != facts.FlawMissing || !unusual(l) || len(v.Listed) > 0 || !v.Received() || seen[v] {
				continue
			}
			if seen[v] = true; !placesOf(in).counts(v.Client, i) {
				continue
			}
			count := &i.AtNodes
			if v.Pushed() {
				count = &i.AtSubscribers
			}
			*count = new(*cmp.Or(*count, new(0.0)) + 1)
			i.Value++
			if i.Worst == nil || v.Answered < i.Worst.T {
				i.Worst = new(conclude.ViewEvidence(*v, l.ID, ""))
				i.Worst.Text = fmt.Sprintf("%s got the first at %s", v.Client, words.Tenths(v.Answered))
				i.Timer = timerOf(in, l)
			}
		}
	}
	return conclude.Doubt{}
}

func changeDelay(in history.Input, i *verdict.Impact) conclude.Doubt {
	why, persistent := inLists(i, in), in.Record(false)
	if hasPersistentLists(in, i) {
		why, i.AtNodes = conclude.Doubt{}, new(0.0)
	}
	if !why.Exists() && in.Record(true).AcknowledgedWrites()+persistent.AcknowledgedWrites() == 0 {
		return conclude.Doubtf(verdict.CauseNothingToJudge, "no write was acknowledged")
	}
	ofPersistent := func(l facts.Lapse) bool { return l.Flaw.Class() == facts.FlawLost } // Outdated has their parts
	lists, did := Followed(in), "did not show an acknowledged write of"
	if in.HasApplications() {
		did = "did not show the registration of"
	}
	for _, l := range append(slices.DeleteFunc(slices.Clone(lists.Lapses), ofPersistent), lists.Outdated...) {
		awaitsWrite := l.Flaw != facts.FlawDead && l.Pending
		if l.Flaw.Class() == facts.FlawLost || awaitsWrite {
			raiseTo(in, i, l, l.Span.From, did)
		}
	}
	return why
}
