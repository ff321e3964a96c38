package scenarios_test

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/story"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/model/words"
	"muster/reports"
)

// audit compares the claims of a story with the records of its run.
type audit struct {
	*records
	t *testing.T
	// claim is the one that is being checked, and all are those of the story without its summary.
	claim claim.Claim
	all   []claim.Claim
	// undescribed are the stretches that no sentence has covered yet. episode are those of the current sentence.
	undescribed, episode []*wrongStretch
	// expired are the expiries of the current sentence.
	expired []run.NodeEvent
}

// auditStory checks each claim of a run's story, and that the story omits no wrong list. It returns the sentences.
func auditStory(t *testing.T, folder run.Folder) []story.Sentence {
	verdicts, _, err := checker.JudgeFolder(t.Context(), folder)
	require.NoError(t, err)
	a := &audit{records: readRecords(t, folder), t: t}
	a.undescribed = a.stretches()
	recountLists(t, folder, a.undescribed)
	sentences := checker.Tell(a.Input, verdicts)
	summary := reports.StorySummary(sentences)
	require.LessOrEqual(t, len(summary), 3)
	isViolated := slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
		return v.Outcome == verdict.Violated && len(v.Evidence) > 0 && v.Objective == nil
	})
	require.Equal(t, isViolated, len(summary) > 0, "exactly the runs with a violation have a summary")
	a.all = claimsOf[claim.Claim](sentences[len(summary):])
	for _, c := range a.all {
		a.check(c)
	}
	for _, c := range claimsOf[claim.Claim](summary) {
		if !slices.ContainsFunc(a.all, func(checked claim.Claim) bool { return assert.ObjectsAreEqual(c, checked) }) {
			a.check(c)
		}
	}
	for _, s := range a.undescribed {
		t.Errorf("the story omits that %s had flaw %d at %s from %v to %v", s.id.key, s.how, s.holder, s.from, s.to)
	}
	for _, v := range verdicts {
		if v.Outcome == verdict.Violated && len(v.Evidence) > 0 {
			best := cmp.Or(v.Evidence[0].Orders, v.Evidence[0].Text)
			assert.True(t, slices.ContainsFunc(sentences, func(s story.Sentence) bool {
				return s.Property == v.Property && strings.Contains(s.Text, best)
			}), "the story lacks the evidence of %s", v.Property)
		}
	}
	return sentences
}

// claimsOf returns the claims of one type.
func claimsOf[C claim.Claim](sentences []story.Sentence) (found []C) {
	for _, s := range sentences {
		for _, c := range story.Claims(s) {
			if c, ok := c.(C); ok {
				found = append(found, c)
			}
		}
	}
	return found
}

// says checks a value of the current claim.
func (a *audit) says(said, is any) {
	a.t.Helper()
	assert.EqualValues(a.t, is, said, a.claim)
}

// names checks a list of names, in which order and repetitions do not matter.
func (a *audit) names(said, are []string) {
	a.t.Helper()
	a.says(words.SortedNames(said), words.SortedNames(are))
}

func (a *audit) check(c claim.Claim) {
	a.claim = c
	switch c := c.(type) {
	case claim.WrongLists:
		a.wrongLists(c)
	case claim.Owners:
		a.owners(c)
	case claim.Flaws:
		a.flaws(c)
	case claim.Remaining:
		a.says(c.Instances, len(a.left()))
	case claim.EmptyLists:
		a.empty(c)
	case claim.WrongLookUps:
		a.lookUps(c)
	case claim.Lesser:
		a.lesser(c)
	case claim.NoneMissing: // a missing instance would remain undescribed
		a.says(c.Live, a.liveIn(0, a.Run.Lasted))
	case claim.Outage:
		a.outage(c)
	case claim.MissedHeartbeats:
		a.heartbeats(c)
	case claim.Calls:
		a.calls(c)
	case claim.Cause:
		a.cause(c, a.operations)
	case claim.OtherCauses: // calls checks the sum
	case claim.Expired:
		a.expiries(c)
	case claim.Back:
		a.back(c)
	case claim.Dropped:
		a.says(c.Connections, len(a.logged(run.EventClientExpired, c.During, c.Nodes)))
	case claim.FellSilent:
		a.fellSilent(c)
	case claim.DeadListed:
		a.deadListed(c)
	case claim.Leaderless:
		a.leaderless(c)
	case claim.Unserved:
		assert.True(a.t, slices.ContainsFunc(a.History.Records, func(r model.Record) bool {
			return r.Call == model.ClientUnserved && r.T == c.During.From && r.Node == c.Node
		}), c)
	case claim.Circumstance:
		a.check(c.Event)
	case claim.Fault:
		a.step(c.Step)
	case claim.Losses:
		assert.Contains(a.t, a.Plan.Injections, c.Step)
	case claim.Reboot:
		a.step(c.Step)
		a.step(c.Boot)
		a.says(c.Boot.At, c.Step.Until)
	case claim.Logged:
		a.logged(c.Event, facts.Span{From: c.At, To: c.At}, []string{c.Node})
	case claim.Preceded:
		a.says(c.Faults, len(slices.DeleteFunc(slices.Clone(a.Plan.Injections), func(s run.Injection) bool {
			return s.Ends() || !s.HadEffect || s.At > c.At
		})))
	case claim.Omitted:
		a.omitted(c)
	case claim.Acknowledged:
		a.acknowledged(c)
	case claim.Listed:
		a.listed(c)
	default:
		a.t.Errorf("no check for %T: %v", c, c)
	}
}

// step checks that the plan has a step. A slow remedy may be dated by its start.
func (a *audit) step(stated run.Injection) {
	assert.True(a.t, slices.ContainsFunc(a.Plan.Injections, func(s run.Injection) bool {
		for _, remedy := range a.Plan.Injections {
			isSlow := remedy.Ends() && remedy.Began > 0
			if isSlow && s.Until == remedy.At && stated.Until == remedy.Began {
				s.Until = remedy.Began
			}
		}
		if s.Ends() && s.Began > 0 {
			s.At = s.Began
		}
		return assert.ObjectsAreEqual(s, stated)
	}), stated)
}

// take removes and returns the undescribed stretches of a class that begin in a period.
func (a *audit) take(class facts.Flaw, during facts.Span) (taken []*wrongStretch) {
	a.undescribed = slices.DeleteFunc(a.undescribed, func(s *wrongStretch) bool {
		if s.how.Class() != class || !during.Holds(s.from) {
			return false
		}
		taken = append(taken, s)
		return true
	})
	require.NotEmpty(a.t, taken, a.claim)
	return taken
}

// instancesOf returns the first stretch of each instance.
func instancesOf(stretches []*wrongStretch) map[namedInstance]*wrongStretch {
	first := map[namedInstance]*wrongStretch{}
	for _, s := range slices.Backward(stretches) {
		first[s.id] = s
	}
	return first
}

// liveIn counts the instances that were live at some time in a period.
func (a *audit) liveIn(from, to time.Duration) (n int) {
	for id, writes := range a.writes {
		if a.live(id, from, from) || slices.ContainsFunc(writes, func(w model.Operation) bool {
			at := w.Completed.T + a.Bounds.Sync
			return from <= at && at <= to && a.live(id, at, at)
		}) {
			n++
		}
	}
	return n
}

func (a *audit) wrongLists(c claim.WrongLists) {
	a.episode = a.take(c.Class, c.During)
	var end, longest time.Duration
	ofHolder := map[string][]*wrongStretch{}
	for _, s := range a.episode {
		end, longest, ofHolder[s.holder] = max(end, s.to), max(longest, s.to-s.from), append(ofHolder[s.holder], s)
	}
	a.says(c.During, facts.Span{From: a.episode[0].from, To: end})
	a.says(c.ToTheEnd, len(a.left()) > 0)
	a.says(c.Longest, longest)
	a.flaws(c.Flaws)
	if c.Class.HidesLive() {
		a.says(c.Live, a.liveIn(a.episode[0].from, end))
	}
	for _, place := range c.Places {
		for _, holder := range slices.Concat(place.Nodes, place.Subscribers) {
			require.Len(a.t, instancesOf(ofHolder[holder]), place.Instances, c)
			a.says(slices.Contains(place.Subscribers, holder), a.lists[ofHolder[holder][0].lists[0]].client == holder)
			delete(ofHolder, holder)
		}
	}
	assert.Empty(a.t, ofHolder, c)
}

// left returns the instances of the episode that were wrong until the end.
func (a *audit) left() map[namedInstance]*wrongStretch {
	return instancesOf(slices.DeleteFunc(slices.Clone(a.episode), func(s *wrongStretch) bool {
		return !s.last || a.Run.Lasted-s.to > a.Bounds.Sync
	}))
}

func (a *audit) owners(c claim.Owners) {
	var clients []string
	for id := range instancesOf(a.episode) {
		clients = append(clients, a.writes[id][0].Invoked.Client)
	}
	assert.ElementsMatch(a.t, clients, c)
}

func (a *audit) flaws(c claim.Flaws) {
	count := claim.Flaws{}
	for _, s := range instancesOf(a.episode) {
		count[s.how]++
	}
	a.says(c, count)
}

// received returns the wrong lists of the episode that clients got by a call, in order.
func (a *audit) received(wanted func(heldList) bool) (lists []heldList) {
	var indices []int
	for _, s := range a.episode {
		indices = append(indices, s.lists...)
	}
	slices.Sort(indices)
	for _, i := range slices.Compact(indices) {
		if wanted(a.lists[i]) {
			lists = append(lists, a.lists[i])
		}
	}
	require.NotEmpty(a.t, lists, a.claim)
	return lists
}

func (a *audit) empty(c claim.EmptyLists) {
	count := map[model.Call]int{}
	lists := a.received(func(l heldList) bool {
		return len(l.instances) == 0 && (l.call == model.Query || l.call == model.Pushed)
	})
	for _, l := range lists {
		count[l.call]++
	}
	a.says(c.During, facts.Span{From: lists[0].answered, To: lists[len(lists)-1].answered})
	a.says(c.LookUps, count[model.Query])
	a.says(c.Pushes, count[model.Pushed])
}

func (a *audit) lookUps(c claim.WrongLookUps) {
	var clients []string
	for _, l := range a.received(func(l heldList) bool { return l.call == model.Query }) {
		clients = append(clients, l.client)
	}
	assert.ElementsMatch(a.t, clients, c)
}

// lesser checks a count of episodes of wrong lists. The described episodes precede it, and so have been taken.
func (a *audit) lesser(c claim.Lesser) {
	like, ok := c.Like.(claim.WrongLists)
	if !ok {
		return
	}
	stretches := a.take(like.Class, c.During)
	episodes, end := 0, -time.Hour
	for _, s := range stretches {
		if s.from-end > a.Bounds.Sync {
			episodes++
		}
		end = max(end, s.to)
	}
	a.says(c.Episodes, episodes)
	a.says(c.During, facts.Span{From: stretches[0].from, To: end})
}

func failedOrHung(o model.Operation) bool {
	return !succeeded(o) || o.Completed.T-o.Invoked.T >= time.Second
}

func (a *audit) outage(c claim.Outage) {
	failed := a.recountOutage(a.t, c.Outage)
	require.GreaterOrEqual(a.t, len(failed), 3, c)
	a.says(c.Causes.Calls(), len(failed))
	if c.Use != "" {
		clientsOf := func(calls []model.Operation) (clients []string) {
			for _, o := range calls {
				if c.Has(a.kindOf(o)) && !model.OfRollCall(o.Invoked.Client, o.Invoked.Service) {
					clients = append(clients, o.Invoked.Client)
				}
			}
			return words.SortedNames(clients)
		}
		a.names(c.Clients, clientsOf(failed))
		a.says(c.Of, len(clientsOf(a.operations)))
	}
	for _, cause := range c.Causes {
		a.cause(cause, failed)
	}
}

// heartbeats checks that each named client had a series of failed heartbeats, and that no other had a long one.
func (a *audit) heartbeats(c claim.MissedHeartbeats) {
	series, maximum := map[string][]model.Operation{}, map[string]int{}
	var longest time.Duration
	for _, o := range a.operations {
		client := o.Invoked.Client
		if o.Invoked.Call != model.Heartbeat {
			continue
		}
		if failedOrHung(o) && c.During.Holds(o.Invoked.T) {
			series[client] = append(series[client], o)
		}
		maximum[client] = max(maximum[client], len(series[client]))
		if len(series[client]) > 0 && slices.Contains(c.Clients, client) && c.During.Holds(o.Completed.T) {
			longest = max(longest, o.Completed.T-series[client][0].Invoked.T)
		}
		if succeeded(o) {
			series[client] = nil
		}
	}
	a.says(c.Of, len(maximum))
	a.says(c.Longest, longest)
	for client, n := range maximum {
		named := slices.Contains(c.Clients, client)
		assert.True(a.t, named && n >= 3 || !named && n < 5, "%s: %d of %s failed in a row", c, n, client)
	}
	for _, cause := range c.Causes {
		a.cause(cause, a.operations)
	}
}

// cause checks that enough of some calls failed at the named nodes, and that the plan and the logs back the reason.
func (a *audit) cause(c claim.Cause, calls []model.Operation) {
	impaired, hosts := c.Nodes, []string{""}
	if c.Peer != "" {
		impaired, hosts = []string{c.Peer}, nil
		for _, e := range a.Events {
			if e.Machine == c.Peer && e.Name == run.EventNodeStart {
				hosts = append(hosts, strings.TrimRight(e.Text("node"), "0123456789"))
			}
		}
	}
	calls = slices.DeleteFunc(slices.Clone(calls), func(o model.Operation) bool {
		return !failedOrHung(o) || !c.During.Holds(o.Invoked.T) || !slices.Contains(c.Nodes, o.Invoked.Node) ||
			!slices.ContainsFunc(hosts, func(host string) bool { return strings.Contains(o.Completed.Error, host) })
	})
	assert.GreaterOrEqual(a.t, len(calls), c.Calls, c)
	if c.Leader != "" {
		a.check(claim.Logged{Node: c.Leader, Event: run.EventRaftState, At: c.Elected})
		assert.LessOrEqual(a.t, c.Elected, c.During.From, c)
	}
	cuts := c.State == claim.CutOff || c.State == claim.BehindCut
	if c.State != claim.Down && c.State != claim.Paused && !cuts {
		return
	}
	for _, node := range impaired {
		assert.True(a.t, slices.ContainsFunc(a.Plan.Injections, func(s run.Injection) bool {
			return slices.Contains(s.Machines, node) && s.Kind.Cuts() == cuts && !s.Ends() &&
				(s.Kind == run.KindPause) == (c.State == claim.Paused) &&
				c.During.Overlaps(facts.Span{From: s.At, To: cmp.Or(s.Until, a.Run.Lasted)})
		}), c)
	}
}

// logged returns the events of a name in a period, and checks that they span it and come from the given nodes.
func (a *audit) logged(name string, during facts.Span, nodes []string) (events []run.NodeEvent) {
	var machines []string
	for _, e := range a.Events {
		if e.Name == name && during.Holds(e.T) {
			events, machines = append(events, e), append(machines, e.Machine)
		}
	}
	require.NotEmpty(a.t, events, a.claim)
	a.says(during, facts.Span{From: events[0].T, To: events[len(events)-1].T})
	a.names(nodes, machines)
	return events
}

func (a *audit) expiries(c claim.Expired) {
	events := a.logged(run.EventInstanceExpired, c.During, c.Nodes)
	last := map[string]run.NodeEvent{}
	for _, e := range events {
		last[e.Text("service")+e.Text("instance")] = e
	}
	a.expired = slices.Collect(maps.Values(last))
	var silent time.Duration
	for _, e := range a.expired {
		silent = max(silent, time.Duration(e.Number("silent_ms"))*time.Millisecond)
	}
	a.says(c.Instances, len(last))
	a.says(c.Silent, silent)
}

func (a *audit) back(c claim.Back) {
	back, by := 0, time.Duration(0)
	for _, e := range a.expired {
		first := map[string]time.Duration{}
		for _, l := range slices.Backward(a.lists) {
			if l.holder != l.client && l.asked >= e.T+time.Second && l.service.String() == e.Text("service") &&
				slices.ContainsFunc(l.instances,
					func(i model.Instance) bool { return i.Key().String() == e.Text("instance") }) {
				first[l.holder] = l.answered
			}
		}
		if first[e.Machine] > 0 {
			back, by = back+1, max(by, slices.Max(slices.Collect(maps.Values(first))))
		}
	}
	a.says(c, claim.Back{Instances: back, Of: len(a.expired), By: by})
}

func (a *audit) fellSilent(c claim.FellSilent) {
	var began []time.Duration
	var silent []string
	for client, silences := range a.silences {
		for _, s := range silences {
			if c.During.Holds(s[0]) {
				silent, began = append(silent, client), append(began, s[0])
			}
		}
	}
	require.NotEmpty(a.t, began, a.claim)
	a.names(c.Clients, silent)
	a.says(c.During, facts.Span{From: slices.Min(began), To: slices.Max(began)})
}

// deadListed checks that the longest time runs from a client's last heartbeat to the first list without its instance.
func (a *audit) deadListed(c claim.DeadListed) {
	var longest time.Duration
	for id, writes := range a.writes {
		var lastSent time.Duration
		for _, w := range writes {
			if w.Invoked.T <= c.Longest.From+a.Bounds.Sync && w.Invoked.Call != model.Update {
				lastSent = max(w.Invoked.T, lastSent)
			}
		}
		listing := map[string]bool{}
		for _, l := range a.lists {
			if l.service != id.service || !slices.Contains(c.Clients, writes[0].Invoked.Client) ||
				l.answered > c.Longest.To {
				continue
			}
			listed := l.find(id.key) != nil
			if listed || listing[l.holder] {
				longest = max(longest, l.answered-lastSent)
			}
			listing[l.holder] = listed
		}
	}
	assert.InDelta(a.t, longest, c.Longest.Length(), float64(time.Second), c)
}

// leaderless checks that the new leader logged its election, and that no other did meanwhile.
func (a *audit) leaderless(c claim.Leaderless) {
	var leaders []string
	for _, e := range a.Events {
		if e.Name == run.EventRaftState && e.Text("state") == "leader" && e.T <= c.Span.To {
			leaders = append(leaders, e.Machine)
			assert.True(a.t, e.T <= c.Span.From || e.T == c.Span.To, c)
		}
	}
	if c.New == "" {
		leaders = append(leaders, "")
	}
	a.says([]string{c.Old, c.New}, leaders[len(leaders)-2:])
	a.says(c.Forced, slices.ContainsFunc(a.Plan.Injections, func(s run.Injection) bool { return s.At == c.Span.From }))
}

// calls checks the totals, and that each failed call has one cause.
func (a *audit) calls(c claim.Calls) {
	ok, all := 0, 0
	for _, o := range a.operations {
		// A call that muster itself ends has neither succeeded nor failed, unless it was already slow.
		isOpenAtEnd := o.Completed.Phase == model.Unknown && o.Completed.T == a.Run.Lasted
		isTooYoung := isOpenAtEnd && a.Run.Lasted-o.Invoked.T < time.Second
		hasOutcome := !isTooYoung && o.Completed.Error != model.ClosedConnection
		if _, counts := facts.KindOf(o.Invoked); counts && hasOutcome {
			if all++; succeeded(o) {
				ok++
			}
		}
	}
	a.says(c, claim.Calls{Succeeded: ok, Total: all})
	failed := 0
	for _, other := range a.all {
		switch other := other.(type) {
		case claim.Cause:
			failed += other.Calls
		case claim.OtherCauses:
			failed += other.Calls
		}
	}
	a.says(failed, all-ok)
}

// omitted checks that the story either describes or counts each fault.
func (a *audit) omitted(c claim.Omitted) {
	left, counted := map[run.Kind]int{}, map[string]int{}
	for _, s := range a.Plan.Injections {
		if !s.Ends() && s.Skipped == "" {
			left[s.Kind]++
		}
	}
	for _, other := range a.all {
		switch other := other.(type) {
		case claim.Fault:
			left[other.Step.Kind]--
		case claim.Reboot:
			left[other.Step.Kind]--
		}
	}
	for _, one := range c.Classes {
		counted[one.Class] = one.Count
	}
	for kind, n := range left {
		a.says(counted[string(kind)+" fault"], max(n, 0))
	}
}

func (a *audit) acknowledged(c claim.Acknowledged) {
	assert.True(a.t, slices.ContainsFunc(a.operations, func(o model.Operation) bool {
		sent := o.Invoked
		return succeeded(o) && sent.Node == c.Node && sent.Client == c.Client && sent.Call == c.Call &&
			sent.Instance.IP == c.Instance.IP && sent.Instance.Port == c.Instance.Port && o.Completed.T == c.At
	}), c)
}

func (a *audit) listed(c claim.Listed) {
	for _, period := range c.Periods {
		for _, t := range []time.Duration{period.During.From, period.During.To, period.Absent} {
			assert.True(a.t, t == 0 || slices.ContainsFunc(a.lists, func(l heldList) bool {
				return l.holder == c.Nodes[0] && (l.asked == t || l.answered == t)
			}), "%s: no list at %v", c, t)
		}
	}
}
