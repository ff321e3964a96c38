package registry

import (
	"slices"
	"strings"
	"time"

	"muster/model"
)

// ServiceInfo describes a service, without its instances.
type ServiceInfo struct {
	Service   model.Service
	Ephemeral bool
	// Metadata is nil where no operator set any.
	Metadata *ServiceMetadata
	// Instances is the number of publishers.
	Instances int
}

// Service returns a service; false if it is unknown.
func (r *Registry) Service(key model.Service) (ServiceInfo, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	s := r.services[key]
	if s == nil {
		return ServiceInfo{Service: key}, false
	}
	return r.info(s), true
}

func (r *Registry) info(s *service) ServiceInfo {
	return ServiceInfo{
		Service: s.key, Ephemeral: s.isEphemeral, Metadata: r.metadata(s.key), Instances: len(s.publishers),
	}
}

// metadata returns a service's metadata, or nil.
func (r *Registry) metadata(key model.Service) *ServiceMetadata {
	if m, set := r.serviceMetadata[key]; set {
		return &m
	}
	return nil
}

// ServiceMetadata returns what operators set for a service; nil if they set nothing. It must not be changed.
func (r *Registry) ServiceMetadata(key model.Service) *ServiceMetadata {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.metadata(key)
}

// InstanceMetadata returns an operator's overrides for an instance, or false if there are none.
func (r *Registry) InstanceMetadata(key model.Service, metadataID string) (InstanceMetadata, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	m, set := r.instanceMetadata[key][metadataID]
	return m, set
}

// Services lists the services of a namespace, in order.
func (r *Registry) Services(namespace string) []ServiceInfo {
	r.mu.RLock()
	defer r.mu.RUnlock()
	var services []ServiceInfo
	for key, s := range r.services {
		if key.Namespace == namespace {
			services = append(services, r.info(s))
		}
	}
	slices.SortFunc(services, func(a, b ServiceInfo) int { return a.Service.Compare(b.Service) })
	return services
}

// CountServices counts the services that match.
func (r *Registry) CountServices(matches func(model.Service) bool) int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	count := 0
	for key := range r.services {
		if matches(key) {
			count++
		}
	}
	return count
}

// Counts are the figures of GET /operator/metrics.
type Counts struct {
	Services, Instances, ResponsibleInstances, ResponsibleClients int
	// EphemeralClients and PersistentClients count HTTP clients. Connections counts connected clients on all nodes.
	EphemeralClients, PersistentClients, Connections int
	// Subscribers counts this node's subscriptions, one per client and service.
	Subscribers int
	// SocketSubscribers counts the UDP subscriptions among them.
	SocketSubscribers int
}

// Counts returns the current figures.
func (r *Registry) Counts() Counts {
	r.mu.RLock()
	defer r.mu.RUnlock()
	counts := Counts{Services: len(r.services), SocketSubscribers: r.udpSubscriptions}
	for _, c := range r.clients {
		instances := 0
		for _, p := range c.publications {
			instances += p.count()
		}
		counts.Instances += instances
		counts.Subscribers += len(c.subscriptions)
		switch {
		case IsConnection(c.id):
			counts.Connections++
		case c.isEphemeral:
			counts.EphemeralClients++
		default:
			counts.PersistentClients++
		}
		if r.responsibleFor(c) {
			counts.ResponsibleClients++
			counts.ResponsibleInstances += instances
		}
	}
	return counts
}

// Publication is an instance with what a heartbeat check needs to know of it.
type Publication struct {
	Service  model.Service
	ClientID string
	Published
	// Beat is the time of its last heartbeat.
	Beat time.Time
	// Cover holds an operator's overrides, or nil.
	Cover *InstanceMetadata
}

// setting looks up a key in the operator's overrides, then in the instance's metadata.
func (p Publication) setting(key string) string {
	if p.Cover != nil {
		if value, set := p.Cover.Extend[key]; set {
			return value
		}
	}
	return p.Metadata[key]
}

// Exempt reports whether the instance's heartbeats are not checked. That is what the key means, despite its name
// (Nacos: InstanceEnableBeatCheckInterceptor).
func (p Publication) Exempt() bool { return strings.EqualFold(p.setting("enableClientBeat"), "true") }

// Timeout returns the instance's value for BeatTimeoutKey or DeleteTimeoutKey.
func (p Publication) Timeout(key string) time.Duration {
	return time.Duration(min(ParseMillis(key, p.setting(key)), maxMillis)) * time.Millisecond
}

// Publications lists what a client publishes, in the order of services.
func (r *Registry) Publications(clientID string) []Publication {
	return r.AppendPublications(nil, clientID)
}

// AppendPublications appends a client's publications to list.
func (r *Registry) AppendPublications(list []Publication, clientID string) []Publication {
	r.mu.RLock()
	defer r.mu.RUnlock()
	c := r.clients[clientID]
	if c == nil {
		return list
	}
	return r.appendPublications(list, c)
}

func (r *Registry) appendPublications(list []Publication, c *client) []Publication {
	for _, published := range c.publications {
		p := Publication{
			Service: *published.service, ClientID: c.id, Published: published.Published,
			Beat: published.lastHeartbeatAt,
		}
		if cover, set := r.instanceMetadata[p.Service][p.metadataID()]; set {
			p.Cover = &cover
		}
		list = append(list, p)
	}
	return list
}

// Published returns a client's instance in a service without operators' metadata, or false if there is none. For a
// batch it returns the first.
func (r *Registry) Published(key model.Service, clientID string) (Published, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if c := r.clients[clientID]; c != nil && c.publications.of(key) != nil {
		return c.publications.of(key).Published, true
	}
	return Published{}, false
}

// LastBeat returns the time of an instance's last heartbeat or registration, or zero for an unknown instance.
func (r *Registry) LastBeat(key model.Service, clientID string) time.Time {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if c := r.clients[clientID]; c != nil && c.publications.of(key) != nil {
		return c.publications.of(key).lastHeartbeatAt
	}
	return time.Time{}
}

// HeardFirstHand reports whether the client's latest request reached this node directly, at or after since, and
// none of its instances has been silent for longer. A request renews only one service.
func (r *Registry) HeardFirstHand(clientID string, since time.Time) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	c := r.clients[clientID]
	return c != nil && !c.heardHereAt.Before(since) && !c.heardHereAt.IsZero() && !c.heardHereAt.Before(c.heardAt) &&
		!slices.ContainsFunc(c.publications.services(), func(key model.Service) bool {
			return c.publications.of(key).lastHeartbeatAt.Before(since)
		})
}
