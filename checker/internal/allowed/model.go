package allowed

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
	"muster/model/run"
)

// Model is what the writes of a history say about a Nacos registry at any moment. allowed.go derives from it
// what a list may show.
type Model struct {
	*reach.Groups
	// unsettledPeriods are the periods in which the cluster is not calm. Silences holds those of each client.
	unsettledPeriods []facts.Span
	Silences         map[string][]facts.Span
	// deaths holds the joined periods in which each client was dead; see IsAlive.
	deaths map[string][]facts.Span
	// disconnectTimes holds the times at which each client with a connection may have lost it: it hung up, or began a
	// call that a fault made fail.
	disconnectTimes map[string][]time.Duration
	// sightings holds when the nodes began to list each ephemeral instance.
	sightings map[facts.InstanceID][]sighting
	// agreementPeriods caches the results of AgreementPeriods.
	agreementPeriods map[Pair][]facts.Span
	// keepsCopies is set if a node must keep the instances of a connection at a peer that it has lost. The trait
	// AnyNodeServes promises that, unless a step changes which nodes are members.
	keepsCopies bool
	Traits      run.Traits
	Services    map[model.Service]*Service
	// ServiceNames are the keys of Services, sorted.
	ServiceNames []model.Service
}

// Service holds the writes of one service and of its instances.
type Service struct {
	// Instances are sorted by kind and key.
	Instances []*Instance
	Settings  Timeline
	// occupiedPeriods are the periods in which every node certainly had an instance of the service. vacancy holds the
	// long gaps between them.
	occupiedPeriods []facts.Span
	vacancy         vacancy
}

// Instance holds the writes of one instance.
type Instance struct {
	ID          facts.InstanceID
	IsEphemeral bool
	// isProbed is true if a server listens at its address at times, and HasConnection if it belongs to a connection.
	isProbed, HasConnection bool
	// Promises are the bounds of its expiry. MinRemovalAge is the age until which it must stay: Promises.RemovedAfter,
	// unless a tolerance has moved that.
	Promises      history.Bounds
	MinRemovalAge time.Duration
	Actions       []facts.Action
	// ackTimes holds the times at which its writes were acknowledged, in order.
	ackTimes []time.Duration
	// arrivalTimes[i] is the latest time at which a sign of life among Actions[:i+1] can have arrived.
	arrivalTimes []time.Duration
	// leases are those that its group gives each node, and OwnLeases those that a node takes on by its own answers.
	leases, OwnLeases leases
	// turns caches turnsOf.
	turns []time.Duration
	// writesByState caches WritesOf.
	writesByState map[string][]facts.Span
	// describedEntry and description cache the last call of State.
	describedEntry *model.Instance
	description    string
	// Registrations holds its registrations and deregistrations. LossyRegistrations holds the same, but assumes that an
	// ephemeral write affected by a fault may have been lost.
	Registrations, LossyRegistrations Timeline
	Overrides                         Timeline
	// presentPeriods are the periods in which every node certainly had it, and vacancy the long gaps between them.
	presentPeriods []facts.Span
	vacancy        vacancy
	// overriddenPeriods are long periods in which it certainly had an override; see followOverrides.
	overriddenPeriods []facts.Span
	// partialResults caches the results of its partial updates.
	partialResults map[*facts.Action][]*facts.Action
}

// Of returns the model of the history.
func Of(in history.Input) *Model {
	type key struct{}
	return history.Cached(in, key{}, newModel)
}

func newModel(in history.Input) *Model {
	m := &Model{
		Groups: reach.Of(in), Traits: in.Traits(), agreementPeriods: map[Pair][]facts.Span{},
		Services: map[model.Service]*Service{}, disconnectTimes: map[string][]time.Duration{},
	}
	m.keepsCopies = m.Traits.AnyNodeServes && !slices.ContainsFunc(in.Plan.Injections, func(s run.Injection) bool {
		return s.Kind.Has(run.ChangesMembers | run.FalsifiesMembers | run.ChangesAddress)
	})
	m.deaths = clientDeaths(in)
	m.sightings = sightingsOf(m.Groups, in.Record(true).Observed())
	m.unsettledPeriods = m.UnsettledPeriods()
	m.Silences = facts.Silences(in.History, m.Times.End)
	for _, o := range in.Operations() {
		took := facts.Span{From: o.Invoked.T, To: max(o.Invoked.T, o.Completed.T)}
		client := o.Invoked.Client
		if o.Completed.Phase == model.OK || !m.UsesConnection(client) {
			continue
		}
		if !m.Calm(took) || m.TimeoutTooShort(o, took) {
			m.disconnectTimes[client] = append(m.disconnectTimes[client], took.From)
		}
	}
	for _, script := range m.Load.Scripted {
		if m.ScriptUsesConnection[script.Name] &&
			slices.ContainsFunc(script.Actions, func(a model.Action) bool { return a.HangUp }) {
			for _, silence := range m.Silences[script.Name] {
				m.disconnectTimes[script.Name] = append(m.disconnectTimes[script.Name], silence.From)
			}
		}
	}
	for _, silence := range m.Load.Silences {
		client := fmt.Sprint("e", silence.Client)
		if periods := m.Silences[client]; silence.HangUp && m.UsesConnection(client) && len(periods) > 0 {
			m.disconnectTimes[client] = append(m.disconnectTimes[client], periods[len(periods)-1].From)
		}
	}
	servers := history.ServersOf(in)
	for _, ephemeral := range []bool{true, false} {
		actions, ids := in.Record(ephemeral).ByInstance()
		for _, id := range ids {
			i := m.instanceOf(id, ephemeral, actions[id])
			i.isProbed = slices.ContainsFunc(servers, func(s history.Server) bool { return s.ID == id })
			s := m.service(id.Service)
			s.Instances = append(s.Instances, i)
			s.occupiedPeriods = append(s.occupiedPeriods, i.presentPeriods...)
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
	m.ServiceNames = facts.SortedKeys(m.Services, model.Service.Compare)
	for _, s := range m.Services {
		s.occupiedPeriods = facts.Joined(s.occupiedPeriods)
		s.vacancy = vacancies(s.occupiedPeriods, minRetention(m.Groups))
	}
	m.followOverrides(in)
	return m
}

// Instances yields the ephemeral or the persistent instances that clients have written, in a fixed order.
func (m *Model) Instances(ephemeral bool) iter.Seq[*Instance] {
	return func(yield func(*Instance) bool) {
		for _, name := range m.ServiceNames {
			for _, i := range m.Services[name].Instances {
				if i.IsEphemeral == ephemeral && !yield(i) {
					return
				}
			}
		}
	}
}

// Instance returns an instance, which has no writes if no client has written it.
func (m *Model) Instance(id facts.InstanceID, ephemeral bool) *Instance {
	for _, i := range cmp.Or(m.Services[id.Service], &Service{}).Instances {
		if i.ID == id && i.IsEphemeral == ephemeral {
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
	i := &Instance{ID: id, IsEphemeral: ephemeral, Actions: actions, Promises: m.BoundsFor(actions)}
	i.MinRemovalAge = m.EarliestRemoval(actions)
	ended := facts.Action.Effective
	if ephemeral {
		ended = m.Times.LateUntil
	}
	i.Registrations = TimelineOf(m.Groups, published, ended, nil)
	i.Overrides = TimelineOf(m.Groups, overrides, facts.Action.Effective, nil)
	i.LossyRegistrations = TimelineOf(m.Groups, published, ended, func(a facts.Action) bool {
		afterwards := facts.View{Node: a.Node, Asked: a.Invoked, Answered: m.Times.End}
		return ephemeral && !m.Always(facts.Span{From: a.Invoked, To: m.Due(a)}, (*reach.Epoch).IsComplete) &&
			!m.IsFromStableGroup(afterwards)
	})
	for _, a := range slices.Concat(i.Registrations.answers, i.Overrides.answers) {
		i.ackTimes = append(i.ackTimes, a.at)
	}
	slices.Sort(i.ackTimes)
	if ephemeral {
		m.followSigns(i)
	}
	for _, s := range facts.Joined(m.registeredPeriods(i)) {
		i.presentPeriods = append(i.presentPeriods, s.Without(m.unsettledPeriods)...)
	}
	i.vacancy = vacancies(i.presentPeriods, minRetention(m.Groups))
	return i
}

// followSigns sets when the signs of life of an ephemeral instance must and can have arrived.
func (m *Model) followSigns(i *Instance) {
	var failures []time.Duration
	clients := map[string]bool{}
	last := reach.LongAgo
	for _, a := range i.Actions {
		if !clients[a.Client] {
			clients[a.Client] = true
			i.HasConnection = i.HasConnection || m.UsesConnection(a.Client)
			failures = append(failures, m.disconnectTimes[a.Client]...)
		}
		if facts.SignOfLife(a) {
			arrived := m.Times.Arrival(a)
			if i.HasConnection {
				arrived = m.lastTraffic(a, arrived)
			}
			last = max(last, arrived)
		} else if last == reach.LongAgo && m.Traits.UpdateReplaces {
			// The first write registers, even if it is an update.
			last = m.Times.Arrival(a)
		}
		i.arrivalTimes = append(i.arrivalTimes, last)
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
	isConnected := func(e *reach.Epoch) bool {
		return e.ConnectedNodes[m.Homes[sign.Client]].Contains(m.Recipients(sign))
	}
	if m.Always(sent, isConnected) {
		return sent.To
	}
	held := facts.Action{Invoked: sent.From, Returned: sent.To}
	return max(m.Times.HeldUntil(held), m.Times.RetransmittedBy(held))
}

// registeredPeriods returns the periods in which the nodes of a calm cluster must have an instance.
func (m *Model) registeredPeriods(i *Instance) (all []facts.Span) {
	for _, l := range slices.Concat(i.leases...) {
		all = append(all, facts.Span{
			From: l.pushedAt, To: min(l.To, m.Soonest(l.sign.Invoked, i.Promises.UnhealthyAfter)),
		})
	}
	to := facts.Never
	for n := len(i.Registrations.Writes) - 1; n >= 0 && !i.IsEphemeral; n-- {
		w := i.Registrations.Writes[n]
		var s States
		s.Add(i.Registrations.Possible(Reading{Span: facts.Span{From: m.Due(w) + 1, To: m.Due(w) + 1}}))
		if w.Call == model.Deregister {
			to = w.Invoked
		} else if !s.MayBeRemoved {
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
	c := m.NewCheck(i, m.ListOf(v, i.IsEphemeral))
	must, _ := c.Exists(c.States)
	return must
}

// isAbsent reports whether the instance is certainly not registered during a period.
func (i *Instance) isAbsent(during facts.Span) bool {
	writes, _ := i.LossyRegistrations.Possible(Reading{Span: during})
	return !slices.ContainsFunc(writes, func(w *facts.Action) bool { return w.Call != model.Deregister })
}
