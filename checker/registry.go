package checker

import (
	"slices"
	"sort"
	"time"

	"muster/internal/engine/facts"
	"muster/model"
)

// Nacos's retention times (ExpiredMetadataCleaner, EmptyServiceAutoCleanerV2). The overrides of an instance outlive it
// by a minute, and are checked every 5 s. An empty service stays for a minute, and is checked once a minute.
const (
	retained        = 60 * time.Second
	overridesGone   = retained + 15*time.Second
	emptiesGone     = 2*retained + 15*time.Second
	profileNacos1   = "nacos1"
	retainedAtLeast = retained - 5*time.Second // allows for nodes that count from different moments
)

// registryModel is what the writes of a history say about a Nacos registry at any moment. AsWritten, Scoped, Services
// and Pushed compare reads with it.
type registryModel struct {
	*presence
	times times
	// unsettled are the periods in which the cluster is not calm.
	unsettled []span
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
	occupied, vacant []span
}

// instanceModel holds the writes of one instance.
type instanceModel struct {
	id        instanceID
	ephemeral bool
	// probed is true if a server listens at its address at times.
	probed  bool
	actions []action
	// published holds its registrations and deregistrations. lossy holds the same, but assumes that an ephemeral write
	// affected by a fault may have been lost.
	published, lossy timeline
	overrides        timeline
	// registered are the periods in which a cluster without faults must have the instance. present are the periods in
	// which every node certainly had it, and vacant the long gaps between them.
	registered, present, vacant []span
}

// registry returns the model of the history. Copies of an indexed input share it.
func (in Input) registry() *registryModel {
	if in = in.indexed(); in.index.model != nil {
		return in.index.model
	}
	m := &registryModel{
		presence: in.presence(), times: timesOf(in), nacos1: in.Run.Profile == profileNacos1,
		services: map[model.Service]*serviceModel{},
	}
	m.unsettled = m.troubled()
	silent, servers := facts.Silences(in.History, m.times.end), serversOf(in, in.record(false))
	for _, ephemeral := range []bool{true, false} {
		actions, ids := in.record(ephemeral).ByInstance()
		for _, id := range ids {
			i := m.instanceOf(id, ephemeral, actions[id], silent)
			i.probed = slices.ContainsFunc(servers, func(s served) bool { return s.id == id })
			s := m.service(id.Service)
			s.instances, s.occupied = append(s.instances, i), append(s.occupied, i.present...)
		}
	}
	var writes []action
	for _, o := range in.operations() {
		call := o.Invoked.Call
		m.retains = m.retains || call == model.Select
		if o.Completed.Phase != model.Fail && (call == model.DeleteService ||
			o.Invoked.Settings != nil && (call == model.CreateService || call == model.UpdateService)) {
			writes = append(writes, actionOf(o))
		}
	}
	ofService, written := facts.Grouped(writes, func(a action) model.Service { return a.ID.Service },
		model.Service.Compare)
	for _, service := range written {
		m.service(service).settings = timelineOf(ofService[service], in.Bounds.Sync, nil)
	}
	m.names = sortedKeys(m.services, model.Service.Compare)
	for _, s := range m.services {
		s.occupied = joined(s.occupied)
		s.vacant = vacancies(s.occupied)
	}
	in.index.model = m
	return m
}

// service finds or adds a service.
func (m *registryModel) service(name model.Service) *serviceModel {
	if m.services[name] == nil {
		m.services[name] = &serviceModel{}
	}
	return m.services[name]
}

func (m *registryModel) instanceOf(
	id instanceID, ephemeral bool, actions []action, silent map[string][]span,
) *instanceModel {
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
	i := &instanceModel{
		id: id, ephemeral: ephemeral, actions: actions, published: timelineOf(published, m.bounds.Sync, nil),
		overrides: timelineOf(overrides, m.bounds.Sync, nil),
	}
	i.lossy = timelineOf(published, m.bounds.Sync, func(a action) bool {
		afterwards := view{Node: a.Node, Asked: a.Invoked, Answered: m.times.end}
		return ephemeral && !m.calm(span{From: a.Invoked, To: a.Returned + m.bounds.Sync}) && !m.stable(afterwards)
	})
	var doubtful []span
	if ephemeral {
		doubtful = append(doubtful, lapses(actions, m.boundsFor(actions))...)
	} else if at := slices.IndexFunc(published, unansweredRemoval); at >= 0 {
		doubtful = append(doubtful, span{From: published[at].Invoked, To: never})
	}
	doubtful = joined(doubtful)
	for _, s := range joined(registeredFor(actions, silent, m.times, m.bounds)) {
		i.registered = append(i.registered, s.Without(doubtful)...)
	}
	for _, s := range i.registered {
		i.present = append(i.present, s.Without(m.unsettled)...)
	}
	i.vacant = vacancies(i.present)
	return i
}

// dependsOnCommits reports whether lists show an ephemeral instance with overrides or settings, which only a majority
// can agree on.
func (m *registryModel) dependsOnCommits(id instanceID) bool {
	s := m.services[id.Service]
	return s != nil && (len(s.settings.writes) > 0 || slices.ContainsFunc(s.instances, func(i *instanceModel) bool {
		return i.id == id && len(i.overrides.writes) > 0
	}))
}

// has reports whether the nodes behind a view must have an instance.
func (m *registryModel) has(v view, i *instanceModel) bool {
	if i.ephemeral {
		return facts.Within(i.registered, v.Asked, v.Answered) && m.owes(v, i.id)
	}
	return facts.Within(i.registered, m.horizon(v)+m.bounds.Sync, v.Answered)
}

func unansweredRemoval(a action) bool { return a.Call == model.Deregister && !a.Acknowledged() }

// lapses returns the periods in which the client of an ephemeral instance had been silent for so long that the instance
// may have turned unhealthy.
func lapses(actions []action, bounds Bounds) (all []span) {
	var until time.Duration
	for _, a := range actions {
		if !facts.SignOfLife(a) {
			continue
		}
		if until > 0 && a.Invoked > until {
			all = append(all, span{From: until, To: a.Returned + bounds.Sync})
		}
		until = a.Invoked + bounds.UnhealthyAfter
	}
	return append(all, span{From: until, To: never})
}

// vacancies returns the gaps in present that are long enough for Nacos to expire unused data.
func vacancies(present []span) []span {
	return slices.DeleteFunc(span{From: 0, To: never}.Without(present), func(gap span) bool {
		return gap.Length() < retainedAtLeast
	})
}

// mayExpire reports whether one of the vacancies reaches into a period, and has lasted long enough by its end. Counting
// starts no earlier than since.
func mayExpire(vacancies []span, since time.Duration, during span) bool {
	first := sort.Search(len(vacancies), func(i int) bool { return vacancies[i].To >= during.From })
	for _, gap := range vacancies[first:] {
		if gap.From > during.To {
			break
		}
		if min(gap.To, during.To)-max(gap.From, since) >= retainedAtLeast {
			return true
		}
	}
	return false
}

// settingsAt returns the settings that a service can have in a period. nil stands for none: they were never set, the
// service was deleted, or it expired while it was empty.
func (s *serviceModel) settingsAt(read reading) (all []*model.ServiceSettings) {
	writes, none := s.settings.possible(read)
	for _, w := range writes {
		if w.Call == model.DeleteService {
			none = true
			continue
		}
		all = append(all, w.Settings)
		none = none || mayExpire(s.vacant, w.Invoked, span{From: w.Invoked, To: read.To})
	}
	if none {
		all = append(all, nil)
	}
	return all
}

// overridesAt returns the overrides that an instance can have in a period. nil stands for none.
func (m *registryModel) overridesAt(i *instanceModel, read reading) (all []*action) {
	writes, none := i.overrides.possible(read)
	for _, w := range writes {
		if read.shows != nil || !m.outlived(i, w, read.From) {
			all = append(all, w)
		}
		none = none || mayExpire(i.vacant, 0, span{From: w.Invoked - m.bounds.Sync, To: read.To}) ||
			!m.retains && i.writtenSince(w, read.To) ||
			slices.ContainsFunc(m.services[i.id.Service].settings.writes, func(a action) bool {
				return a.Call == model.DeleteService && a.Invoked <= read.To && a.Effective() >= w.Invoked
			})
	}
	if none {
		all = append(all, nil)
	}
	return all
}

// writtenSince reports whether another write that was sent by a moment may have followed an override.
func (i *instanceModel) writtenSince(override *action, by time.Duration) bool {
	last := facts.Sent(i.published.writes, by) - 1
	return last >= 0 && i.published.returned[last] >= override.Invoked ||
		len(i.published.open) > 0 && i.published.open[0] <= last
}

// outlived reports whether an override must have expired by a moment, because its instance was certainly gone for long
// enough.
func (m *registryModel) outlived(i *instanceModel, override *action, by time.Duration) bool {
	if !override.Acknowledged() || by-override.Returned < overridesGone {
		return false
	}
	writes := i.published.writes
	for _, off := range writes[facts.Sent(writes, override.Returned):] {
		if off.Returned+overridesGone >= by {
			break
		}
		gone := span{From: off.Returned + 2*m.bounds.Sync, To: off.Returned + overridesGone}
		if off.Call == model.Deregister && off.Invoked > override.Returned+m.bounds.Sync && gone.To < by &&
			m.calm(span{From: off.Invoked, To: gone.To}) && i.absent(gone) {
			return true
		}
	}
	return false
}

// absent reports whether the instance is certainly not registered during a period.
func (i *instanceModel) absent(during span) bool { return onlyRemovals(i.lossy, reading{span: during}) }

// deregistered is like absent, but assumes that no write was lost.
func (i *instanceModel) deregistered(read reading) bool { return onlyRemovals(i.published, read) }

func onlyRemovals(published timeline, read reading) bool {
	writes, _ := published.possible(read)
	return !slices.ContainsFunc(writes, func(w *action) bool { return w.Call != model.Deregister })
}
