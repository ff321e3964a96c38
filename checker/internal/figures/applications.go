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
	// ready is when the provider was first listed, or when the consumer first showed a list. It is facts.Never if that
	// did not happen.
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

// applicationRecord holds the events of one service's applications, sorted by their subject. In a Go test, a machine
// may be both a provider and a consumer.
type applicationRecord struct {
	service              model.Service
	providers, consumers map[string][]life
	polls                []facts.View
	// isGoTest is set if the nodes, and the consumers that serve their lists, were polled only now and then.
	isGoTest bool
}

// applicationsOf returns a record for each service. Only a Go test can have several.
func applicationsOf(in history.Input) (all []*applicationRecord) {
	for _, r := range in.History.Records {
		at := slices.IndexFunc(all, func(a *applicationRecord) bool { return a.service == r.Service })
		introduces := r.Call == model.ProviderStarted || r.Call == model.ConsumerStarted || r.Call == model.NodeListed
		if at < 0 && introduces {
			at, all = len(all), append(all, &applicationRecord{
				service: r.Service, providers: map[string][]life{}, consumers: map[string][]life{},
				isGoTest: in.IsGoTest(),
			})
		}
		if at >= 0 {
			all[at].add(r)
		}
	}
	return all
}

// current returns the last life if it has not ended, and otherwise one that belongs to nobody.
func current(lives []life) *life {
	if last := len(lives) - 1; last >= 0 && lives[last].To == facts.Never {
		return &lives[last]
	}
	return &life{}
}

// add adds the next record of the history.
func (a *applicationRecord) add(r model.Record) {
	begun := life{Span: facts.Span{From: r.T, To: facts.Never}, ready: facts.Never}
	provider, consumer := current(a.providers[r.Client]), current(a.consumers[r.Client])
	switch {
	case r.Error != "":
	case r.Call == model.ProviderStarted:
		provider.To = r.T
		a.providers[r.Client] = append(a.providers[r.Client], begun)
	case r.Call == model.ConsumerStarted:
		consumer.To = r.T
		a.consumers[r.Client] = append(a.consumers[r.Client], begun)
	case r.Call == model.ProgramStopped:
		provider.To, consumer.To = r.T, r.T
	case r.Call == model.ConsumerListed:
		consumer.ready, consumer.lists = min(consumer.ready, r.T), append(consumer.lists, r)
		if a.isGoTest {
			a.markReady(r)
		}
	case r.Call == model.NodeListed:
		a.polls = append(a.polls, listOf(r, r.Node, r.T))
		a.markReady(r)
	}
}

// markReady notes that the providers in a list have registered.
func (a *applicationRecord) markReady(r model.Record) {
	for _, name := range r.Names {
		l := current(a.providers[name])
		l.ready = min(l.ready, r.T)
	}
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

// samplesOf returns what a consumer held during one life. One that shows no list in time holds an empty one, unless a
// Go test may not have asked for it. Such a test records each response, so a response counts only for its moment.
func (a applicationRecord) samplesOf(name string, l life, startsWithin, end time.Duration) (views []facts.View) {
	lists := l.lists
	if from := l.from(startsWithin); from < min(l.ready, l.To) && !a.isGoTest {
		lists = slices.Insert(slices.Clone(lists), 0, model.Record{T: from, Client: name, Service: a.service})
	}
	for i, r := range lists {
		until := min(l.To, end)
		if i+1 < len(lists) {
			until = lists[i+1].T
		}
		if isResponse := r.Status != 0; isResponse {
			until = r.T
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
	all.Held = map[model.Service]map[string][]*facts.View{}
	for _, a := range applicationsOf(in) {
		a.follow(all, in)
	}
}

// follow adds the lists and the lapses of the service.
func (a applicationRecord) follow(all *facts.Lists, in history.Input) {
	startsWithin := cmp.Or(in.Scenario().Applications.StartsWithin, model.DefaultStartsWithin)
	views := a.polls
	for _, name := range slices.Sorted(maps.Keys(a.consumers)) {
		for _, l := range a.consumers[name] {
			l.To = min(l.To, in.End())
			views = append(views, a.samplesOf(name, l, startsWithin, in.End())...)
		}
	}
	held := heldLists(views, func(facts.View) bool { return true })
	maps.Copy(all.Held, held)
	holders := holdersOf(in, held)[a.service]
	for name, lives := range a.providers {
		id := facts.InstanceID{Service: a.service, Key: model.InstanceKey{IP: name}}
		exact := lifeOf(lives, startsWithin, in.End(), 0, 0)
		bounded := lifeOf(lives, startsWithin, in.End(), in.Bounds.Sync, in.Bounds.RemovedAfter+in.Bounds.ExpirySlack)
		bounded.Gone, bounded.Dead = bounded.Dead, nil // beyond its lease, a dead provider lingers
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
