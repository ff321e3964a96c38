package checker

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/internal/base/facts"
	"muster/model"
)

// lease is a period in which a node must count an ephemeral instance's age from a sign of life, or from a later one.
//
// It begins when the node must know of an acknowledged sign, or has shown that it does. Each further sign that reaches
// the node in time renews it. It ends early only with a deregistration, with the node's memory, or with the instance's
// connection. So a cut stops the renewals, and does not end the lease:
//
//	n3 is cut off                  |======================|
//	heartbeats at n1   |    |    |    |    |    |    |    |    |
//	n1 and n2            ==========================================
//	n3                   =========<- timeout ->|          |<- Converge ->|====
type lease struct {
	span
	// sign is the last renewal.
	sign *action
	// pushed is when the node's subscribers must know too.
	pushed time.Duration
}

// leases holds the leases of each node, in the order of their beginnings.
type leases [][]lease

// sign returns the sign of life from which a node must count throughout a view, or nil. It may lie after the view, if
// the lease was renewed in time.
func (all leases) sign(node int, v view) *action {
	own := all[node]
	begun := sort.Search(len(own), func(i int) bool { return own[i].From > v.Asked })
	if begun == 0 || own[begun-1].To < v.Answered {
		return nil
	}
	if v.Pushed() && v.Asked < own[begun-1].pushed {
		return nil
	}
	return own[begun-1].sign
}

// open returns the last lease of a node, or nil if that has ended.
func (all leases) open(node int) *lease {
	if own := all[node]; len(own) > 0 && own[len(own)-1].To == never {
		return &own[len(own)-1]
	}
	return nil
}

func (all leases) end(node int, at time.Duration) {
	for i := len(all[node]) - 1; i >= 0 && all[node][i].To == never; i-- {
		all[node][i].To = at
	}
}

// lessor follows the history of one instance, and grants its leases.
type lessor struct {
	*groups
	*instanceModel
	// withdrawn is the latest time at which a deregistration, or the loss of a connection, may have taken effect.
	withdrawn time.Duration
	// off is the last deregistration, and first the first registration since then.
	off, first *action
	// lastDue holds, for each node, the last sign of life whose time for replication is over.
	lastDue []*action
	// series holds, for each node, the first and the last of the signs that it has acknowledged without a break.
	series []renewals
}

type renewals struct{ first, last *action }

// grantLeases sets the leases of an instance. failures are the times at which its client may have lost its connection.
func (m *registryModel) grantLeases(i *instanceModel, failures []time.Duration) {
	i.leases, i.ownLeases = make(leases, len(m.nodes)), make(leases, len(m.nodes))
	l := &lessor{groups: m.groups, instanceModel: i, withdrawn: -1, series: make([]renewals, len(m.nodes))}
	l.lastDue = make([]*action, len(m.nodes))
	var changes []change
	for e := range m.epochs[1:] {
		changes = append(changes, change{m.epochs[e+1].from, func() { l.regroup(&m.epochs[e+1]) }})
	}
	for _, at := range failures {
		changes = append(changes, change{at, func() { l.withdraw(at, at) }})
	}
	for n := range i.actions {
		switch a := &i.actions[n]; {
		case a.Call == model.Deregister:
			changes = append(changes, change{a.Invoked, func() { l.off = a }},
				change{a.Invoked, func() { l.withdraw(a.Invoked, m.times.lateUntil(*a)) }})
		case facts.SignOfLife(*a) && a.Acknowledged():
			changes = append(changes, change{a.Returned, func() { l.renew(a); l.keep(a) }})
			if a.Call == model.Register {
				changes = append(changes, change{a.Invoked, func() { l.first = cmp.Or(l.first, a) }})
			}
			for node := range m.nodes {
				due := l.dueAt(node, a)
				changes = append(changes, change{due, func() { l.lastDue[node] = a; l.begin(node, due) }})
			}
		}
	}
	for _, seen := range m.sightings[i.id] {
		changes = append(changes, change{seen.To, func() { l.sighted(seen) }})
	}
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	for _, c := range changes {
		c.apply()
	}
}

func (l *lessor) withdraw(at, until time.Duration) {
	for node := range l.nodes {
		l.leases.end(node, at)
		l.ownLeases.end(node, at)
	}
	l.withdrawn, l.first = max(l.withdrawn, until), nil
	clear(l.series)
}

// healthy reports whether a lease, which may be nil, keeps the instance healthy at a moment.
func (l *lessor) healthy(held *lease, at time.Duration) bool {
	return held != nil && at <= l.soonest(held.sign.Invoked, l.promises.UnhealthyAfter)
}

// grant gives a node a lease from now on, unless it has one with a later sign.
func (l *lessor) grant(all leases, node int, sign *action, now time.Duration) {
	switch held := all.open(node); {
	case held != nil && held.sign.Invoked >= sign.Invoked:
	case l.healthy(held, now):
		held.sign = sign
	default:
		all[node] = append(all[node], lease{span{From: now, To: never}, sign, now})
	}
}

// connects reports whether an epoch leaves intact the connection, if any, over which a sign came.
func (l *lessor) connects(e *epoch, sign *action) bool {
	if !l.connected {
		return true
	}
	home, via := l.homes[sign.Client], l.asked(*sign)
	unbroken := e.from <= sign.Invoked || e.dropped[home].intersection(via).empty()
	return e.connected[home].contains(via) && unbroken
}

// stands reports whether nothing has withdrawn a sign by a moment, and a condition has held since it was sent.
func (l *lessor) stands(sign *action, until time.Duration, holds func(*epoch) bool) bool {
	registersAtOnce := sign.Invoked == l.withdrawn && sign.Call == model.Register
	later := sign.Invoked > l.withdrawn || registersAtOnce
	return later && !l.stale(sign) &&
		l.always(span{From: sign.Invoked, To: until}, func(e *epoch) bool { return holds(e) && l.connects(e, sign) })
}

// stale reports whether a heartbeat may have renewed a copy from before the last deregistration, at a node that has yet
// to learn of that.
func (l *lessor) stale(sign *action) bool {
	if sign.Call != model.Heartbeat || l.connected || l.off == nil || !l.off.Acknowledged() {
		return false
	}
	via, then := l.asked(*sign), view{Node: sign.Node, Client: sign.Client, Asked: sign.Invoked, Answered: sign.Invoked}
	missedRemoval := !l.holders(*l.off).contains(via) && !l.shows(then, *l.off, true)
	missedReturn := l.first == nil || !l.holders(*l.first).contains(via)
	return missedRemoval && missedReturn
}

// reaches is like stands, and also requires that neither a node nor any holder of the sign has restarted.
func (l *lessor) reaches(node int, sign *action, until time.Duration, holds func(*epoch) bool) bool {
	involved := l.holders(*sign).union(setOf(node))
	return l.stands(sign, until, func(e *epoch) bool {
		noRestart := e.from <= sign.Invoked || e.started.intersection(involved).empty()
		return holds(e) && noRestart
	})
}

// dueAt returns when a sign must have reached a node.
func (l *lessor) dueAt(node int, sign *action) time.Duration {
	return l.paces[node].latest(sign.Returned, l.bounds.Sync)
}

// begin grants a node a lease if the last sign that is due must have reached it: the node was in touch with all holders
// of the sign, or is in a stable group with the node that acknowledged it.
func (l *lessor) begin(node int, now time.Duration) {
	sign, held := l.lastDue[node], l.leases.open(node)
	if sign == nil {
		return
	}
	if held != nil && held.sign.Invoked >= sign.Invoked {
		return
	}
	holders, e := l.holders(*sign), &l.epochs[l.at(now)]
	// Only the responsible node hears a heartbeat, and a node that returns may replace that one.
	revives := sign.Call == model.Heartbeat && !l.healthy(held, now)
	prompt := func(e *epoch) bool {
		sameResponsible := !revives || holders.contains(e.reach[node])
		return e.prompt[node].contains(holders) && sameResponsible
	}
	if holders.has(node) && l.reaches(node, sign, now, prompt) {
		l.grant(l.leases, node, sign, now)
		return
	}
	inStableGroup := e.stable.has(node) && e.reach[node].contains(l.asked(*sign))
	if inStableGroup && l.stands(sign, now, func(*epoch) bool { return true }) {
		l.grant(l.leases, node, sign, now)
	}
}

// noticing reports whether a node's group has lost a member and is not yet sure of that. Two of the holders of a
// heartbeat may then both think that they are responsible for its instance, and only one of them hears it.
func (e *epoch) noticing(node int, holders nodeSet) bool {
	return !e.quiet.has(node) && e.prompt[node].contains(holders) && !e.reach[node].contains(e.members)
}

// lost reports whether an epoch separates a node from the connection, if any, over which a sign came.
func (l *lessor) lost(e *epoch, node int, sign *action) bool {
	reached := e.linked[node].minus(e.started.minus(setOf(node)))
	outOfReach := l.connected && !reached.contains(l.asked(*sign))
	return !l.connects(e, sign) || outOfReach
}

// renew prolongs the leases of the nodes that hear of a sign before theirs ends. They need not be in touch with its
// holders for long, because they have the instance already. A sign counts at once at the node that acknowledged it. One
// over another connection is a new registration, though.
func (l *lessor) renew(sign *action) {
	holders, via := l.holders(*sign), l.asked(*sign)
	for node := range holders.all() {
		held, arrives := l.leases.open(node), l.dueAt(node, sign)
		answeredInTime := via == setOf(node) && l.healthy(held, sign.Returned)
		if !answeredInTime && !l.healthy(held, arrives) {
			continue
		}
		hears := func(e *epoch) bool {
			oneResponsible := l.connected || !e.noticing(node, holders)
			return e.heard[node].contains(via) && e.linked[node].contains(holders) &&
				oneResponsible
		}
		sameConnection := !l.connected || held.sign.Node == sign.Node
		if sameConnection && l.reaches(node, sign, arrives, hears) {
			l.grant(l.leases, node, sign, sign.Returned)
		}
	}
}

// keep grants a lease to the node that acknowledged a sign, once it has done so for Bounds.Converge without a fault of
// its own. It needs no peer for that, so its links do not matter.
func (l *lessor) keep(sign *action) {
	node, known := l.numbers[sign.Node]
	if !known || !l.stands(sign, sign.Returned, func(e *epoch) bool { return e.linked[node].has(node) }) {
		return
	}
	s := &l.series[node]
	if s.last == nil || sign.Returned >= l.soonest(s.last.Invoked, l.promises.UnhealthyAfter) {
		s.first = sign
	}
	s.last = sign
	if sign.Invoked >= l.latest(s.first.Returned, l.bounds.Converge) {
		l.grant(l.ownLeases, node, sign, sign.Returned)
	}
}

// regroup applies a new epoch. A node that starts inherits the shortest lease of its sources.
func (l *lessor) regroup(e *epoch) {
	for node := range l.nodes {
		held := l.leases.open(node)
		lostConnection := held != nil && l.lost(e, node, held.sign)
		if e.forgetful.has(node) || lostConnection {
			l.leases.end(node, e.from)
		}
		last, hit := l.series[node].last, !e.linked[node].has(node) || e.forgetful.has(node)
		lostOwnConnection := last != nil && l.lost(e, node, last)
		if hit || lostOwnConnection {
			l.ownLeases.end(node, e.from)
			l.series[node] = renewals{}
		}
	}
	for node := range e.started.all() {
		if sign := oldestSign(e.sources[node], func(source int) *action {
			return l.leases.sign(source, view{Node: l.nodes[source], Asked: e.from, Answered: never})
		}); sign != nil && !l.lost(e, node, sign) {
			l.grant(l.leases, node, sign, e.from)
		}
	}
	for node := range e.running.all() {
		l.begin(node, e.from)
	}
}

// oldestSign returns the oldest of the signs of some nodes. It returns nil if there is no node, or one has no sign.
func oldestSign(nodes nodeSet, signOf func(node int) *action) (oldest *action) {
	for node := range nodes.all() {
		sign := signOf(node)
		if sign == nil {
			return nil
		}
		if oldest == nil || sign.Invoked < oldest.Invoked {
			oldest = sign
		}
	}
	return oldest
}
