package registry

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"muster/model"
)

// emptyClientAge is how long an ephemeral client without instances stays listed (Nacos:
// EphemeralIpPortClientManager.isExpireClient).
const emptyClientAge = 30 * time.Second

// ClientInfo describes a client, without its instances.
type ClientInfo struct {
	ID        string
	Ephemeral bool
	// Updated is the time of its last creation, registration, heartbeat, sync or verification.
	Updated time.Time
}

// Client returns a client, or false if it is unknown. An ephemeral HTTP client stays known for 30 s after its last
// instance left. A closed connection is unknown at once.
func (r *Registry) Client(id string) (ClientInfo, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if c := r.clients[id]; c != nil {
		return ClientInfo{ID: id, Ephemeral: c.isEphemeral, Updated: c.updatedAt()}, true
	}
	if g, found := r.tombstones[id]; found && !IsConnection(id) && time.Since(g.removedAt) < emptyClientAge {
		return ClientInfo{ID: id, Ephemeral: true, Updated: g.removedAt}, true
	}
	return ClientInfo{}, false
}

func (c *client) updatedAt() time.Time {
	latest := c.verifiedAt
	for _, at := range []time.Time{c.heardAt, c.queriedAt} {
		if at.After(latest) {
			latest = at
		}
	}
	return latest
}

// Clients lists the ids of all clients that Client knows, in order.
func (r *Registry) Clients() []string {
	ids := r.clientIDs(func(*client) bool { return true })
	r.mu.RLock()
	for id, g := range r.tombstones {
		if !IsConnection(id) && time.Since(g.removedAt) < emptyClientAge {
			ids = append(ids, id)
		}
	}
	r.mu.RUnlock()
	slices.Sort(ids)
	return slices.Compact(ids)
}

// ClientPublished is an instance with the client that publishes it.
type ClientPublished struct {
	ClientID string
	Published
}

// Publishers returns a service's instances as published, without operators' metadata, sorted by client id.
func (r *Registry) Publishers(key model.Service) []ClientPublished {
	r.mu.RLock()
	defer r.mu.RUnlock()
	s := r.services[key]
	if s == nil {
		return nil
	}
	list := make([]ClientPublished, 0, len(s.publishers))
	for id, c := range s.publishers {
		for i := range c.publications.of(key).count() {
			list = append(list, ClientPublished{ClientID: id, Published: *c.publications.of(key).at(i)})
		}
	}
	slices.SortStableFunc(list, func(a, b ClientPublished) int { // a batch may have several of one port
		return cmp.Or(strings.Compare(a.ClientID, b.ClientID), cmp.Compare(a.Port, b.Port))
	})
	return list
}
