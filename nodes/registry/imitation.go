package registry

import (
	"slices"
	"time"

	"muster/nodes/imitation"
)

// Imitates reports whether the node imitates a behaviour of Nacos.
func (r *Registry) Imitates(b imitation.Behaviour) bool { return r.options.Imitate.Has(b) }

// ImitatesNacos reports whether the node was started to imitate Nacos. A defect that is modelled on Nacos then goes no
// further than the real bug, so that it predicts a real cluster.
func (r *Registry) ImitatesNacos() bool { return len(r.options.Imitate) > 0 }

// TaskTime returns the current time of the clock by which views and syncs fall due.
func (r *Registry) TaskTime() time.Time { return r.options.Imitate.Now(imitation.TasksByWallClock) }

// ageTime returns the current time of the clock by which unused data expire.
func (r *Registry) ageTime() time.Time { return r.options.Imitate.Now(imitation.WallClock) }

// AnnouncePersistent notes that a persistent client is about to register through this node. Nacos knows its address
// from then on, even if the registration fails.
func (r *Registry) AnnouncePersistent(clientID string) {
	if r.Imitates(imitation.SkipsUnknownAddress) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.announcedClients[clientID] = true
	}
}

// SkipsDeregistration reports whether the deregistration of a persistent client is acknowledged without Raft; see
// imitation.SkipsUnknownAddress.
func (r *Registry) SkipsDeregistration(clientID string) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.clients[clientID] == nil && !r.announcedClients[clientID] && r.Imitates(imitation.SkipsUnknownAddress)
}

// ExpireCapped removes this node's own HTTP clients that have been silent for Ages.Copy, and returns their ids, sorted.
// It removes none without imitation.CapsLeases, or in profile nacos1.
func (r *Registry) ExpireCapped() []string {
	if !r.Imitates(imitation.CapsLeases) || !r.options.Profile.expiresClients() {
		return nil
	}
	now := r.ageTime()
	ids := r.removeClients(func(c *client) bool {
		sendsHeartbeats := c.isEphemeral && !IsConnection(c.id) && c.socket == nil
		return sendsHeartbeats && now.Sub(c.verifiedAt) > r.options.Ages.Copy && r.responsibleFor(c)
	})
	for _, id := range ids {
		r.report(id, true)
	}
	return ids
}

// EmptyClients returns the sorted ids of this node's own HTTP clients that have just deregistered their last instance.
// Nacos keeps and verifies such a client for 30 s, which repairs a peer that has missed the deregistration.
func (r *Registry) EmptyClients() (ids []string) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for id, g := range r.tombstones {
		recent := !g.removedAt.IsZero() && time.Since(g.heardHereAt) < emptyClientAge
		if recent && !IsConnection(id) && r.owns(id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}
