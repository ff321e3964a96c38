package registry

import (
	"time"

	"muster/model"
	"muster/nodes/defect"
)

// SubscribeSocket subscribes a UDP address to a service, which need not exist. A query with a UDP port calls it. The
// subscription lasts 30 s after the last call, or 10 s in profile nacos1. In nacos2 a new subscriber gets a push after
// ViewDelay. at.ID is ignored. The error is ErrFull.
func (r *Registry) SubscribeSocket(at Connection, sub Subscription) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	at.ID = r.options.Profile.subscriberID(at, sub)
	now := time.Now()
	c := r.clients[at.ID]
	if err := r.checkRoomToSubscribe(c, sub, true); err != nil {
		return err
	}
	if c == nil {
		c = r.newClient(at.ID)
		c.revision = r.options.Profile.subscriberRevision(c)
	}
	if c.subscriptions == nil {
		c.subscriptions = map[model.Service]Subscription{}
	}
	if c.queriedAt.IsZero() || !defect.On(LeaseNotRenewed) {
		c.queriedAt = now
	}
	c.socket = &at
	r.subscribe(c, sub, r.options.Profile.pushesFirst())
	return nil
}

// isReachable reports whether a subscriber is connected or has an unexpired UDP lease.
func (r *Registry) isReachable(c *client, now time.Time) bool {
	return c.connection != nil || c.socket != nil && now.Sub(c.queriedAt) <= r.options.Profile.lease()
}

// ExpireSockets ends the UDP subscriptions whose lease has expired, and removes the clients left idle. It returns their
// ids, sorted.
func (r *Registry) ExpireSockets() []string {
	now := time.Now()
	r.mu.Lock()
	var told []string
	gone := r.clientIDsLocked(func(c *client) bool {
		return c.isEphemeral && c.connection == nil && !IsConnection(c.id) &&
			len(c.publications) == 0 && !r.isReachable(c, now) &&
			now.Sub(c.updatedAt()) > r.options.Profile.lease()
	})
	for _, c := range r.clients {
		if c.socket != nil && !r.isReachable(c, now) {
			r.dropSocket(c)
		}
	}
	for _, id := range gone {
		if c := r.clients[id]; c.revision != 0 && r.responsibleFor(c) {
			told = append(told, id)
		}
		delete(r.clients, id)
	}
	r.mu.Unlock()
	for _, id := range told {
		r.report(id, true)
	}
	return gone
}

// dropSocket ends all of a client's UDP subscriptions.
func (r *Registry) dropSocket(c *client) {
	for key := range c.subscriptions {
		r.dropSubscriber(c, key)
	}
	c.socket = nil
}
