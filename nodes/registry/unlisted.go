package registry

import (
	"slices"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

// If the responsible node does not mention a client, its removal may have been lost. Nacos then keeps the copy for
// three minutes. But after a partition that node may also never have known the client. So peers offer it their copies,
// and drop them only once they have expired.

// Untold is the maximum replication lag of heartbeats: how much later a client's last heartbeat may be than its peers
// know. One heartbeat fits between two verifications.
const Untold = 5 * time.Second

// DropUnlisted looks at the copies that a peer is responsible for but did not list, among the covered ids. After Untold
// it returns the living ones, for the peer to Adopt. After twice that it drops the expired ones. Both lists of ids are
// sorted.
//
// A copy that would never expire is not offered: if it was deregistered, that would bring it back permanently. It is
// dropped once nobody has confirmed it within grace; 15 s covers a change of responsibility.
func (r *Registry) DropUnlisted(
	peer string, listed map[string]bool, covered func(clientID string) bool, grace time.Duration,
) (dropped, living []string) {
	now := time.Now()
	dropped = r.removeClients(func(c *client) bool {
		silent := min(now.Sub(c.lastHeard()), now.Sub(c.legacyVerifiedAt))
		if silent <= Untold || !c.isEphemeral || IsConnection(c.id) || c.socket != nil || !covered(c.id) ||
			listed[c.id] || r.options.Owner == nil || r.options.Owner(r.options.Profile.tagOf(c.id)) != peer {
			return false
		}
		all := r.appendPublications(nil, c)
		if !r.canExpire(all) {
			return min(silent, now.Sub(c.verifiedAt)) > grace
		}
		if anyUnexpiredAt(all, now.Add(delayAllowance)) {
			living = append(living, c.id)
		}
		return silent > 2*Untold && !anyUnexpiredAt(all, now.Add(-Untold))
	})
	assert.Sometimes(len(dropped) > 0, "a copy that its node no longer lists is dropped", nil)
	slices.Sort(living)
	return dropped, living
}

// KeepsSilent reports whether silent instances must not be removed.
func (r *Registry) KeepsSilent() bool { return r.options.KeepSilent }

// canExpire reports whether all of the instances are removed if their heartbeats stop.
func (r *Registry) canExpire(all []Publication) bool {
	return !r.options.KeepSilent && r.switches.HealthCheckEnabled && !slices.ContainsFunc(all, Publication.Exempt)
}

// isExpired reports whether a client that sends heartbeats has been silent beyond the timeouts of all its instances.
// A client without instances has expired unless it subscribes here.
func (r *Registry) isExpired(c *client) bool {
	if IsConnection(c.id) {
		return false
	}
	if len(c.publications) == 0 {
		return c.socket == nil
	}
	at := c.informedUntil()
	all := r.appendPublications(nil, c)
	// Unlike anyUnexpiredAt, this lets a long timeout count in full.
	lives := func(p Publication) bool { return at.Sub(p.Beat) < p.Timeout(DeleteTimeoutKey) }
	return r.canExpire(all) && !slices.ContainsFunc(all, lives)
}

// informedUntil returns the time up to which this node knows the client's heartbeats. Second-hand information lags by
// Untold.
func (c *client) informedUntil() time.Time {
	if c.heardHereAt.Before(c.heardAt) {
		return time.Now().Add(-Untold)
	}
	return time.Now()
}

// anyUnexpiredAt reports whether one of the instances will not have expired at a time, even without further heartbeats.
// No timeout counts for more than tombstoneAge, after which a deregistration would be forgotten.
func anyUnexpiredAt(all []Publication, at time.Time) bool {
	return slices.ContainsFunc(all, func(p Publication) bool {
		return at.Sub(p.Beat) < min(p.Timeout(DeleteTimeoutKey), tombstoneAge)
	})
}

// Adopt is ApplySync for a copy that a peer offers. Unlike a change, a copy must be clearly later than what this node
// knows, or it could undo a deregistration. A node that has no room for tombstones cannot know, and returns ErrFull.
func (r *Registry) Adopt(data ClientData) error {
	r.mu.RLock()
	err := r.checkSize("a peer's copy", tombstoneSize+int64(len(data.ID)), 0)
	r.mu.RUnlock()
	if err != nil {
		return err
	}
	if r.Silent(data.ID)-delayAllowance > data.Silent {
		assert.Reachable("a node adopts a copy that a peer offers", nil)
		return r.ApplySync(data)
	}
	_, known := r.Revision(data.ID)
	r.report(data.ID, !known)
	return ErrStale
}
