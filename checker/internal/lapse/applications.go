package lapse

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"muster/checker/applications"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/track"
	"muster/model"
)

// This file derives the lists and the lives of a team's own applications, so that the lapses describe them instead of
// muster's clients.

// sampleEvery is how often the list of a consumer counts between two changes.
const sampleEvery = 500 * time.Millisecond

// process is one run of an application's program.
type process struct {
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
	providers, consumers map[string][]process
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
				service: r.Service, providers: map[string][]process{}, consumers: map[string][]process{},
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

// current returns the last process if it has not ended, and otherwise one that belongs to nobody.
func current(processes []process) *process {
	if last := len(processes) - 1; last >= 0 && processes[last].To == facts.Never {
		return &processes[last]
	}
	return &process{}
}

// add adds the next record of the history.
func (a *applicationRecord) add(r model.Record) {
	a.state.Apply(r)
	begun := process{Span: facts.Span{From: r.T, To: facts.Never}, ready: facts.Never}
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

// setDue says when each process of one program must be ready. The first start does not count, unless it takes too long.
// A restart may take as long as the first start did. A Go test does not poll often enough to measure that.
func (a applicationRecord) setDue(processes []process, startsWithin time.Duration) {
	for n := range processes {
		l, first := &processes[n], processes[0]
		l.due = min(l.ready, l.To)
		if isRestart := n > 0 && first.ready != facts.Never && !a.isGoTest; isRestart {
			l.due = min(l.due, l.From+min(first.ready-first.From, startsWithin))
		} else if l.due-l.From > startsWithin {
			l.due = l.From
		}
	}
}

// instanceOf returns the name of the instance that a provider was in one run.
func (a applicationRecord) instanceOf(provider string, l process) string {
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

// samplesOf returns what a consumer held during one run. One that shows no list in time holds an empty one, unless a
// Go test may not have asked for it. Such a test records each response, so a response counts only for its moment.
func (a applicationRecord) samplesOf(name string, l process, end time.Duration) (views []*facts.View) {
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

// follow adds the lists and the lapses of the service.
func (a applicationRecord) follow(all *Lists, in history.Input) {
	given := in.Scenario().Applications
	startsWithin := cmp.Or(given.StartsWithin, model.DefaultStartsWithin)
	var views []*facts.View
	for _, r := range a.polls {
		views = append(views, new(a.listOf(r, r.Node, r.T)))
	}
	for _, name := range slices.Sorted(maps.Keys(a.consumers)) {
		processes := endingBy(a.consumers[name], in.End())
		a.setDue(processes, startsWithin)
		for _, l := range processes {
			if given.ShowsList() {
				views = append(views, a.samplesOf(name, l, in.End())...)
			}
		}
	}
	viewers := track.Group(views)
	maps.Copy(all.Viewers, viewers)
	followers := followersOf(in, viewers, in.Design().PathOf(true))[a.service]
	for _, provider := range slices.Sorted(maps.Keys(a.providers)) {
		processes := a.providers[provider]
		ended := endingBy(processes, in.End())
		a.setDue(ended, startsWithin)
		byInstance := map[string][]process{}
		for n, l := range processes {
			l.due = ended[n].due
			if name := a.instanceOf(provider, l); processes[0].From < a.closing {
				byInstance[name] = append(byInstance[name], l)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(byInstance)) {
			id := facts.InstanceID{Service: a.service, Key: model.InstanceKey{IP: name}}
			l := a.lifeOf(provider, byInstance[name], in.End())
			all.addOwner(in, id, l)
			for _, dead := range l.dead {
				all.Deaths = append(all.Deaths, Death{provider, dead.From})
			}
			for _, f := range followers {
				f.begin(id)
				all.Lapses = append(all.Lapses, f.againstLife(l)...)
			}
		}
	}
}

// endingBy returns a copy of some processes in which none lasts beyond a moment.
func endingBy(processes []process, end time.Duration) []process {
	processes = slices.Clone(processes)
	for n := range processes {
		processes[n].To = min(processes[n].To, end)
	}
	return processes
}

// lifeOf returns the life of an instance that some processes of a provider had. A provider that is paused or cut off is
// alive. What muster's closing steps start or stop does not count.
func (a applicationRecord) lifeOf(provider string, processes []process, end time.Duration) life {
	l := life{owner: provider}
	for i, p := range processes {
		next := end
		if i+1 < len(processes) {
			next = processes[i+1].From
		}
		if p.due < min(p.To, end) && p.From < a.closing {
			l.live = append(l.live, facts.Span{From: p.due, To: p.To})
		}
		if p.To < min(a.closing, next) {
			l.dead = append(l.dead, facts.Span{From: p.To, To: next})
		}
	}
	l.healthy = l.live
	return l
}
