package checker

import (
	"cmp"
	"slices"
	"time"

	"muster/internal/engine/facts"
	"muster/model"
)

// presence says when each node owes a live ephemeral instance.
//
// A node begins to owe the instance when it must show one of its signs of life. It then owes the instance until
// Bounds.UnhealthyAfter has passed without another sign that its group acknowledged. So a change of the groups
// suspends only the instances that it cuts off from the node:
//
//	n3 is cut off                  |======================|
//	heartbeats at n1   |    |    |    |    |    |    |    |    |
//	n1 and n2 owe it     ==========================================
//	n3 owes it           =====================            |<- Converge ->|====
//
// A node that starts owes what all its sources owe.
type presence struct {
	*groups
	actions map[instanceID][]action
	// failures holds the times at which each client with a connection began a call that failed. It may then have
	// replaced its connection.
	failures map[string][]time.Duration
	// owed caches periodsOf.
	owed map[instanceID][][]span
}

// presence returns the input's presence. Copies of an indexed input share it.
func (in Input) presence() *presence {
	index, g := in.indexed().index, groupsOf(in)
	if index.presence != nil && index.presence.groups == g {
		return index.presence
	}
	p := &presence{groups: g, failures: map[string][]time.Duration{}, owed: map[instanceID][][]span{}}
	p.actions, _ = index.ephemeral.ByInstance()
	for _, o := range index.operations {
		if client := o.Invoked.Client; o.Completed.Phase != model.OK && g.usesConnection(client) {
			p.failures[client] = append(p.failures[client], o.Invoked.T)
		}
	}
	index.presence = p
	return p
}

// owes reports whether a view must show an instance as healthy, provided that it is registered and its client is alive.
func (p *presence) owes(v view, id instanceID) bool {
	if p.calm(v.During()) {
		return true
	}
	origins := p.origins(v)
	if p.owed[id] == nil && !origins.empty() {
		p.owed[id] = p.periodsOf(p.actions[id])
	}
	for node := range origins.all() {
		if !facts.Within(p.owed[id][node], v.Asked, v.Answered) {
			return false
		}
	}
	return !origins.empty()
}

// debt is what one node owes of an instance: to list it during a span, because of the sign of life that it last learned
// of. The span is empty if it owes nothing.
type debt struct {
	span
	client string
	// via is the node that acknowledged the sign.
	via int
}

// debts follows what all nodes owe of one instance.
type debts struct {
	*presence
	open   []debt
	closed [][]span
	// lease is how long a sign of life certainly keeps the instance healthy.
	lease time.Duration
	// withdrawn is when the last deregistration was sent, or the last call of its connection that failed.
	withdrawn time.Duration
}

// periodsOf returns, for each node, the periods in which it owes an instance with the given actions.
func (p *presence) periodsOf(actions []action) [][]span {
	d := &debts{presence: p, open: make([]debt, len(p.nodes)), closed: make([][]span, len(p.nodes)), withdrawn: -1}
	d.lease = soonest(p.boundsFor(actions).UnhealthyAfter)
	var changes []change
	for i := range p.epochs[1:] {
		e := &p.epochs[i+1]
		changes = append(changes, change{e.from, func() { d.regroup(e) }})
	}
	withdraw := func(at time.Duration) {
		changes = append(changes, change{at, func() { d.withdraw(at) }})
	}
	clients := map[string]bool{}
	for _, a := range actions {
		if !clients[a.Client] {
			clients[a.Client] = true
			for _, at := range p.failures[a.Client] {
				withdraw(at)
			}
		}
		via, known := p.numbers[a.Node]
		switch due := a.Returned + p.bounds.Sync; {
		case a.Call == model.Deregister:
			withdraw(a.Invoked)
		case facts.SignOfLife(a) && a.Acknowledged() && known:
			changes = append(changes,
				change{a.Returned, func() { d.extend(a, via) }}, change{due, func() { d.begin(a, via, due) }})
		}
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	for _, c := range changes {
		c.apply()
	}
	d.withdraw(never)
	return d.closed
}

// end ends what a node owes.
func (d *debts) end(node int, at time.Duration) {
	if owed := (span{From: d.open[node].From, To: min(d.open[node].To, at)}); owed.Length() > 0 {
		d.closed[node] = append(d.closed[node], owed)
	}
	d.open[node] = debt{}
}

func (d *debts) withdraw(at time.Duration) {
	for node := range d.open {
		d.end(node, at)
	}
	d.withdrawn = at
}

// connects reports whether an epoch leaves intact the connection, if any, that a client has to a node. If it has just
// begun, it must not have interrupted the connection either.
func (d *debts) connects(e *epoch, begins bool, client string, via int) bool {
	home := d.homes[client]
	return !d.usesConnection(client) || e.reached[home].has(via) && !(begins && e.dropped[home].has(via))
}

// covers reports whether a condition held from the sending of a sign of life until a moment, while the node that is to
// owe the instance kept running, and nothing withdrew the instance.
func (d *debts) covers(node int, sign action, via int, until time.Duration, holds func(*epoch) bool) bool {
	return sign.Invoked > d.withdrawn && d.always(span{From: sign.Invoked, To: until}, func(e *epoch) bool {
		begins := e.from > sign.Invoked
		return holds(e) && d.connects(e, begins, sign.Client, via) && !(begins && !e.started.empty() &&
			(e.started.has(node) || !e.started.intersection(d.holders(sign)).empty()))
	})
}

// begin makes the nodes to which a sign of life must have been replicated owe the instance.
func (d *debts) begin(sign action, via int, now time.Duration) {
	until, holders := sign.Invoked+d.lease, d.holders(sign)
	for node := range holders.all() {
		prompt := func(e *epoch) bool { return e.prompt[node].contains(holders) }
		unjoined := func(e *epoch) bool { return holders.contains(e.reach[node]) }
		switch owed := &d.open[node]; {
		case until <= max(owed.To, now) || !d.covers(node, sign, via, now, prompt):
		case owed.To >= now:
			*owed = debt{span{From: owed.From, To: until}, sign.Client, via}
		case sign.Call == model.Heartbeat && !d.always(span{From: sign.Invoked, To: now}, unjoined):
			// Only the responsible node has heard it, and a returning node may have replaced that one meanwhile.
		default:
			d.end(node, now)
			*owed = debt{span{From: now, To: until}, sign.Client, via}
		}
	}
}

// extend prolongs what the nodes owe that hear of a sign of life. Unlike begin, it needs no time for replication,
// because they have the instance already. A sign over another connection is a new registration, though. And while a
// group notices a loss, two of its nodes may both think that they are responsible, so a sign is left to begin.
func (d *debts) extend(sign action, via int) {
	holders := d.holders(sign)
	for node := range holders.all() {
		owed := &d.open[node]
		hears := func(e *epoch) bool {
			noticing := !e.quiet.has(node) && e.prompt[node].contains(holders) && !e.reach[node].contains(e.members)
			return e.heard[node].has(via) && e.audible[node].contains(holders) &&
				(!noticing || d.usesConnection(sign.Client))
		}
		if owed.To >= sign.Returned && (owed.via == via || !d.usesConnection(sign.Client)) &&
			d.covers(node, sign, via, sign.Returned, hears) && !d.bypasses(node, sign, via, holders) {
			*owed = debt{span{From: owed.From, To: max(owed.To, sign.Invoked+d.lease)},
				sign.Client, via}
		}
	}
}

// bypasses reports whether a sign of life may have been forwarded to a peer of via that a node has only just regained,
// and loses again at once. The node may then never learn that it is no longer responsible.
func (d *debts) bypasses(node int, sign action, via int, holders nodeSet) bool {
	regained := holders.minus(d.epochs[d.at(sign.Invoked)].heard[node])
	return !d.usesConnection(sign.Client) && !d.always(span{From: sign.Returned, To: sign.Returned + d.bounds.Sync},
		func(e *epoch) bool { return e.audible[node].contains(regained.intersection(e.forwardsTo(via))) })
}

// regroup applies a new epoch. A node that stops or is impaired owes nothing more, and neither does one that loses
// touch with an instance's connection. A lease outlasts the node that renewed it. A started node inherits.
func (d *debts) regroup(e *epoch) {
	for node, owed := range d.open {
		lost := !e.audible[node].has(owed.via) || e.started.has(owed.via)
		if !e.audible[node].has(node) || e.started.has(node) || !d.connects(e, true, owed.client, owed.via) ||
			lost && d.usesConnection(owed.client) {
			d.end(node, e.from)
		}
	}
	for node := range e.started.all() {
		inherited := debt{span: span{To: never}}
		for source := range e.sources[node].all() {
			if d.open[source].To < inherited.To {
				inherited = d.open[source]
			}
		}
		if inherited.To != never && inherited.To > e.from &&
			(!d.usesConnection(inherited.client) || e.audible[node].has(inherited.via)) {
			d.open[node] = debt{span{From: e.from, To: inherited.To}, inherited.client, inherited.via}
		}
	}
}
