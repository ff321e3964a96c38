package registry

import (
	"slices"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"

	"muster/model"
)

// An address in several services is one client and is replicated as a whole, but each request concerns one service.
// The node that heard from the client last may therefore have missed a write in another service:
//
//	client   register X          register Y   deregister X
//	node A   has X      paused                has nothing    must take Y
//	node B   has X               has X and Y                 must remove X, and keep Y
//
// So of two copies the later one is only the basis. An instance of the earlier copy is merged into it if the later
// copy's node has clearly missed it. Both nodes apply the same rule, and so arrive at the same copy.

// replica is one node's copy of an HTTP client.
type replica struct {
	// heardAt is when the client was last heard from. The durations in instances count back from it.
	heardAt         time.Time
	instances       []ServicePublished
	deregistrations []Deregistration
}

func (d ClientData) replica(heardAt time.Time) replica {
	return replica{heardAt, d.Published, d.Deregistered}
}

// replicaOf returns this node's copy of a client, which it need not have.
func (r *Registry) replicaOf(clientID string) replica {
	own := replica{heardAt: r.tombstones[clientID].heardAt, deregistrations: r.deregistrations(clientID)}
	if c := r.clients[clientID]; c != nil {
		own.heardAt = c.heardAt
		for _, p := range c.publications {
			own.instances = append(own.instances, ServicePublished{
				Service: *p.service, Published: p.Published,
				RegisteredFor: c.heardAt.Sub(p.registeredAt), Lag: c.heardAt.Sub(p.lastHeartbeatAt), Serial: p.serial,
			})
		}
	}
	return own
}

func (c replica) lastHeartbeatAt(p ServicePublished) time.Time { return c.heardAt.Add(-p.Lag) }
func (c replica) registeredAt(p ServicePublished) time.Time    { return c.heardAt.Add(-p.RegisteredFor) }

// merge returns the later copy's instances with those that its node has missed, or nil if it has missed none.
func (r *Registry) merge(later, earlier replica) []ServicePublished {
	if len(later.instances)+len(later.deregistrations) == 0 {
		return nil // the client has expired as a whole
	}
	basis := make(map[model.Service]ServicePublished, len(later.instances))
	for _, p := range later.instances {
		basis[p.Service] = p
	}
	var merged []ServicePublished
	for _, p := range earlier.instances {
		heartbeatAt := earlier.lastHeartbeatAt(p)
		registered := earlier.registeredAt(p)
		ended := func(d Deregistration) bool {
			return d.Service == p.Service && d.record().mayEnd(registered, p.Serial, heartbeatAt)
		}
		q, listed := basis[p.Service]
		isRewritten := listed && rewrites(p, q, registered.Sub(later.registeredAt(q)))
		if listed {
			missedHeartbeats := heartbeatAt.Sub(later.lastHeartbeatAt(q)) > delayAllowance &&
				later.registeredAt(q).Sub(registered) <= clearlyLater
			if !missedHeartbeats && !isRewritten {
				continue
			}
			if later.lastHeartbeatAt(q).After(heartbeatAt) {
				heartbeatAt = later.lastHeartbeatAt(q)
				p.Healthy = q.Healthy
			}
		} else if slices.ContainsFunc(later.deregistrations, ended) {
			continue
		}
		if isRewritten || r.farFromExpiry(p, heartbeatAt) {
			p.Lag = later.heardAt.Sub(heartbeatAt)
			p.RegisteredFor = later.heardAt.Sub(registered)
			merged = append(merged, p)
			delete(basis, p.Service)
		}
	}
	if merged == nil {
		return nil
	}
	for _, p := range later.instances {
		if _, stays := basis[p.Service]; stays {
			merged = append(merged, p)
		}
	}
	return merged
}

// rewrites reports whether p has other values than q, from a later registration. lead is how much later that seems.
// The node of q may have taken a heartbeat before it learned of p.
func rewrites(p, q ServicePublished, lead time.Duration) bool {
	q.Healthy = p.Healthy
	seemsLater := lead > sameInstant && !p.Serial.before(q.Serial)
	isLater := seemsLater || q.Serial.before(p.Serial)
	// Steady heartbeats count as a registration too, which has no serial and wrote no values; see noteHeartbeat.
	wasServed := p.Serial != 0 || p.RegisteredFor-p.Lag < steadyFor-clearlyLater
	return wasServed && isLater && !p.equal(q.Published)
}

// farFromExpiry reports whether no node can have removed an instance for its silence yet, even with a fast clock. It is
// false for an instance that never expires: if that was deregistered, a merge would bring it back permanently.
func (r *Registry) farFromExpiry(p ServicePublished, heartbeatAt time.Time) bool {
	one := []Publication{r.withHeartbeat(p, heartbeatAt)}
	margin := min(Untold, one[0].Timeout(DeleteTimeoutKey)/3) // or a short lease would never be far from it
	return r.canExpire(one) && anyUnexpiredAt(one, time.Now().Add(margin))
}

// withHeartbeat returns an instance with its last heartbeat, and the operator's metadata that may set its timeouts.
func (r *Registry) withHeartbeat(p ServicePublished, heartbeatAt time.Time) Publication {
	timed := Publication{Service: p.Service, Published: p.Published, Beat: heartbeatAt}
	if cover, set := r.instanceMetadata[p.Service][p.metadataID()]; set {
		timed.Cover = &cover
	}
	return timed
}

// isMergeable reports whether an instance that this node's copy of a client lacks has either expired, or has a
// remembered deregistration, or was never known here.
func (r *Registry) isMergeable(clientID string) bool {
	return !IsConnection(clientID) && (r.overflowedAt.IsZero() || time.Since(r.overflowedAt) > tombstoneAge)
}

// keepMissed applies a peer's later copy of a client, except for the instances that the peer has missed. If there are
// none, it changes nothing and returns false.
func (r *Registry) keepMissed(c *client, data ClientData, theirs time.Time) bool {
	if !data.Mergeable || IsConnection(c.id) {
		return false
	}
	return r.store(c.id, r.merge(data.replica(theirs), r.replicaOf(c.id)), theirs)
}

// takeMissed takes the instances that this node has missed from a peer's earlier copy of a client. It reports whether
// there were any.
func (r *Registry) takeMissed(data ClientData, theirs time.Time) bool {
	if !data.Mergeable || !r.isMergeable(data.ID) {
		return false
	}
	own := r.replicaOf(data.ID)
	return r.store(data.ID, r.merge(own, data.replica(theirs)), own.heardAt)
}

// store makes a client publish the result of a merge, and reports whether there is one.
func (r *Registry) store(clientID string, merged []ServicePublished, heardAt time.Time) bool {
	assert.Sometimes(merged != nil, "two copies of a client are merged", nil)
	if merged == nil {
		return false
	}
	c := r.clients[clientID]
	if c == nil {
		c = r.newClient(clientID)
	}
	ended := slices.Clone(r.recentDeregistrations[clientID])
	r.replace(c, merged, heardAt)
	c.noteRegistrations(merged, heardAt)
	c.noteHeartbeats(merged, heardAt)
	c.heardAt = heardAt
	c.verifiedAt = time.Now()
	c.revision = c.contentRevision()
	r.resumeHeartbeats(c, ended)
	return true
}
