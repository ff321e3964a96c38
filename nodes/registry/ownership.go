package registry

import (
	"slices"
	"time"

	"muster/model"
)

// Responsible reports whether this node is responsible for a client.
func (r *Registry) Responsible(clientID string) bool {
	if IsConnection(clientID) {
		_, connected := r.ConnectionOf(clientID)
		return connected
	}
	return r.owns(clientID)
}

// owns reports whether this node is responsible for an HTTP client's tag.
func (r *Registry) owns(clientID string) bool {
	return r.options.Owner == nil || r.options.Owner(r.options.Profile.tagOf(clientID)) == r.options.Self
}

// checksAlone reports whether only this node checks an HTTP client. The nodes learn one by one that a dispute is over,
// and each checks all clients until then.
func (r *Registry) checksAlone(clientID string) bool {
	peerChecksAll := r.options.DisputedAtPeer != nil && r.options.DisputedAtPeer()
	return r.owns(clientID) && !r.Disputed() && !peerChecksAll
}

// Disputed reports whether the nodes disagree on who is responsible. Each node then serves and checks all HTTP clients.
func (r *Registry) Disputed() bool { return r.options.Disputed != nil && r.options.Disputed() }

// CheckedClients returns the sorted ids of the ephemeral HTTP clients whose heartbeats this node must check.
func (r *Registry) CheckedClients() []string {
	disputed := r.Disputed()
	return r.clientIDs(func(c *client) bool {
		sendsHeartbeats := c.isEphemeral && !IsConnection(c.id) && c.revision != 0
		return sendsHeartbeats && (disputed || r.owns(c.id))
	})
}

// In a dispute all nodes time a client, each by its own schedule. A copy from a node whose check is still to come must
// not undo the check of this one, or the two could take turns for ever.

// revivesExpired reports whether a peer's copy of a client that this node has removed has expired too. The peer last
// heard from the client at theirs.
func (r *Registry) revivesExpired(data ClientData, theirs time.Time) bool {
	if IsConnection(data.ID) || len(data.Published) == 0 || !r.Disputed() {
		return false
	}
	return !slices.ContainsFunc(data.Published, func(p ServicePublished) bool {
		return !r.isOverdue(p, theirs, DeleteTimeoutKey) || r.options.KeepSilent
	})
}

// servicesStillOverdue returns those in which this node has marked an instance that is overdue in a peer's copy too.
func (r *Registry) servicesStillOverdue(c *client, data ClientData, theirs time.Time) (services []model.Service) {
	for _, p := range data.Published {
		own := c.publications.of(p.Service)
		undoesMark := p.Healthy && own != nil && !own.Healthy && !IsConnection(c.id)
		if undoesMark && r.Disputed() && r.isOverdue(p, theirs, BeatTimeoutKey) {
			services = append(services, p.Service)
		}
	}
	return services
}

// isOverdue reports whether an instance of a peer's copy has been silent beyond the timeout with a key.
func (r *Registry) isOverdue(p ServicePublished, theirs time.Time, key string) bool {
	timed := r.withHeartbeat(p, theirs.Add(-p.Lag))
	return r.switches.HealthCheckEnabled && !timed.Exempt() && time.Since(timed.Beat) > timed.Timeout(key)
}
