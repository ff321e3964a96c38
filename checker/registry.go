package checker

import (
	"slices"
	"sort"
	"time"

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
	times  times
	bounds Bounds
	// unsettled are the periods of all faults, with the recovery after each.
	unsettled []span
	// nacos1 is true if an update replaces the instance, instead of overriding it.
	nacos1 bool
	// connected is true if ephemeral instances belong to connections.
	connected bool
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
	// present are the periods in which every node certainly had the instance. vacant are the long gaps between them.
	present, vacant []span
}

// registry returns the model of the history. Copies of an indexed input share it.
func (in Input) registry() *registryModel {
	if in = in.indexed(); in.index.model != nil {
		return in.index.model
	}
	m := &registryModel{
		times: timesOf(in), bounds: in.Bounds, nacos1: in.Run.Profile == profileNacos1,
		connected: in.Run.Protocol == string(model.GRPC), services: map[model.Service]*serviceModel{},
	}
	for _, fault := range m.times.faults {
		m.unsettled = append(m.unsettled, span{fault.from, fault.to + m.times.converge})
	}
	silent, servers := silences(in.History, m.times.end), serversOf(in, in.record(false))
	for _, ephemeral := range []bool{true, false} {
		actions, ids := in.record(ephemeral).byInstance()
		for _, id := range ids {
			i := m.instanceOf(id, ephemeral, actions[id], silent)
			i.probed = slices.ContainsFunc(servers, func(s served) bool { return s.id == id })
			s := m.service(id.service)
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
	ofService, written := grouped(writes, func(a action) model.Service { return a.id.service }, model.Service.Compare)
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
		case a.call == model.Update && m.nacos1:
			a.instance.Healthy = true // an update has no such parameter
			published = append(published, a)
		case a.call == model.Update:
			overrides = append(overrides, a)
		case a.call != model.Beat:
			published = append(published, a)
		}
	}
	i := &instanceModel{
		id: id, ephemeral: ephemeral, actions: actions, published: timelineOf(published, m.bounds.Sync, nil),
		overrides: timelineOf(overrides, m.bounds.Sync, nil),
	}
	i.lossy = timelineOf(published, m.bounds.Sync, func(a action) bool {
		return ephemeral && !m.times.connected(a.invoked, a.returned+m.bounds.Sync)
	})
	registered, doubtful := registeredFor(actions, silent, m.times, m.bounds), slices.Clone(m.unsettled)
	if ephemeral {
		doubtful = append(doubtful, lapses(actions, m.bounds)...)
	} else if at := slices.IndexFunc(published, unansweredRemoval); at >= 0 {
		doubtful = append(doubtful, span{published[at].invoked, never})
	}
	doubtful = joined(doubtful)
	for _, s := range joined(registered) {
		i.present = append(i.present, s.without(doubtful)...)
	}
	i.vacant = vacancies(i.present)
	return i
}

func unansweredRemoval(a action) bool { return a.call == model.Deregister && !a.acknowledged() }

// lapses returns the periods in which the client of an ephemeral instance had been silent for so long that the instance
// may have turned unhealthy.
func lapses(actions []action, bounds Bounds) (all []span) {
	var until time.Duration
	for _, a := range actions {
		if !signOfLife(a) {
			continue
		}
		if until > 0 && a.invoked > until {
			all = append(all, span{until, a.returned + bounds.Sync})
		}
		until = a.invoked + bounds.UnhealthyAfter
	}
	return append(all, span{until, never})
}

// vacancies returns the gaps in present that are long enough for Nacos to expire unused data.
func vacancies(present []span) []span {
	return slices.DeleteFunc(span{0, never}.without(present), func(gap span) bool {
		return gap.length() < retainedAtLeast
	})
}

// mayExpire reports whether one of the vacancies reaches into a period, and has lasted long enough by its end. Counting
// starts no earlier than since.
func mayExpire(vacancies []span, since time.Duration, during span) bool {
	first := sort.Search(len(vacancies), func(i int) bool { return vacancies[i].to >= during.from })
	for _, gap := range vacancies[first:] {
		if gap.from > during.to {
			break
		}
		if min(gap.to, during.to)-max(gap.from, since) >= retainedAtLeast {
			return true
		}
	}
	return false
}

// settingsAt returns the settings that a service can have in a period. nil stands for none: they were never set, the
// service was deleted, or it expired while it was empty.
func (s *serviceModel) settingsAt(read span) (all []*model.ServiceSettings) {
	writes, none := s.settings.possible(read)
	for _, w := range writes {
		if w.call == model.DeleteService {
			none = true
			continue
		}
		all = append(all, w.settings)
		none = none || mayExpire(s.vacant, w.invoked, span{w.invoked, read.to})
	}
	if none {
		all = append(all, nil)
	}
	return all
}

// overridesAt returns the overrides that an instance can have in a period. nil stands for none.
func (m *registryModel) overridesAt(i *instanceModel, read span) (all []*action) {
	writes, none := i.overrides.possible(read)
	for _, w := range writes {
		if !m.outlived(i, w, read.from) {
			all = append(all, w)
		}
		none = none || mayExpire(i.vacant, 0, span{w.invoked - m.bounds.Sync, read.to}) ||
			!m.retains && i.writtenSince(w, read.to) ||
			slices.ContainsFunc(m.services[i.id.service].settings.writes, func(a action) bool {
				return a.call == model.DeleteService && a.invoked <= read.to && a.effective() >= w.invoked
			})
	}
	if none {
		all = append(all, nil)
	}
	return all
}

// writtenSince reports whether another write that was sent by a moment may have followed an override.
func (i *instanceModel) writtenSince(override *action, by time.Duration) bool {
	last := sent(i.published.writes, by) - 1
	return last >= 0 && i.published.returned[last] >= override.invoked ||
		len(i.published.open) > 0 && i.published.open[0] <= last
}

// outlived reports whether an override must have expired by a moment, because its instance was certainly gone for long
// enough.
func (m *registryModel) outlived(i *instanceModel, override *action, by time.Duration) bool {
	if !override.acknowledged() || by-override.returned < overridesGone {
		return false
	}
	writes := i.published.writes
	for _, off := range writes[sent(writes, override.returned):] {
		if off.returned+overridesGone >= by {
			break
		}
		gone := span{off.returned + 2*m.bounds.Sync, off.returned + overridesGone}
		if off.call == model.Deregister && off.invoked > override.returned+m.bounds.Sync && gone.to < by &&
			m.times.free(off.invoked, gone.to) && i.absent(gone) {
			return true
		}
	}
	return false
}

// absent reports whether the instance is certainly not registered during a period.
func (i *instanceModel) absent(during span) bool { return onlyRemovals(i.lossy, during) }

// deregistered is like absent, but assumes that no write was lost.
func (i *instanceModel) deregistered(during span) bool { return onlyRemovals(i.published, during) }

func onlyRemovals(published timeline, during span) bool {
	writes, _ := published.possible(during)
	return !slices.ContainsFunc(writes, func(w *action) bool { return w.call != model.Deregister })
}
