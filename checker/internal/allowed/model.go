package allowed

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"muster/checker/internal/history"
	"muster/checker/internal/reach"
	"muster/internal/base/facts"
	"muster/model"
	"muster/model/run"
)

// Model is what the writes of a history say about a Nacos registry at any moment. allowed.go derives from it
// what a list may show.
type Model struct {
	*reach.Groups
	// unsettled are the periods in which the cluster is not calm. Silences holds those of each client.
	unsettled []facts.Span
	Silences  map[string][]facts.Span
	// deaths holds the joined periods in which each client was dead; see Alive.
	deaths map[string][]facts.Span
	// failures holds the times at which each client with a connection may have lost it: it hung up, or began a call
	// that a fault made fail.
	failures map[string][]time.Duration
	// sightings holds when the nodes began to list each ephemeral instance.
	sightings map[facts.InstanceID][]sighting
	// pairs caches the results of Together.
	pairs    map[Pair][]facts.Span
	Traits   run.Traits
	Services map[model.Service]*Service
	// Names are the keys of Services, sorted.
	Names []model.Service
}

// Service holds the writes of one service and of its instances.
type Service struct {
	// Instances are sorted by kind and key.
	Instances []*Instance
	Settings  Timeline
	// occupied are the periods in which every node certainly had an instance of the service. vacant are the long gaps
	// between them.
	occupied []facts.Span
	vacant   vacancy
}

// Instance holds the writes of one instance.
type Instance struct {
	ID        facts.InstanceID
	Ephemeral bool
	// probed is true if a server listens at its address at times, and Connected if it belongs to a connection.
	probed, Connected bool
	// Promises are the bounds of its expiry. KeptFor is the age until which it must stay: Promises.RemovedAfter, unless
	// a tolerance has moved that.
	Promises history.Bounds
	KeptFor  time.Duration
	Actions  []facts.Action
	// acknowledged holds the times at which its writes were acknowledged, in order.
	acknowledged []time.Duration
	// arrived[i] is the latest time at which a sign of life among Actions[:i+1] can have arrived.
	arrived []time.Duration
	// leases are those that its group gives each node, and OwnLeases those that a node takes on by its own answers.
	leases, OwnLeases leases
	// states caches WritesOf.
	states map[string][]facts.Span
	// described and description cache the last call of State.
	described   *model.Instance
	description string
	// Published holds its registrations and deregistrations. Lossy holds the same, but assumes that an ephemeral write
	// affected by a fault may have been lost.
	Published, Lossy Timeline
	Overrides        Timeline
	// present are the periods in which every node certainly had it, and vacant the long gaps between them.
	present []facts.Span
	vacant  vacancy
	// overridden are long periods in which it certainly had an override; see followOverrides.
	overridden []facts.Span
	// partial caches the results of its partial updates.
	partial map[*facts.Action][]*facts.Action
}

// Of returns the model of the history.
func Of(in history.Input) *Model {
	type key struct{}
	return history.Cached(in, key{}, newModel)
}

func newModel(in history.Input) *Model {
	m := &Model{
		Groups: reach.Of(in), Traits: in.Traits(), pairs: map[Pair][]facts.Span{},
		Services: map[model.Service]*Service{}, failures: map[string][]time.Duration{},
	}
	m.deaths = clientDeaths(in)
	m.sightings = sightingsOf(m.Groups, in.Record(true).Observed())
	m.unsettled, m.Silences = m.Troubled(), facts.Silences(in.History, m.Times.End)
	for _, o := range in.Operations() {
		took, client := facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}, o.Invoked.Client
		if o.Completed.Phase == model.OK || !m.UsesConnection(client) {
			continue
		}
		if !m.Calm(took) || m.Impatient(o, took) {
			m.failures[client] = append(m.failures[client], took.From)
		}
	}
	for _, script := range m.Load.Scripted {
		if m.Scripts[script.Name] && slices.ContainsFunc(script.Deeds, func(a model.Action) bool { return a.HangUp }) {
			for _, silence := range m.Silences[script.Name] {
				m.failures[script.Name] = append(m.failures[script.Name], silence.From)
			}
		}
	}
	for _, silence := range m.Load.Silences {
		client := fmt.Sprint("e", silence.Client)
		if periods := m.Silences[client]; silence.HangUp && m.UsesConnection(client) && len(periods) > 0 {
			m.failures[client] = append(m.failures[client], periods[len(periods)-1].From)
		}
	}
	servers := history.ServersOf(in, in.Record(false))
	for _, ephemeral := range []bool{true, false} {
		actions, ids := in.Record(ephemeral).ByInstance()
		for _, id := range ids {
			i := m.instanceOf(id, ephemeral, actions[id])
			i.probed = slices.ContainsFunc(servers, func(s history.Server) bool { return s.ID == id })
			s := m.service(id.Service)
			s.Instances, s.occupied = append(s.Instances, i), append(s.occupied, i.present...)
		}
	}
	var writes []facts.Action
	for _, o := range in.Effects() {
		call := o.Invoked.Call
		configures := call == model.CreateService || call == model.UpdateService
		sets := o.Invoked.Settings != nil && configures
		isWrite := call == model.DeleteService || sets
		if o.Completed.Phase != model.Fail && isWrite {
			writes = append(writes, history.ActionOf(o))
		}
	}
	ofService, written := facts.Grouped(writes, func(a facts.Action) model.Service { return a.ID.Service },
		model.Service.Compare)
	for _, service := range written {
		m.service(service).Settings = TimelineOf(m.Groups, ofService[service], facts.Action.Effective, nil)
	}
	m.Names = facts.SortedKeys(m.Services, model.Service.Compare)
	for _, s := range m.Services {
		s.occupied = facts.Joined(s.occupied)
		s.vacant = vacancies(s.occupied, retainedAtLeast(m.Groups))
	}
	m.followOverrides(in)
	return m
}

// Instances yields the ephemeral or the persistent instances that clients have written, in a fixed order.
func (m *Model) Instances(ephemeral bool) iter.Seq[*Instance] {
	return func(yield func(*Instance) bool) {
		for _, name := range m.Names {
			for _, i := range m.Services[name].Instances {
				if i.Ephemeral == ephemeral && !yield(i) {
					return
				}
			}
		}
	}
}

// Instance returns an instance, which has no writes if no client has written it.
func (m *Model) Instance(id facts.InstanceID, ephemeral bool) *Instance {
	for _, i := range cmp.Or(m.Services[id.Service], &Service{}).Instances {
		if i.ID == id && i.Ephemeral == ephemeral {
			return i
		}
	}
	return m.instanceOf(id, ephemeral, nil)
}

// service finds or adds a service.
func (m *Model) service(name model.Service) *Service {
	if m.Services[name] == nil {
		m.Services[name] = &Service{}
	}
	return m.Services[name]
}

func (m *Model) instanceOf(id facts.InstanceID, ephemeral bool, actions []facts.Action) *Instance {
	var published, overrides []facts.Action
	for _, a := range actions {
		switch {
		case a.Call == model.Update && m.Traits.UpdateReplaces:
			a.Instance.Healthy = true // an update has no such parameter
			published = append(published, a)
		case a.Call == model.Update:
			overrides = append(overrides, a)
		case a.Call != model.Heartbeat:
			published = append(published, a)
		}
	}
	i := &Instance{ID: id, Ephemeral: ephemeral, Actions: actions, Promises: m.BoundsFor(actions)}
	i.KeptFor = m.EarliestRemoval(actions)
	ended := facts.Action.Effective
	if ephemeral {
		ended = m.Times.LateUntil
	}
	i.Published, i.Overrides = TimelineOf(m.Groups, published, ended, nil),
		TimelineOf(m.Groups, overrides, facts.Action.Effective, nil)
	i.Lossy = TimelineOf(m.Groups, published, ended, func(a facts.Action) bool {
		afterwards := facts.View{Node: a.Node, Asked: a.Invoked, Answered: m.Times.End}
		return ephemeral && !m.Always(facts.Span{From: a.Invoked, To: m.Due(a)}, (*reach.Epoch).Complete) &&
			!m.Stable(afterwards)
	})
	for _, a := range slices.Concat(i.Published.answers, i.Overrides.answers) {
		i.acknowledged = append(i.acknowledged, a.at)
	}
	slices.Sort(i.acknowledged)
	if ephemeral {
		m.followSigns(i)
	}
	for _, s := range facts.Joined(m.registered(i)) {
		i.present = append(i.present, s.Without(m.unsettled)...)
	}
	i.vacant = vacancies(i.present, retainedAtLeast(m.Groups))
	return i
}

// followSigns sets when the signs of life of an ephemeral instance must and can have arrived.
func (m *Model) followSigns(i *Instance) {
	var failures []time.Duration
	clients, last := map[string]bool{}, reach.LongAgo
	for _, a := range i.Actions {
		if !clients[a.Client] {
			clients[a.Client], i.Connected = true, i.Connected || m.UsesConnection(a.Client)
			failures = append(failures, m.failures[a.Client]...)
		}
		if facts.SignOfLife(a) {
			arrived := m.Times.Arrival(a)
			if i.Connected {
				arrived = m.lastTraffic(a, arrived)
			}
			last = max(last, arrived)
		} else if last == reach.LongAgo && m.Traits.UpdateReplaces {
			// The first write registers, even if it is an update.
			last = m.Times.Arrival(a)
		}
		i.arrived = append(i.arrived, last)
	}
	m.grantLeases(i, failures)
}

// lastTraffic returns until when a connection may carry anything after a sign of life that has arrived by a moment. A
// query or the answer to a push keeps it alive too. The client may send those until its next heartbeat or its silence,
// and a fault of its link may hold them up.
func (m *Model) lastTraffic(sign facts.Action, arrived time.Duration) time.Duration {
	sent := facts.Span{From: sign.Invoked, To: arrived + m.Load.BeatInterval}
	for _, s := range sent.Among(m.Silences[sign.Client]) {
		sent.To = min(sent.To, max(s.From, arrived))
	}
	if m.Always(sent, func(e *reach.Epoch) bool { return e.Connected[m.Homes[sign.Client]].Contains(m.Asked(sign)) }) {
		return sent.To
	}
	held := facts.Action{Invoked: sent.From, Returned: sent.To}
	return max(m.Times.HeldUntil(held), m.Times.Retransmitted(held))
}

// registered returns the periods in which the nodes of a calm cluster must have an instance.
func (m *Model) registered(i *Instance) (all []facts.Span) {
	for _, l := range slices.Concat(i.leases...) {
		all = append(all, facts.Span{
			From: l.pushed, To: min(l.To, m.Soonest(l.sign.Invoked, i.Promises.UnhealthyAfter)),
		})
	}
	for n, to := len(i.Published.Writes)-1, facts.Never; n >= 0 && !i.Ephemeral; n-- {
		w := i.Published.Writes[n]
		var s States
		s.Add(i.Published.Possible(Reading{Span: facts.Span{From: m.Due(w) + 1, To: m.Due(w) + 1}}))
		if w.Call == model.Deregister {
			to = w.Invoked
		} else if !s.Removed {
			all = append(all, facts.Span{From: m.Due(w), To: to})
		}
	}
	return slices.DeleteFunc(all, func(s facts.Span) bool { return s.Length() <= 0 })
}

// DependsOnCommits reports whether lists show an ephemeral instance with overrides or settings, which only a majority
// can agree on.
func (m *Model) DependsOnCommits(id facts.InstanceID) bool {
	s := m.Services[id.Service]
	if s == nil {
		return false
	}
	return len(s.Settings.Writes) > 0 || slices.ContainsFunc(s.Instances, func(i *Instance) bool {
		return i.ID == id && len(i.Overrides.Writes) > 0
	})
}

// Has reports whether the nodes behind a view must have an instance.
func (m *Model) Has(v facts.View, i *Instance) bool {
	c := m.NewCheck(i, m.ListOf(v, i.Ephemeral))
	must, _ := c.Exists(c.Allowed)
	return must
}

// absent reports whether the instance is certainly not registered during a period.
func (i *Instance) absent(during facts.Span) bool {
	writes, _ := i.Lossy.Possible(Reading{Span: during})
	return !slices.ContainsFunc(writes, func(w *facts.Action) bool { return w.Call != model.Deregister })
}
