package measure

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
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
	// due is when the program must be listed, or have a list.
	due time.Duration
	// ports are those under which the provider was listed.
	ports []int
	// lists are those that the consumer showed.
	lists []model.Record
}

// applicationRecord holds the events of one service's applications, sorted by their subject. In a Go test, a machine
// may be both a provider and a consumer.
type applicationRecord struct {
	service              model.Service
	providers, consumers map[string][]life
	polls                []model.Record
	// state knows the ports of the providers.
	state applications.State
	// closing is when muster began its closing steps, or facts.Never.
	closing time.Duration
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
				closing:  cmp.Or(in.Run.ClosingBegan, facts.Never),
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
	a.state.Apply(r)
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
		a.polls = append(a.polls, r)
		a.markReady(r)
	}
}

// markReady notes that the providers in a list have registered. One that turns out to have a new port was not ready
// while only its former instance was listed.
func (a *applicationRecord) markReady(r model.Record) {
	for _, name := range r.Names {
		l, ports := current(a.providers[name]), a.state.Providers[name].Ports.Current
		if len(l.ports) > 0 && !slices.Contains(ports, l.ports[0]) {
			l.ready = r.T
		}
		l.ready = min(l.ready, r.T)
		l.ports = ports
	}
}

// setDue says when each life of one program must be ready. The first start does not count, unless it takes too long. A
// restart may take as long as the first start did. A Go test does not poll often enough to measure that.
func (a applicationRecord) setDue(lives []life, startsWithin time.Duration) {
	for n := range lives {
		l, first := &lives[n], lives[0]
		l.due = min(l.ready, l.To)
		if isRestart := n > 0 && first.ready != facts.Never && !a.isGoTest; isRestart {
			l.due = min(l.due, l.From+min(first.ready-first.From, startsWithin))
		} else if l.due-l.From > startsWithin {
			l.due = l.From
		}
	}
}

// instanceOf returns the name of the instance that a provider was in one life.
func (a applicationRecord) instanceOf(provider string, l life) string {
	for _, port := range l.ports {
		if slices.Contains(a.state.Providers[provider].Ports.Former, port) {
			return applications.FormerInstance(provider, port)
		}
	}
	return provider
}

// instancesIn returns the instances in a list at a moment. An entry without a port stands for the one of that time.
func (a applicationRecord) instancesIn(r model.Record, at time.Duration) (names []string) {
	if len(r.Entries) == 0 {
		return r.Names
	}
	for _, entry := range r.Entries {
		instances := a.state.Instances([]model.Entry{entry})
		for _, l := range a.providers[entry.Provider] {
			if len(entry.Ports) == 0 && l.From <= at {
				instances = []string{a.instanceOf(entry.Provider, l)}
			}
		}
		names = append(names, instances...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// listOf returns the list in a record as a holder's view at a moment.
func (a applicationRecord) listOf(r model.Record, holder string, at time.Duration) facts.View {
	v := facts.View{
		Service: r.Service, Client: r.Client, Node: holder, Call: model.Observe, Asked: at, Answered: at,
		Sampled: at > r.T,
	}
	for _, name := range a.instancesIn(r, at) {
		v.Listed = append(v.Listed, model.Instance{IP: name, Healthy: true, Enabled: true, Ephemeral: true})
	}
	return v
}

// samplesOf returns what a consumer held during one life. One that shows no list in time holds an empty one, unless a
// Go test may not have asked for it. Such a test records each response, so a response counts only for its moment.
func (a applicationRecord) samplesOf(name string, l life, end time.Duration) (views []*facts.View) {
	lists := l.lists
	if l.due < min(l.ready, l.To) && !a.isGoTest {
		lists = slices.Insert(slices.Clone(lists), 0, model.Record{T: l.due, Client: name, Service: a.service})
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
			views = append(views, new(a.listOf(r, name, at)))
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
	given := in.Scenario().Applications
	startsWithin := cmp.Or(given.StartsWithin, model.DefaultStartsWithin)
	var views []*facts.View
	for _, r := range a.polls {
		views = append(views, new(a.listOf(r, r.Node, r.T)))
	}
	for _, name := range slices.Sorted(maps.Keys(a.consumers)) {
		lives := endingBy(a.consumers[name], in.End())
		a.setDue(lives, startsWithin)
		for _, l := range lives {
			if given.ShowsList() {
				views = append(views, a.samplesOf(name, l, in.End())...)
			}
		}
	}
	held := heldLists(views, func(facts.View) bool { return true })
	maps.Copy(all.Held, held)
	holders := holdersOf(in, held)[a.service]
	for provider, lives := range a.providers {
		ended := endingBy(lives, in.End())
		a.setDue(ended, startsWithin)
		byInstance := map[string][]life{}
		for n, l := range lives {
			l.due = ended[n].due
			if name := a.instanceOf(provider, l); lives[0].From < a.closing {
				byInstance[name] = append(byInstance[name], l)
			}
		}
		for name, own := range byInstance {
			id := facts.InstanceID{Service: a.service, Key: model.InstanceKey{IP: name}}
			exact := a.lifeOf(own, in.End(), 0, 0)
			bounded := a.lifeOf(own, in.End(), in.Bounds.Sync, in.Bounds.RemovedAfter+in.Bounds.ExpirySlack)
			// beyond its lease, a dead provider lingers
			bounded.GonePeriods, bounded.DeadPeriods = bounded.DeadPeriods, nil
			all.Owners[id], all.Live[id] = provider, bounded.LivePeriods
			for _, dead := range exact.DeadPeriods {
				all.Deaths = append(all.Deaths, facts.Death{Client: provider, At: dead.From})
			}
			for _, h := range holders {
				h.addLapses(all, id, againstLife(exact, id), againstLife(bounded, id), periodOfLife(exact, id))
				h.addDeadHealthy(all, id, exact.DeadPeriods, exact.DeadPeriods)
			}
		}
	}
}

// endingBy returns a copy of some lives in which none lasts beyond a moment.
func endingBy(lives []life, end time.Duration) []life {
	lives = slices.Clone(lives)
	for n := range lives {
		lives[n].To = min(lives[n].To, end)
	}
	return lives
}

// lifeOf returns when an instance must be listed, and when it must not. Lists may take the time toAppear to follow its
// registration, and toExpire to follow its end. A provider that is paused or cut off is alive. What muster's closing
// steps start or stop does not count.
func (a applicationRecord) lifeOf(lives []life, end, toAppear, toExpire time.Duration) (periods allowed.Life) {
	for i, l := range lives {
		next := facts.Never
		if i+1 < len(lives) {
			next = lives[i+1].From
		}
		if from := l.due + toAppear; from < min(l.To, end) && l.From < a.closing {
			periods.LivePeriods = append(periods.LivePeriods, facts.Span{From: from, To: l.To})
		}
		if l.To < a.closing && l.To+toExpire < next {
			periods.DeadPeriods = append(periods.DeadPeriods, facts.Span{From: l.To + toExpire, To: next})
		}
	}
	periods.HealthyPeriods = periods.LivePeriods
	return periods
}
