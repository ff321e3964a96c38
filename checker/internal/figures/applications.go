package figures

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"muster/checker/internal/allowed"
	"muster/checker/internal/history"
	"muster/internal/base/facts"
	"muster/model"
)

// This file derives the lists and lives of a team's own applications, so that the figures describe them instead of
// muster's clients.

// sampleEvery is how often the list of a consumer counts between two changes.
const sampleEvery = 500 * time.Millisecond

// life is one run of an application's program.
type life struct {
	facts.Span
	// ready is when a node first listed the provider, or when the consumer first showed a list. It is facts.Never if
	// that did not happen.
	ready time.Duration
	// lists are those that the consumer showed.
	lists []model.Record
}

// from returns when the program must be listed, or have a list. Its start does not count, unless that takes too long.
func (l life) from(startsWithin time.Duration) time.Duration {
	if min(l.ready, l.To)-l.From > startsWithin {
		return l.From
	}
	return min(l.ready, l.To)
}

// applicationRecord holds the events of the applications, sorted by their subject.
type applicationRecord struct {
	service              model.Service
	providers, consumers map[string][]life
	polls                []facts.View
}

func applicationsOf(in history.Input) (all applicationRecord) {
	all.providers, all.consumers = map[string][]life{}, map[string][]life{}
	current := func(name string) *life {
		for _, lives := range [][]life{all.providers[name], all.consumers[name]} {
			if last := len(lives) - 1; last >= 0 && lives[last].To == facts.Never {
				return &lives[last]
			}
		}
		return &life{}
	}
	for _, r := range in.History.Records {
		begun := life{Span: facts.Span{From: r.T, To: facts.Never}, ready: facts.Never}
		switch r.Call {
		case model.ProviderStarted:
			current(r.Client).To, all.service = r.T, r.Service
			all.providers[r.Client] = append(all.providers[r.Client], begun)
		case model.ConsumerStarted:
			current(r.Client).To = r.T
			all.consumers[r.Client] = append(all.consumers[r.Client], begun)
		case model.ProgramStopped:
			current(r.Client).To = r.T
		case model.ConsumerListed:
			l := current(r.Client)
			l.ready, l.lists = min(l.ready, r.T), append(l.lists, r)
		case model.NodeListed:
			for _, name := range r.Names {
				current(name).ready = min(current(name).ready, r.T)
			}
			if r.Error == "" {
				all.polls = append(all.polls, listOf(r, r.Node, r.T))
			}
		}
	}
	return all
}

// listOf returns the list in a record as a holder's view at a moment.
func listOf(r model.Record, holder string, at time.Duration) facts.View {
	v := facts.View{
		Service: r.Service, Client: r.Client, Node: holder, Call: model.Observe, Asked: at, Answered: at,
		Sampled: at > r.T,
	}
	for _, name := range r.Names {
		v.Listed = append(v.Listed, model.Instance{IP: name, Healthy: true, Enabled: true, Ephemeral: true})
	}
	return v
}

// samplesOf returns what a consumer held during one life. One that shows no list in time holds an empty one.
func (a applicationRecord) samplesOf(name string, l life, startsWithin, end time.Duration) (views []facts.View) {
	lists := l.lists
	if from := l.from(startsWithin); from < min(l.ready, l.To) {
		lists = slices.Insert(slices.Clone(lists), 0, model.Record{T: from, Client: name, Service: a.service})
	}
	for i, r := range lists {
		until := min(l.To, end)
		if i+1 < len(lists) {
			until = lists[i+1].T
		}
		const maxSamples = 10_000 // absurd times must not fill the memory
		for at := r.T; at == r.T || at < until; at += max(sampleEvery, (until-r.T)/maxSamples) {
			views = append(views, listOf(r, name, at))
		}
	}
	return views
}

// followApplications is followLists for a run with applications.
func followApplications(all *facts.Lists, in history.Input) {
	a := applicationsOf(in)
	startsWithin := cmp.Or(in.Scenario().Applications.StartsWithin, model.DefaultStartsWithin)
	views := a.polls
	for _, name := range slices.Sorted(maps.Keys(a.consumers)) {
		for _, l := range a.consumers[name] {
			l.To = min(l.To, in.End())
			views = append(views, a.samplesOf(name, l, startsWithin, in.End())...)
		}
	}
	all.Held = heldLists(views, func(facts.View) bool { return true })
	holders := holdersOf(in, all.Held)[a.service]
	for name, lives := range a.providers {
		id := facts.InstanceID{Service: a.service, Key: model.InstanceKey{IP: name}}
		exact := lifeOf(lives, startsWithin, in.End(), 0, 0)
		bounded := lifeOf(lives, startsWithin, in.End(), in.Bounds.Sync, in.Bounds.RemovedAfter+in.Bounds.ExpirySlack)
		all.Owners[id], all.Live[id], all.Deaths = name, bounded.Live, all.Deaths+len(exact.Dead)
		for _, h := range holders {
			h.addLapses(all, id, againstLife(exact, id), againstLife(bounded, id), periodOfLife(exact, id))
			h.addDeadHealthy(all, id, exact.Dead, exact.Dead)
		}
	}
}

// lifeOf returns when a provider must be listed, and when it must not. Lists may take the time toAppear to follow its
// registration, and toExpire to follow its end. A provider that is paused or cut off is alive.
func lifeOf(lives []life, startsWithin, end, toAppear, toExpire time.Duration) (periods allowed.Life) {
	for i, l := range lives {
		stopped, next := l.To, facts.Never
		l.To = min(l.To, end)
		if from := l.from(startsWithin) + toAppear; from < l.To {
			periods.Live = append(periods.Live, facts.Span{From: from, To: stopped})
		}
		if i+1 < len(lives) {
			next = lives[i+1].From
		}
		if stopped != facts.Never && stopped+toExpire < next {
			periods.Dead = append(periods.Dead, facts.Span{From: stopped + toExpire, To: next})
		}
	}
	periods.Healthy = periods.Live
	return periods
}
