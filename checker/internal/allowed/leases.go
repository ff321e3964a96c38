package allowed

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"muster/checker/facts"
	"muster/checker/internal/reach"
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
	facts.Span
	// sign is the last renewal.
	sign *facts.Action
	// pushedAt is when the node's subscribers must know too.
	pushedAt time.Duration
}

// leases holds the leases of each node, in the order of their beginnings.
type leases [][]lease

// Sign returns the sign of life from which a node must count throughout a view, or nil. It may lie after the view, if
// the lease was renewed in time.
func (all leases) Sign(node int, v facts.View) *facts.Action {
	own := all[node]
	begun := sort.Search(len(own), func(i int) bool { return own[i].From > v.Asked })
	if begun == 0 || own[begun-1].To < v.Answered {
		return nil
	}
	if v.Pushed() && v.Asked < own[begun-1].pushedAt {
		return nil
	}
	return own[begun-1].sign
}

// keptWithConnection returns the sign of life from which a node must count in a view, given that of its own lease.
// With keepsCopies, the signs that the connection's node has got count too, even behind a cut, until
// Bounds.RetainedCopies may have passed.
func (m *Model) keptWithConnection(i *Instance, sign *facts.Action, v facts.View) *facts.Action {
	const verificationGap = 15 * time.Second // the copy's age counts from a verification, which may precede the sign
	if sign == nil || !i.HasConnection || !m.keepsCopies {
		return sign
	}
	if v.Answered >= m.Soonest(sign.Invoked, m.Bounds.RetainedCopies-verificationGap) {
		return sign
	}
	for n := facts.Sent(i.Actions, sign.Invoked); n < facts.Sent(i.Actions, v.Asked); n++ {
		next := &i.Actions[n]
		isInTime := next.Returned < m.Soonest(sign.Invoked, i.Promises.UnhealthyAfter)
		if facts.SignOfLife(*next) && next.Acknowledged() && next.Node == sign.Node && isInTime {
			sign = next
		}
	}
	return sign
}

// open returns the last lease of a node, or nil if that has ended.
func (all leases) open(node int) *lease {
	if own := all[node]; len(own) > 0 && own[len(own)-1].To == facts.Never {
		return &own[len(own)-1]
	}
	return nil
}

func (all leases) end(node int, at time.Duration) {
	for i := len(all[node]) - 1; i >= 0 && all[node][i].To == facts.Never; i-- {
		all[node][i].To = at
	}
}

// leaseTracker follows the history of one instance, and grants its leases.
type leaseTracker struct {
	*reach.Groups
	*Instance
	// withdrawnAt is the latest time at which a deregistration, or the loss of a connection, may have taken effect.
	withdrawnAt time.Duration
	// disconnectedAt is when the client may last have lost its connection.
	disconnectedAt time.Duration
	// lastDeregistration is the last deregistration, and firstRegistration the first registration since then.
	lastDeregistration, firstRegistration *facts.Action
	// lastDueSigns holds, for each node, the last sign of life whose time for replication is over.
	lastDueSigns []*facts.Action
	// series holds, for each node, the first and the last of the signs that it has acknowledged without a break.
	series []renewals
	// discountsPauses is that trait, and keepsCopies that field of Model.
	discountsPauses, keepsCopies bool
}

type renewals struct{ first, last *facts.Action }

// grantLeases sets the leases of an instance. failures are the times at which its client may have lost its connection.
func (m *Model) grantLeases(i *Instance, failures []time.Duration) {
	i.leases = make(leases, len(m.Nodes))
	i.OwnLeases = make(leases, len(m.Nodes))
	l := &leaseTracker{Groups: m.Groups, Instance: i, withdrawnAt: -1, series: make([]renewals, len(m.Nodes))}
	l.disconnectedAt = -1
	l.discountsPauses = m.Traits.DiscountsPauses
	l.keepsCopies = m.keepsCopies
	l.lastDueSigns = make([]*facts.Action, len(m.Nodes))
	var changes []reach.Change
	for e := range m.Epochs[1:] {
		changes = append(changes, reach.Change{At: m.Epochs[e+1].From, Apply: func() {
			l.applyEpoch(&m.Epochs[e], &m.Epochs[e+1])
		}})
	}
	for _, at := range failures {
		changes = append(changes, reach.Change{At: at, Apply: func() {
			l.disconnectedAt = at
			l.withdraw(at, at)
		}})
	}
	for n := range i.Actions {
		switch a := &i.Actions[n]; {
		case a.Call == model.Deregister:
			changes = append(changes, reach.Change{At: a.Invoked, Apply: func() { l.lastDeregistration = a }},
				reach.Change{At: a.Invoked, Apply: func() { l.withdraw(a.Invoked, m.Times.LateUntil(*a)) }})
		case facts.SignOfLife(*a) && a.Acknowledged():
			changes = append(changes, reach.Change{At: a.Returned, Apply: func() { l.renew(a); l.grantOwn(a) }})
			if a.Call == model.Register {
				changes = append(changes, reach.Change{
					At: a.Invoked, Apply: func() { l.firstRegistration = cmp.Or(l.firstRegistration, a) },
				})
			}
			for node := range m.Nodes {
				due := l.dueAt(node, a)
				changes = append(changes, reach.Change{At: due, Apply: func() {
					l.lastDueSigns[node] = a
					l.begin(node, due)
				}})
			}
		}
	}
	for _, seen := range m.sightings[i.ID] {
		changes = append(changes, reach.Change{At: seen.To, Apply: func() { l.grantOnSighting(seen) }})
	}
	slices.SortStableFunc(changes, func(a, b reach.Change) int { return cmp.Compare(a.At, b.At) })
	for _, c := range changes {
		c.Apply()
	}
}

func (l *leaseTracker) withdraw(at, until time.Duration) {
	for node := range l.Nodes {
		l.leases.end(node, at)
		l.OwnLeases.end(node, at)
	}
	l.withdrawnAt = max(l.withdrawnAt, until)
	l.firstRegistration = nil
	clear(l.series)
}

// keepsHealthy reports whether a lease, which may be nil, keeps the instance healthy at a moment.
func (l *leaseTracker) keepsHealthy(held *lease, at time.Duration) bool {
	return held != nil && at <= l.Soonest(held.sign.Invoked, l.Promises.UnhealthyAfter)
}

// grant gives a node a lease from now on, unless it has one with a later sign.
func (l *leaseTracker) grant(all leases, node int, sign *facts.Action, now time.Duration) {
	switch held := all.open(node); {
	case held != nil && held.sign.Invoked >= sign.Invoked:
	case l.keepsHealthy(held, now):
		held.sign = sign
	default:
		all[node] = append(all[node], lease{facts.Span{From: now, To: facts.Never}, sign, now})
	}
}

// connects reports whether an epoch leaves intact the connection, if any, over which a sign came.
func (l *leaseTracker) connects(e *reach.Epoch, sign *facts.Action) bool {
	if !l.HasConnection {
		return true
	}
	home := l.Homes[sign.Client]
	via := l.Recipients(*sign)
	unbroken := e.From <= sign.Invoked || e.DroppedNodes[home].Intersection(via).Empty()
	return e.ConnectedNodes[home].Contains(via) && unbroken
}

// remainsValid reports whether nothing has withdrawn a sign by a moment, and a condition has held since it was sent.
func (l *leaseTracker) remainsValid(sign *facts.Action, until time.Duration, holds func(*reach.Epoch) bool) bool {
	registersAtOnce := sign.Invoked == l.withdrawnAt && sign.Call == model.Register
	later := sign.Invoked > l.withdrawnAt || registersAtOnce
	return later && !l.isStale(sign) &&
		l.Always(facts.Span{From: sign.Invoked, To: until}, func(e *reach.Epoch) bool {
			return holds(e) && l.connects(e, sign)
		})
}

// isStale reports whether a heartbeat may have renewed a copy from before the last deregistration, at a node that has
// yet to learn of that:
//
//	n3 is cut off      |====================
//	deregister at n1      [--]
//	heartbeat at n3              [--]  acknowledged, but it grants no lease
func (l *leaseTracker) isStale(sign *facts.Action) bool {
	if sign.Call != model.Heartbeat || l.HasConnection || l.lastDeregistration == nil ||
		!l.lastDeregistration.Acknowledged() {
		return false
	}
	via := l.Recipients(*sign)
	then := facts.View{Node: sign.Node, Client: sign.Client, Asked: sign.Invoked, Answered: sign.Invoked}
	missedRemoval := !l.Holders(*l.lastDeregistration).Contains(via) && !l.MustShow(then, *l.lastDeregistration, true)
	missedReturn := l.firstRegistration == nil || !l.Holders(*l.firstRegistration).Contains(via)
	return missedRemoval && missedReturn
}

// reaches is like remainsValid, and also requires that neither a node nor any holder of the sign has restarted.
func (l *leaseTracker) reaches(node int, sign *facts.Action, until time.Duration, holds func(*reach.Epoch) bool) bool {
	involved := l.Holders(*sign).Union(reach.SetOf(node))
	return l.remainsValid(sign, until, func(e *reach.Epoch) bool {
		noRestart := e.From <= sign.Invoked || e.StartedNodes.Intersection(involved).Empty()
		return holds(e) && noRestart
	})
}

// dueAt returns when a sign must have reached a node.
func (l *leaseTracker) dueAt(node int, sign *facts.Action) time.Duration {
	return l.Paces[node].Latest(sign.Returned, l.Bounds.Sync)
}

// begin grants a node a lease if the last sign that is due must have reached it: the node was in touch with all holders
// of the sign, or the node that acknowledged it must inform it, is in a stable group with it, or is itself.
func (l *leaseTracker) begin(node int, now time.Duration) {
	sign := l.lastDueSigns[node]
	held := l.leases.open(node)
	if sign == nil {
		return
	}
	if held != nil && held.sign.Invoked >= sign.Invoked {
		return
	}
	holders := l.Holders(*sign)
	e := &l.Epochs[l.At(now)]
	// Only the responsible node hears a heartbeat, and a node that returns may replace that one.
	revives := sign.Call == model.Heartbeat && !l.keepsHealthy(held, now)
	prompt := func(e *reach.Epoch) bool {
		sameResponsible := !revives || holders.Contains(e.PossiblePeers[node])
		return e.PromptPeers[node].Contains(holders) && sameResponsible
	}
	informed := func(e *reach.Epoch) bool { return l.InformedNodes(e, l.Recipients(*sign)).Has(node) }
	isInformed := informed(e) && l.reaches(node, sign, now, informed)
	if isInformed || holders.Has(node) && l.reaches(node, sign, now, prompt) {
		l.grant(l.leases, node, sign, now)
		return
	}
	inStableGroup := e.StableNodes.Has(node) && e.PossiblePeers[node].Contains(l.Recipients(*sign))
	isOwn := now == l.dueAt(node, sign) && l.IsOwnWrite(node, *sign)
	mustKnow := inStableGroup || isOwn
	if mustKnow && l.remainsValid(sign, now, func(*reach.Epoch) bool { return true }) {
		l.grant(l.leases, node, sign, now)
	}
}

// isSeparated reports whether an epoch separates a node from the connection, if any, over which a sign came.
func (l *leaseTracker) isSeparated(e *reach.Epoch, node int, sign *facts.Action) bool {
	reached := e.CertainPeers[node].Minus(e.StartedNodes.Minus(reach.SetOf(node)))
	outOfReach := l.HasConnection && !reached.Contains(l.Recipients(*sign))
	return !l.connects(e, sign) || outOfReach
}

// renew prolongs the leases of the nodes that hear of a sign before theirs ends. They need not be in touch with its
// holders for long, because they have the instance already. A sign counts at once at the node that acknowledged it. One
// over another connection is a new registration, though.
func (l *leaseTracker) renew(sign *facts.Action) {
	holders := l.Holders(*sign)
	via := l.Recipients(*sign)
	for node := range holders.All() {
		held := l.leases.open(node)
		arrives := l.dueAt(node, sign)
		answeredInTime := via == reach.SetOf(node) && l.keepsHealthy(held, sign.Returned)
		if !answeredInTime && !l.keepsHealthy(held, arrives) {
			continue
		}
		hears := func(e *reach.Epoch) bool {
			oneResponsible := l.HasConnection || !e.IsDetectingLoss(node, holders)
			return e.RecoveredPeers[node].Contains(via) && e.CertainPeers[node].Contains(holders) && oneResponsible
		}
		sameConnection := !l.HasConnection || held.sign.Node == sign.Node
		if sameConnection && l.reaches(node, sign, arrives, hears) {
			l.grant(l.leases, node, sign, sign.Returned)
		}
	}
}

// grantOwn grants a lease to the node that acknowledged a sign, once it has done so for Bounds.Converge without a fault
// of its own. It needs no peer for that, so its links do not matter.
func (l *leaseTracker) grantOwn(sign *facts.Action) {
	node, known := l.Numbers[sign.Node]
	isUnimpaired := func(e *reach.Epoch) bool { return e.CertainPeers[node].Has(node) }
	if !known || !l.remainsValid(sign, sign.Returned, isUnimpaired) {
		return
	}
	s := &l.series[node]
	if s.last == nil || sign.Returned >= l.Soonest(s.last.Invoked, l.Promises.UnhealthyAfter) {
		s.first = sign
	}
	s.last = sign
	if sign.Invoked >= l.Latest(s.first.Returned, l.Bounds.Converge) {
		l.grant(l.OwnLeases, node, sign, sign.Returned)
		l.grantShort(sign)
	}
}

// grantShort grants the undisturbed nodes a lease that would be over before its sign is due. Their lists may lag, but
// the instance has been alive throughout.
func (l *leaseTracker) grantShort(sign *facts.Action) {
	if l.HasConnection || l.Promises.UnhealthyAfter > 2*l.Bounds.Sync {
		return
	}
	lasts := facts.Span{From: sign.Invoked, To: sign.Invoked + l.Promises.RemovedAfter}
	for node := range l.UndisturbedNodes(lasts).All() {
		l.grant(l.leases, node, sign, sign.Returned)
	}
}

// applyEpoch applies a new epoch. A node that starts inherits the shortest lease of its sources, also for a
// connection at a node that it does not reach. It cannot lose touch with that node, so it has no reason to drop the
// copy:
//
//	n2 and n3 are cut   |==========================
//	heartbeats at n2       |    |    |    |    |
//	n3 loads from n1              ^<- timeout ->|
func (l *leaseTracker) applyEpoch(before, e *reach.Epoch) {
	for node := range l.Nodes {
		held := l.leases.open(node)
		broke := held != nil && !l.connects(e, held.sign)
		lostTouch := held != nil && l.isSeparated(e, node, held.sign) && !l.isSeparated(before, node, held.sign)
		mayDrop := lostTouch && !l.keepsCopies
		if e.ResetNodes.Has(node) || broke || mayDrop {
			l.leases.end(node, e.From)
		}
		last := l.series[node].last
		hit := !e.CertainPeers[node].Has(node) || e.ResetNodes.Has(node)
		lostOwnConnection := last != nil && l.isSeparated(e, node, last)
		if hit || lostOwnConnection {
			l.OwnLeases.end(node, e.From)
			l.series[node] = renewals{}
		}
	}
	for node := range e.StartedNodes.All() {
		if sign := oldestSign(e.Sources[node], func(source int) *facts.Action {
			return l.leases.Sign(source, facts.View{Node: l.Nodes[source], Asked: e.From, Answered: facts.Never})
		}); sign != nil && l.connects(e, sign) {
			l.grant(l.leases, node, sign, e.From)
		}
	}
	for node := range e.RunningNodes.All() {
		if l.discountsPauses && !before.RunningNodes.Has(node) {
			l.resume(node, before, e)
		}
		l.begin(node, e.From)
	}
}

// oldestSign returns the oldest of the signs of some nodes. It returns nil if there is no node, or one has no sign.
func oldestSign(nodes reach.NodeSet, signOf func(node int) *facts.Action) (oldest *facts.Action) {
	for node := range nodes.All() {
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
