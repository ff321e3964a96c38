package allowed

import (
	"cmp"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/reach"
	"muster/model"
)

// sighting is a period in which a node began to list an instance: from a list without it to the next, which has it.
type sighting struct {
	facts.Span
	node   int
	listed *model.Instance
}

// sightingsOf returns the sightings of each instance in the observers' lists. A run begins with empty lists.
func sightingsOf(g *reach.Groups, observed []*facts.View) map[facts.InstanceID][]sighting {
	all := map[facts.InstanceID][]sighting{}
	previousViews := map[facts.Place]*facts.View{}
	for _, v := range observed {
		node, isNode := g.Numbers[v.Node]
		if !isNode {
			continue
		}
		place := facts.Place{Service: v.Service, Node: v.Node}
		previous := cmp.Or(previousViews[place], &facts.View{})
		for at := range v.Listed {
			if key := v.Listed[at].Key(); !listsNear(previous, key, at) {
				id := facts.InstanceID{Service: v.Service, Key: key}
				during := facts.Span{From: previous.Asked, To: v.Answered}
				all[id] = append(all[id], sighting{during, node, &v.Listed[at]})
			}
		}
		previousViews[place] = v
	}
	return all
}

// listsNear reports whether a view lists an instance. It looks from an index on first, because lists usually keep their
// order.
func listsNear(v *facts.View, key model.InstanceKey, index int) bool {
	end := len(v.Listed)
	return v.Next(key, min(index, end)) < end || v.Next(key, 0) < end
}

// grantOnSighting grants a lease to a node that has shown a new registration. Whatever its links are, the node has
// proved that it knows the registration, so it must not drop the instance early:
//
//	register at n1       [--]
//	its timeout          |<--------------------------->|
//	n3 is cut off           |=============================
//	lists at n3      absent      listed      absent: wrong
func (l *leaseTracker) grantOnSighting(seen sighting) {
	hasLease := l.leases.open(seen.node) != nil
	if hasLease || !l.showsRegistration(seen) || !l.canHoldRegistration(seen.node, seen.To) {
		return
	}
	l.grant(l.leases, seen.node, l.firstRegistration, seen.To)
	l.leases.open(seen.node).pushedAt = l.Latest(seen.To, l.Bounds.Sync)
}

// showsRegistration reports whether a sighting can only be of firstRegistration, and not of a copy from before the last
// deregistration:
//
//	deregister at n1     [--]
//	register at n1                    [--]
//	n3 is cut off      |=====================
//	lists at n3                absent       listed: n3 need not know of either write
func (l *leaseTracker) showsRegistration(seen sighting) bool {
	followsWithdrawal := seen.From > l.withdrawnAt
	if l.firstRegistration == nil || !followsWithdrawal || l.mayBeOfLostConnection(seen.listed) {
		return false
	}
	lists := facts.View{Node: l.Nodes[seen.node], Asked: seen.From, Answered: seen.To}
	return l.lastDeregistration == nil || l.MustShow(lists, *l.lastDeregistration, true)
}

// mayBeOfLostConnection reports whether an entry has values from before the client last lost its connection. The node
// of that connection may have noticed the loss late, and passes on its copy before it passes on the removal.
func (l *leaseTracker) mayBeOfLostConnection(listed *model.Instance) bool {
	return slices.ContainsFunc(l.Actions, func(a facts.Action) bool {
		isSameRegistration := a.Call == model.Register && history.SameMetadata(a.Instance.Metadata, listed.Metadata)
		isOld := a.Invoked <= l.disconnectedAt && a.Phase != model.Fail && a.Instance.Weight == listed.Weight
		return isOld && (isSameRegistration || a.Call == model.Update)
	})
}

// canHoldRegistration reports whether no fault until a moment has given a node a reason to drop firstRegistration.
func (l *leaseTracker) canHoldRegistration(node int, at time.Duration) bool {
	e := &l.Epochs[l.At(at)]
	isRunning := e.RunningNodes.Has(node)
	reachesConnection := !l.isSeparated(e, node, l.firstRegistration)
	overAnyLinks := func(*reach.Epoch) bool { return true }
	return isRunning && reachesConnection && l.reaches(node, l.firstRegistration, at, overAnyLinks)
}
