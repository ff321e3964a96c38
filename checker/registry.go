package checker

import (
	"fmt"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

const profileNacos1 = "nacos1"

// registryModel is what the writes of a history say about a Nacos registry at any moment. allowed.go derives from it
// what a list may show.
type registryModel struct {
	*groups
	// unsettled are the periods in which the cluster is not calm. silences holds those of each client.
	unsettled []span
	silences  map[string][]span
	// failures holds the times at which each client with a connection may have lost it: it hung up, or began a call
	// that a fault made fail.
	failures map[string][]time.Duration
	// sightings holds when the nodes began to list each ephemeral instance.
	sightings map[instanceID][]sighting
	// pairs caches the results of the method together.
	pairs map[pair][]span
	// nacos1 is true if an update replaces the instance, instead of overriding it.
	nacos1 bool
	// retains is true if an override must survive a new registration. Only the clients of a model.Variety rely on that.
	retains  bool
	services map[model.Service]*serviceModel
	// names are the keys of services, sorted.
	names []model.Service
}

// serviceModel holds the writes of one service and of its instances.
type serviceModel struct {
	// instances are sorted by kind and key.
	instances []*instanceModel
	settings  timeline
	// occupied are the periods in which every node certainly had an instance of the service. vacant are the long gaps
	// between them.
	occupied []span
	vacant   vacancy
}

// instanceModel holds the writes of one instance.
type instanceModel struct {
	id        instanceID
	ephemeral bool
	// probed is true if a server listens at its address at times, and connected if it belongs to a connection.
	probed, connected bool
	// promises are the bounds of its expiry.
	promises Bounds
	actions  []action
	// arrived[i] is the latest time at which a sign of life among actions[:i+1] can have arrived.
	arrived []time.Duration
	// leases are those that its group gives each node, and ownLeases those that a node takes on by its own answers.
	leases, ownLeases leases
	// states caches writesOf.
	states map[string][]span
	// published holds its registrations and deregistrations. lossy holds the same, but assumes that an ephemeral write
	// affected by a fault may have been lost.
	published, lossy timeline
	overrides        timeline
	// present are the periods in which every node certainly had it, and vacant the long gaps between them.
	present []span
	vacant  vacancy
	// partial caches the results of its partial updates.
	partial map[*action][]*action
}

// registry returns the model of the history.
func (in runInput) registry() *registryModel {
	type key struct{}
	return cached(in, key{}, newModel)
}

func newModel(in runInput) *registryModel {
	m := &registryModel{
		groups: groupsOf(in), nacos1: in.Run.Profile == profileNacos1, pairs: map[pair][]span{},
		services: map[model.Service]*serviceModel{}, failures: map[string][]time.Duration{},
	}
	m.sightings = m.sightingsOf(in.record(true).Observed())
	m.unsettled, m.silences = m.troubled(), facts.Silences(in.History, m.times.end)
	for _, o := range in.operations() {
		took, client := span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}, o.Invoked.Client
		if o.Completed.Phase == model.OK || !m.usesConnection(client) {
			continue
		}
		if !m.calm(took) || m.impatient(o, took) {
			m.failures[client] = append(m.failures[client], took.From)
		}
	}
	for _, script := range m.load.Scripted {
		if m.scripts[script.Name] && slices.ContainsFunc(script.Deeds, func(a model.Action) bool { return a.HangUp }) {
			for _, silence := range m.silences[script.Name] {
				m.failures[script.Name] = append(m.failures[script.Name], silence.From)
			}
		}
	}
	for _, silence := range m.load.Silences {
		client := fmt.Sprint("e", silence.Client)
		if periods := m.silences[client]; silence.HangUp && m.usesConnection(client) && len(periods) > 0 {
			m.failures[client] = append(m.failures[client], periods[len(periods)-1].From)
		}
	}
	servers := serversOf(in, in.record(false))
	for _, ephemeral := range []bool{true, false} {
		actions, ids := in.record(ephemeral).ByInstance()
		for _, id := range ids {
			i := m.instanceOf(id, ephemeral, actions[id])
			i.probed = slices.ContainsFunc(servers, func(s served) bool { return s.id == id })
			s := m.service(id.Service)
			s.instances, s.occupied = append(s.instances, i), append(s.occupied, i.present...)
		}
	}
	var writes []action
	for _, o := range in.operations() {
		call := o.Invoked.Call
		m.retains = m.retains || call == model.Select
		configures := call == model.CreateService || call == model.UpdateService
		sets := o.Invoked.Settings != nil && configures
		isWrite := call == model.DeleteService ||
			sets
		if o.Completed.Phase != model.Fail && isWrite {
			writes = append(writes, actionOf(o))
		}
	}
	ofService, written := facts.Grouped(writes, func(a action) model.Service { return a.ID.Service },
		model.Service.Compare)
	for _, service := range written {
		m.service(service).settings = m.timelineOf(ofService[service], action.Effective, nil)
	}
	m.names = sortedKeys(m.services, model.Service.Compare)
	for _, s := range m.services {
		s.occupied = joined(s.occupied)
		s.vacant = vacancies(s.occupied, m.retainedAtLeast())
	}
	return m
}

// service finds or adds a service.
func (m *registryModel) service(name model.Service) *serviceModel {
	if m.services[name] == nil {
		m.services[name] = &serviceModel{}
	}
	return m.services[name]
}

func (m *registryModel) instanceOf(id instanceID, ephemeral bool, actions []action) *instanceModel {
	var published, overrides []action
	for _, a := range actions {
		switch {
		case a.Call == model.Update && m.nacos1:
			a.Instance.Healthy = true // an update has no such parameter
			published = append(published, a)
		case a.Call == model.Update:
			overrides = append(overrides, a)
		case a.Call != model.Heartbeat:
			published = append(published, a)
		}
	}
	i := &instanceModel{id: id, ephemeral: ephemeral, actions: actions, promises: m.boundsFor(actions)}
	ended := action.Effective
	if ephemeral {
		ended = m.times.lateUntil
	}
	i.published, i.overrides = m.timelineOf(published, ended, nil), m.timelineOf(overrides, action.Effective, nil)
	i.lossy = m.timelineOf(published, ended, func(a action) bool {
		afterwards := view{Node: a.Node, Asked: a.Invoked, Answered: m.times.end}
		return ephemeral && !m.always(span{From: a.Invoked, To: m.due(a)}, (*epoch).complete) && !m.stable(afterwards)
	})
	if ephemeral {
		m.followSigns(i)
	}
	for _, s := range joined(m.registered(i)) {
		i.present = append(i.present, s.Without(m.unsettled)...)
	}
	i.vacant = vacancies(i.present, m.retainedAtLeast())
	return i
}

// followSigns sets when the signs of life of an ephemeral instance must and can have arrived.
func (m *registryModel) followSigns(i *instanceModel) {
	var failures []time.Duration
	clients, last := map[string]bool{}, longAgo
	for _, a := range i.actions {
		if !clients[a.Client] {
			clients[a.Client], i.connected = true, i.connected || m.usesConnection(a.Client)
			failures = append(failures, m.failures[a.Client]...)
		}
		if facts.SignOfLife(a) {
			arrived := m.times.arrival(a)
			if i.connected {
				arrived = m.lastTraffic(a, arrived)
			}
			last = max(last, arrived)
		} else if last == longAgo && m.nacos1 { // the first write registers, even if it is an update
			last = m.times.arrival(a)
		}
		i.arrived = append(i.arrived, last)
	}
	m.grantLeases(i, failures)
}

// lastTraffic returns until when a connection may carry anything after a sign of life that has arrived by a moment. A
// query or the answer to a push keeps it alive too. The client may send those until its next heartbeat or its silence,
// and a fault of its link may hold them up.
func (m *registryModel) lastTraffic(sign action, arrived time.Duration) time.Duration {
	sent := span{From: sign.Invoked, To: arrived + m.load.BeatInterval}
	for _, s := range sent.Among(m.silences[sign.Client]) {
		sent.To = min(sent.To, max(s.From, arrived))
	}
	if m.always(sent, func(e *epoch) bool { return e.connected[m.homes[sign.Client]].contains(m.asked(sign)) }) {
		return sent.To
	}
	held := action{Invoked: sent.From, Returned: sent.To}
	return max(m.times.heldUntil(held), m.times.retransmitted(held))
}

// registered returns the periods in which the nodes of a calm cluster must have an instance.
func (m *registryModel) registered(i *instanceModel) (all []span) {
	for _, l := range slices.Concat(i.leases...) {
		all = append(all, span{From: l.pushed, To: min(l.To, m.soonest(l.sign.Invoked, i.promises.UnhealthyAfter))})
	}
	for n, to := len(i.published.writes)-1, never; n >= 0 && !i.ephemeral; n-- {
		w := i.published.writes[n]
		var s states
		s.add(i.published.possible(reading{span: span{From: m.due(w) + 1, To: m.due(w) + 1}}))
		if w.Call == model.Deregister {
			to = w.Invoked
		} else if !s.removed {
			all = append(all, span{From: m.due(w), To: to})
		}
	}
	return slices.DeleteFunc(all, func(s span) bool { return s.Length() <= 0 })
}

// dependsOnCommits reports whether lists show an ephemeral instance with overrides or settings, which only a majority
// can agree on.
func (m *registryModel) dependsOnCommits(id instanceID) bool {
	s := m.services[id.Service]
	if s == nil {
		return false
	}
	return len(s.settings.writes) > 0 || slices.ContainsFunc(s.instances, func(i *instanceModel) bool {
		return i.id == id && len(i.overrides.writes) > 0
	})
}

// has reports whether the nodes behind a view must have an instance.
func (m *registryModel) has(v view, i *instanceModel) bool {
	c := m.newCheck(i, m.listOf(v, i.ephemeral))
	must, _ := c.exists(c.allowed)
	return must
}

// absent reports whether the instance is certainly not registered during a period.
func (i *instanceModel) absent(during span) bool {
	writes, _ := i.lossy.possible(reading{span: during})
	return !slices.ContainsFunc(writes, func(w *action) bool { return w.Call != model.Deregister })
}
