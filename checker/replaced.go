package checker

import (
	"slices"
	"time"

	"muster/internal/engine/facts"
	"muster/model"
)

// replacedClient returns the rule of LostUpdate for a lost instance, or none if no client is in several services.
func replacedClient(in Input) []excuse[mistimed] {
	p := in.presence()
	if !p.load.Variety.Shares() {
		return nil
	}
	when := "a node that could not know of the instance has since heard from the same address in another service"
	return []excuse[mistimed]{{LostUpdate, when, func(m mistimed) bool { return p.replaced(m.list, m.id) }}}
}

// replaced reports whether a view may lack an instance, or list it as unhealthy, because nodes replicate all instances
// of one address together:
//
//	n1, cut off   register in A   | heal |                  A is gone, until its next heartbeat
//	n2                            |      | heartbeat in B   this newer copy of the client replaces n1's
func (p *presence) replaced(v view, id instanceID) bool {
	instance, listed := v.Find(id.Key)
	if listed && instance.Healthy || p.calm(v.During()) {
		return false
	}
	// A node lacks the instance if it has missed the registration, or all signs of life for a whole lease.
	var registered, oldest action
	lease := p.boundsFor(p.actions[id]).RemovedAfter
	if listed {
		lease = p.boundsFor(p.actions[id]).UnhealthyAfter
	}
	for _, a := range p.actions[id][:facts.Sent(p.actions[id], v.Asked-p.bounds.Sync)] { // later ones are not due
		if a.Call == model.Register && a.Acknowledged() {
			registered = a
		}
		if oldest.Node == "" && facts.SignOfLife(a) && a.Acknowledged() && a.Invoked+lease > v.Answered {
			oldest = a
		}
	}
	// The lease began up to a heartbeat before the cut, and runs on until the nodes notice the heal.
	return !listed && p.overwritten(v, id, registered) ||
		p.separation(oldest) >= lease-p.bounds.Sync*3/2 && p.overwritten(v, id, oldest)
}

// separation returns for how long the node of an action was out of touch with a member, in the period around it.
func (g *groups) separation(a action) time.Duration {
	if via, known := g.numbers[a.Node]; known {
		for _, cut := range g.periods(func(e *epoch) bool { return !e.linked[via].contains(e.members) }) {
			if cut.From <= a.Returned && a.Invoked <= cut.To {
				return cut.Length()
			}
		}
	}
	return 0
}

// overwritten reports whether a node that has been out of touch since a sign of life may have replaced its client.
func (p *presence) overwritten(v view, id instanceID, sign action) bool {
	via, known := p.numbers[sign.Node]
	if !known || p.usesConnection(sign.Client) {
		return false
	}
	// The other copy must be able to arrive, over a link that has been new or bad ever since the sign.
	since := span{From: sign.Returned + p.bounds.Sync/2, To: v.Answered}
	lately := span{From: max(v.Asked-p.bounds.Converge, sign.Invoked), To: v.Answered}
	if since.Length() < 0 || !p.always(since, func(e *epoch) bool { return !e.settled[via].contains(e.members) }) ||
		p.always(lately, func(e *epoch) bool { return e.settled[via] == e.reach[via] }) {
		return false
	}
	overwrites := func(a action) bool {
		return !p.usesConnection(a.Client) && p.mayMiss(a, sign)
	}
	for other, actions := range p.actions {
		if other.Service != id.Service && other.Key.IP == id.Key.IP && other.Key.Port == id.Key.Port &&
			slices.ContainsFunc(actions[facts.Sent(actions, sign.Invoked):facts.Sent(actions, v.Answered)],
				overwrites) {
			return true
		}
	}
	return false
}

// mayMiss reports whether an action may have reached a node that a fault has kept from learning of an earlier write.
func (g *groups) mayMiss(a, write action) bool {
	at := max(a.Invoked, write.Returned+g.bounds.Sync+1)
	return slices.ContainsFunc(g.named(g.holders(a)), func(node string) bool {
		return !g.shows(view{Node: node, Asked: at, Answered: at}, write, true)
	})
}
