package measure

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/lapse"
	"muster/checker/internal/reach"
	"muster/checker/internal/track"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
)

// This file measures the impacts that lists show, without the instances and the subscribers of the steady calls.

// usualDelay is how long a write may be on its way to a list before an instance counts as missing. It is fixed, so that
// neither a bound nor a server's setting can change an impact.
const usualDelay = 5 * time.Second

// isUnusual reports whether a lapse is more than the usual delay of a write.
func isUnusual(l *account.Lapse) bool {
	return l.Kind == account.Duplicated || l.Listing.Last != nil && l.Listing.Last.Asked >= l.Listing.Since+usualDelay
}

// awaitsWrite reports whether a lapse is the time for which a viewer did not show an acknowledged write.
func awaitsWrite(l *account.Lapse) bool {
	return l.Kind == account.Stale || l.Listing.AwaitsWrite && slices.Contains(account.Flaws, l.Kind)
}

// selectLists returns the lapses that count for the impact, and that a test accepts.
func (i *measurement) selectLists(in history.Input, accepts func(*account.Lapse) bool) []*account.Lapse {
	i.lapses = where(lapse.OfLists(in).Lapses, func(l *account.Lapse) bool {
		return !l.Listing.IsPinned && i.covers(l.Zone, l.Place != account.AtNode) && accepts(l)
	})
	return i.lapses
}

// raiseToLists raises the impact to the lapses that a test accepts. did says what the viewer did with the instance.
func (i *measurement) raiseToLists(in history.Input, did string, accepts func(*account.Lapse) bool) {
	for _, l := range i.selectLists(in, accepts) {
		mayStillGrow := isUnusual(l) || !awaitsWrite(l) && !l.Listing.IsDeregistered
		i.AtLeast = i.AtLeast || l.ToTheEnd && mayStillGrow
		i.raiseAt(l.Place, func(value float64) float64 { return max(value, milliseconds(l.Length())) })
		from := l.To - l.Length()
		isWorst := i.raise(facts.Span{From: from, To: l.To}, func() verdict.Evidence {
			name, until := cmp.Or(l.Viewer, "a node"), words.Tenths(l.To)
			if l.Place == account.AtSubscriber {
				name = "subscriber " + l.Viewer
			}
			if l.Zone != "" {
				name += " in " + l.Zone
			}
			if l.ToTheEnd {
				until = "the end"
			}
			return listEvidence(l, l.Listing.Last, "%s %s %s from %s until %s", name, did, l.Listing.Instance,
				words.Tenths(from), until)
		})
		if isWorst {
			i.Timer = timerOf(in, l)
		}
	}
}

// raiseAt changes the value at nodes or at subscribers.
func (i *measurement) raiseAt(place account.Place, change func(float64) float64) {
	value := &i.AtSubscribers
	if place == account.AtNode {
		value = &i.AtNodes
	}
	*value = new(change(*cmp.Or(*value, new(0.0))))
}

func listEvidence(l *account.Lapse, v *facts.View, format string, arguments ...any) verdict.Evidence {
	return verdict.Evidence{
		T: v.Answered, Node: l.Viewer, Client: v.Client, Op: v.Op, Service: &l.Listing.Service,
		Instance: l.Listing.Instance, Text: fmt.Sprintf(format, arguments...),
	}
}

// timerOf returns the timer with which a lapse began or ended, if a node has logged one. An event that names no
// instance is about ephemeral ones, and must be the viewer's own, unless that is a subscriber.
func timerOf(in history.Input, l *account.Lapse) (found *verdict.Timer) {
	type key struct{}
	timers := history.Cached(in, key{}, func(in history.Input) []run.NodeEvent {
		return slices.DeleteFunc(slices.Clone(in.Events), func(e run.NodeEvent) bool {
			return e.Text(run.TimerAttribute) == ""
		})
	})
	// A timer removes instances, so it begins the absence of one, and ends the other flaws.
	seen := l.To
	if l.Kind == account.Missing || l.Kind == account.Unhealthy {
		seen = l.From
	} else if l.ToTheEnd {
		return nil
	}
	before := facts.Span{From: seen - reach.Of(in).Load.ObserveInterval - 2*facts.Noticeable, To: seen}
	for _, e := range timers {
		instance := e.Text("instance")
		isOfInstance := instance == l.Listing.Instance
		isThere := instance == "" && l.Path != account.Raft && (e.Machine == l.Viewer || l.Place != account.AtNode)
		if before.Holds(e.T) && (isOfInstance || isThere) {
			found = &verdict.Timer{T: e.T, Node: e.Machine, Message: e.Name, Setting: e.Text(run.TimerAttribute)}
		}
	}
	return found
}

// inLists sets the values at nodes and at subscribers to 0 if the run has such viewers. It reports whether it has any.
func (i *measurement) inLists(in history.Input, viewers track.Viewers) (found bool) {
	for service, ofService := range viewers {
		for _, v := range ofService {
			if service.IsSteady() || !i.covers(history.PlacesOf(in).ZoneOf(v.Name), v.IsSubscriber()) {
				continue
			}
			place := account.AtNode
			if v.IsSubscriber() {
				place = account.AtSubscriber
			}
			i.raiseAt(place, func(value float64) float64 { return value })
			found = true
		}
	}
	return found
}

// inEphemeralLists is like inLists for the viewers of ephemeral instances, and says why there are none.
func (i *measurement) inEphemeralLists(in history.Input) conclude.Doubt {
	if i.inLists(in, lapse.OfLists(in).Viewers) {
		return conclude.Doubt{}
	}
	if _, zone := i.Name.Split(); zone == Subscribers {
		return conclude.Doubtf(verdict.CauseUnobserved, "no subscriber got a list; to decide it, set load.subscribers")
	}
	return conclude.Doubtf(verdict.CauseUnobserved, "nobody listed an ephemeral service; to decide it, set "+
		"load.ephemeral_clients, and load.observe_interval or load.subscribers")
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

func ofKind(kind account.Kind) func(*account.Lapse) bool {
	return func(l *account.Lapse) bool { return l.Kind == kind }
}

func deadListed(in history.Input, i *measurement) conclude.Doubt {
	if why := i.inEphemeralLists(in); why.Exists() {
		return why
	}
	if lists := lapse.OfLists(in); len(lists.Deaths)+lists.Deregistrations == 0 {
		return nobodyDied(in)
	}
	i.raiseToLists(in, "listed the dead or deregistered instance", ofKind(account.Dead))
	return conclude.Doubt{}
}

func deadHealthy(in history.Input, i *measurement) conclude.Doubt {
	lists, why := lapse.OfLists(in), i.inEphemeralLists(in)
	if lists.ServersDown+len(lists.Deaths)+lists.Deregistrations == 0 {
		return cmp.Or(why, nobodyDied(in))
	}
	if showsServers := lists.ServersDown > 0 && i.inLists(in, track.Of(in, false)); why.Exists() && !showsServers {
		return why
	}
	i.raiseToLists(in, "listed as healthy the dead or deregistered instance", ofKind(account.DeadHealthy))
	return conclude.Doubt{}
}

// unreachableListed measures for how long lists offered live instances behind a cut.
func unreachableListed(in history.Input, i *measurement) conclude.Doubt {
	if len(history.PlacesOf(in).Beside) == 0 && !in.HasApplications() {
		return notMeasurable("all clients share one machine, so no cut can separate them; set cluster.zones")
	}
	why := withLiveInstances(in, i)
	if !why.Exists() {
		i.raiseToLists(in, "listed the unreachable instance", ofKind(account.Unreachable))
	}
	return why
}

// liveWith measures a flaw of live instances. Only changeDelay counts the usual delay of a registration.
func liveWith(kind account.Kind, did string) measureFunc {
	return func(in history.Input, i *measurement) conclude.Doubt {
		why := withLiveInstances(in, i)
		if !why.Exists() {
			i.raiseToLists(in, did, func(l *account.Lapse) bool { return l.Kind == kind && isUnusual(l) })
		}
		return why
	}
}

// withLiveInstances is like inEphemeralLists, but also requires a live instance.
func withLiveInstances(in history.Input, i *measurement) conclude.Doubt {
	if why := i.inEphemeralLists(in); why.Exists() || lapse.OfLists(in).Living > 0 {
		return why
	}
	return conclude.Doubtf(verdict.CauseNothingToJudge, "no ephemeral instance stayed registered for %s",
		words.Bound(in.Bounds.Sync))
}

// emptyLists counts the empty lists that clients received from a viewer while that lacked a live instance.
func emptyLists(in history.Input, i *measurement) conclude.Doubt {
	if why := withLiveInstances(in, i); why.Exists() {
		return why
	}
	received := receivedLists(in)
	if i.AtSubscribers == nil && len(received) == 0 {
		return conclude.Doubtf(verdict.CauseUnobserved,
			"no client listed or subscribed to an ephemeral service; to decide it, set load.subscribers")
	}
	missing := map[facts.Place][]*account.Lapse{}
	for _, l := range lapse.OfLists(in).Lapses {
		if at := (facts.Place{Service: l.Listing.Service, Node: l.Viewer}); l.Kind == account.Missing && isUnusual(l) {
			missing[at] = append(missing[at], l)
		}
	}
	for _, v := range received {
		if len(v.Listed) > 0 {
			continue
		}
		around := missing[facts.Place{Service: v.Service, Node: v.Node}]
		at := slices.IndexFunc(around, func(l *account.Lapse) bool {
			return l.From <= v.Answered && (v.Answered < l.To || v == l.Listing.Last)
		})
		if at < 0 || !i.covers(history.PlacesOf(in).ZoneOf(v.Client), v.Pushed()) {
			continue
		}
		l := around[at]
		i.lapses = append(i.lapses, l)
		i.raiseAt(l.Place, func(count float64) float64 { return count + 1 })
		i.Value++
		if i.Worst == nil || v.Answered < i.Worst.T {
			i.Worst = new(listEvidence(l, v, "%s got the first at %s", v.Client, words.Tenths(v.Answered)))
			i.Began, i.Ended = l.From, l.To
			i.Timer = timerOf(in, l)
		}
	}
	return conclude.Doubt{}
}

// receivedLists returns the lists of ephemeral instances that the load's clients got.
func receivedLists(in history.Input) []*facts.View {
	return slices.DeleteFunc(slices.Clone(in.Record(true).Views), func(v *facts.View) bool {
		return !v.Received() || v.Service.IsSteady()
	})
}

func changeDelay(in history.Input, i *measurement) conclude.Doubt {
	why := i.inEphemeralLists(in)
	if i.inLists(in, track.Of(in, false)) {
		why = conclude.Doubt{}
	}
	isWrite := func(a facts.Action) bool {
		return a.Call != model.Heartbeat && a.Acknowledged() && !a.ID.Service.IsSteady()
	}
	actions := slices.Concat(in.Record(true).Actions, in.Record(false).Actions)
	if !why.Exists() && !slices.ContainsFunc(actions, isWrite) {
		return conclude.Doubtf(verdict.CauseNothingToJudge, "no write was acknowledged")
	}
	did := "did not show an acknowledged write of"
	if in.HasApplications() {
		did = "did not show the registration of"
	}
	i.raiseToLists(in, did, awaitsWrite)
	return why
}
