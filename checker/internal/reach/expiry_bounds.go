package reach

import (
	"cmp"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/model"
)

// BoundsFor returns the bounds for the ephemeral instance with the given actions. They differ from the run's if its
// client uses another protocol, or if it was registered with its own timeouts.
func (g *Groups) BoundsFor(actions []facts.Action) history.Bounds {
	b := g.Bounds
	if len(actions) == 0 {
		return b
	}
	switch connected := g.UsesConnection(actions[0].Client); {
	case connected && g.protocol != model.GRPC:
		b = b.OfConnections()
		b.ExpirySlack += slowerSync(b)
		return b
	case !connected:
		b = g.BoundsOverHTTP()
	}
	unhealthy, removed := actions[0].Instance.Lease()
	b.UnhealthyAfter = cmp.Or(unhealthy, b.UnhealthyAfter)
	b.RemovedAfter = cmp.Or(removed, b.RemovedAfter)
	if b.MaxLease > 0 && !g.UsesConnection(actions[0].Client) {
		b.UnhealthyAfter = min(b.UnhealthyAfter, b.MaxLease)
		b.RemovedAfter = min(b.RemovedAfter, b.MaxLease)
	}
	return b
}

// EarliestRemoval returns the age until which the ephemeral instance with the given actions must stay.
func (g *Groups) EarliestRemoval(actions []facts.Action) time.Duration {
	unmoved := *g
	unmoved.Bounds.RemovedAfter = g.earliestRemoval
	return unmoved.BoundsFor(actions).RemovedAfter
}

// BoundsOverHTTP returns the bounds for instances that send heartbeats, whichever protocol the run has.
func (g *Groups) BoundsOverHTTP() history.Bounds {
	b := g.Bounds
	d := history.DefaultBounds()
	if g.protocol == model.GRPC {
		// Scripts have no bounds of their own.
		slower := max(slowerSync(b), b.ExpirySlack-b.OfConnections().ExpirySlack)
		b.UnhealthyAfter = d.UnhealthyAfter
		b.RemovedAfter = d.RemovedAfter
		b.ExpirySlack = d.ExpirySlack + slower
	}
	return b
}

// slowerSync returns by how much Sync exceeds its default. The slack of the other protocol grows by as much, because it
// includes the replication of an expiry.
func slowerSync(b history.Bounds) time.Duration { return max(b.Sync-history.DefaultBounds().Sync, 0) }
