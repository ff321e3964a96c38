package registry

import (
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/model"
	"muster/nodes/imitation"
)

// A node that forwards a request acknowledges it to the client, and so must list its result. The owner's sync may never
// bring that, although its answer has arrived: the owner dies, or a firewall blocks the connections that it opens.
//
//	client   deregister
//	node     forwards ... gets the receipt, acknowledges ... applies the receipt, if no sync has come
//	owner         removes it          syncs, in vain

// receiptDelay is how long a receipt waits for the sync. Only syncs are certain to arrive in order.
const receiptDelay = 2500 * time.Millisecond

// Receipt says what a node knows of one instance of an HTTP client, after it has served a request for it.
type Receipt struct {
	ClientID  string `json:"clientId"`
	Namespace string `json:"namespace"`
	Group     string `json:"groupName"`
	Name      string `json:"serviceName"`
	// Instance is nil after a deregistration.
	Instance *Published `json:"instance,omitempty"`
	// Serial and Age are those of the registration or deregistration.
	Serial Serial        `json:"serial,omitempty"`
	Age    time.Duration `json:"ageNanos"`
}

// Receipt returns the receipt for a request that this node has just served. It returns false if the instance is neither
// registered nor recently deregistered.
func (r *Registry) Receipt(key model.Service, clientID string) (Receipt, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	receipt := Receipt{ClientID: clientID, Namespace: key.Namespace, Group: key.Group, Name: key.Name}
	if r.publishes(clientID, key) {
		p := r.clients[clientID].publications.of(key)
		receipt.Instance = new(p.Published)
		receipt.Serial = p.serial
		receipt.Age = time.Since(p.registeredAt)
		return receipt, true
	}
	for _, d := range r.recentDeregistrations[clientID] {
		if d.service == key {
			receipt.Serial = d.serial
			receipt.Age = time.Since(d.at)
			return receipt, true
		}
	}
	return receipt, false
}

// ApplyReceipt makes this node list the result of a request that it has just forwarded, unless it learns of a later
// one.
func (r *Registry) ApplyReceipt(receipt Receipt) {
	id := receipt.ClientID
	// The imitation has an effect only if a node knows of no heartbeat that it has forwarded.
	if !isEphemeralID(id) || IsConnection(id) || r.Imitates(imitation.TakeOverLastBeats) {
		return
	}
	key := model.Service{Namespace: receipt.Namespace, Group: receipt.Group, Name: receipt.Name}
	heardAt := time.Now()
	if receipt.Instance == nil {
		time.AfterFunc(receiptDelay, func() {
			r.ApplyDeregistration(id, Deregistration{key, receipt.Age + time.Since(heardAt), receipt.Serial})
		})
		return
	}
	p := ServicePublished{
		Service: key, Published: *receipt.Instance, RegisteredFor: receipt.Age, Serial: receipt.Serial,
	}
	if !r.renewIfKnown(id, p, heardAt) {
		time.AfterFunc(receiptDelay, func() {
			if r.publishIfMissed(id, p, heardAt) {
				r.report(id, false)
			}
		})
	}
}

// renewIfKnown notes a sign of life of an instance if this node has it just as a receipt says, and reports whether so.
func (r *Registry) renewIfKnown(clientID string, p ServicePublished, heardAt time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.publishes(clientID, p.Service) {
		return false
	}
	c := r.clients[clientID]
	own := c.publications.of(p.Service)
	isSameRegistration := p.Serial == 0 || p.Serial == own.serial
	if !isSameRegistration || !own.equal(p.Published) {
		return false
	}
	c.noteSignOfLife(own, heardAt)
	return true
}

// publishIfMissed publishes the instance of a receipt, unless this node has more recent information. It reports
// whether the client has changed.
func (r *Registry) publishIfMissed(clientID string, p ServicePublished, heardAt time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	isDeregistered := r.listsDeregistered(ClientData{ID: clientID, Published: []ServicePublished{p}}, heardAt)
	wasRemovedLater := r.tombstones[clientID].heardAt.After(heardAt)
	if isDeregistered || wasRemovedLater || r.isOverdue(p, heardAt, DeleteTimeoutKey) {
		return false
	}
	c := r.clients[clientID]
	if c == nil {
		c = r.newClient(clientID)
	}
	revision := c.revision
	registeredAt := heardAt.Add(-p.RegisteredFor)
	own := c.publications.of(p.Service)
	switch {
	case own == nil || own.isRewrittenBy(p, registeredAt):
		assert.Reachable("a node lists a forwarded write that its owner has not synced", nil)
		lastHeartbeatAt := heardAt
		if own != nil && own.lastHeartbeatAt.After(heardAt) {
			lastHeartbeatAt = own.lastHeartbeatAt
		}
		r.publish(c, p.Service, []Published{p.Published}, lastHeartbeatAt)
		c.revision = c.contentRevision()
	case p.Healthy && !own.Healthy && heardAt.Sub(own.lastHeartbeatAt) > delayAllowance:
		r.setHealth(c, p.Service, true)
	}
	own = c.publications.of(p.Service)
	own.noteRegistration(registeredAt, p.Serial)
	c.noteSignOfLife(own, heardAt)
	return c.revision != revision
}

// isRewrittenBy reports whether an instance has other values than the publication, from a later registration.
func (p *publication) isRewrittenBy(other ServicePublished, registeredAt time.Time) bool {
	return rewrites(other, ServicePublished{Published: p.Published, Serial: p.serial}, registeredAt.Sub(p.registeredAt))
}

// noteSignOfLife records that another node has heard of one of the client's publications.
func (c *client) noteSignOfLife(p *publication, at time.Time) {
	p.noteHeartbeat(at)
	if at.After(c.heardAt) {
		c.heardAt = at
	}
}
